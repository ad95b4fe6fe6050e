package store

import (
	"encoding/binary"
	"maps"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

func TestRowsSavedInAreThePresentOnes(t *testing.T) {
	s := openLogged(t)
	row := func(n uint64) string {
		return string(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(PrefixOf(ledger.EndedMaps[1]), 7), n))
	}
	const earlier, first, last, replaced, deleted, later = 1, 2, 3, 4, 5, 6
	for i, entries := range []map[string][]byte{
		{row(earlier): s.message(2000)},
		{row(first): s.message(2000), row(replaced): s.message(2000), row(deleted): s.message(2000)},
		{row(last): s.message(2000)},
		{row(later): s.message(2000), row(replaced): s.message(10), row(deleted): nil},
	} {
		s.at = engine.Position(10 + i)
		s.save(nil, entries)
	}
	got, err := s.RowsSavedIn(11, 12)
	if want := (map[engine.ID]engine.Position{{Hi: 7, Lo: first}: 11, {Hi: 7, Lo: last}: 12}); !maps.Equal(got, want) || err != nil {
		t.Errorf("the rows are %v, want %v: %v", got, want, err)
	}
}
