package store

import (
	"cmp"
	"encoding/binary"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// RowsSavedIn returns the ended runs whose present rows are in the value log since a checkpoint between two records, each with the newest
// record of that checkpoint. It reads only neighbouring keys, and no blob file.
func (s *Store) RowsSavedIn(first, last engine.Position) (map[engine.ID]engine.Position, error) {
	const idSize = 16
	prefix := []byte{keys.Values, loggedMapOf(PrefixOf(ledger.EndedMaps[1])).tag}
	keyAt := func(at engine.Position) []byte { return binary.BigEndian.AppendUint64(prefix[:2:2], uint64(at)) }
	it, err := s.DB.NewIter(&pebble.IterOptions{LowerBound: keyAt(first), UpperBound: keyAt(last + 1)})
	if err != nil {
		return nil, ReadFailed(err)
	}
	saved := map[engine.ID]engine.Position{}
	for it.First(); it.Valid(); it.Next() {
		if k := it.Key()[len(prefix):]; len(k) == 8+idSize {
			saved[engine.ID{Hi: binary.BigEndian.Uint64(k[8:]), Lo: binary.BigEndian.Uint64(k[16:])}] = engine.Position(binary.BigEndian.Uint64(k))
		}
	}
	return saved, ReadFailed(cmp.Or(it.Error(), it.Close()))
}
