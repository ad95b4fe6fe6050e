package store

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// readRows reads the rows as an opening does. It also returns the number of fields that are apart.
func (s *logged) readRows() (rows map[string][]byte, known *RowFields, apart int) {
	it, err := s.DB.NewIter(nil)
	s.must(err)
	defer it.Close()
	rows, joiner := map[string][]byte{}, rowJoiner{&RowFields{}, map[string][]byte{}}
	for ok := it.First(); ok; ok = it.Next() {
		row, err := joiner.take(it.Key(), it.Value())
		if s.must(err); row != nil {
			rows[string(it.Key())] = bytes.Clone(row)
		}
	}
	return rows, joiner.known, len(joiner.fields)
}

func TestLargeFieldsOfARowAreWrittenOnce(t *testing.T) {
	s, r, fields := openLogged(t), rand.New(rand.NewPCG(1, 2)), map[string][][]byte{}
	for range 300 {
		key := []byte{keys.Flow, flow.RowRequest, byte(r.IntN(3))}
		list, wasLong := fields[string(key)], len(s.want[string(key)]) >= longRow*record.LargeValue/2
		switch n := r.IntN(30); {
		case n == 0:
			list = nil
		case n < 5 && len(list) > 0:
			list = slices.Delete(list, 0, 1)
		case n < 8 && len(list) > 0:
			list = append(list, list[0])
		default:
			list = append(list, record.PutBytes(nil, 10, s.message([]int{20, 2000}[r.IntN(2)])))
		}
		row := slices.Concat(list...)
		b := s.NewBatch(0, ValueLog{At: 1})
		if s.must(s.Fields.put(b, key, row)); wasLong && b.Len() > 4000 && len(row) >= longRow*record.LargeValue/2 {
			t.Fatalf("a change of one field writes %d bytes", b.Len())
		}
		s.must(b.Commit(pebble.NoSync))
		b.Close()
		if fields[string(key)], s.want[string(key)] = list, row; row == nil {
			delete(s.want, string(key))
		}
		rows, known, apart := s.readRows()
		for _, used := range known.rows {
			apart -= len(used.numbers)
		}
		if !maps.EqualFunc(rows, s.want, bytes.Equal) || apart != 0 {
			t.Fatalf("the rows differ, or the store has %d fields that no row uses", apart)
		}
		if r.IntN(10) == 0 { // as after a restart
			s.Fields = *known
		}
	}
}
