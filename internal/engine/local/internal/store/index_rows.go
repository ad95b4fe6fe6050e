package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The rows of indexes in the store. A number is that of an index. Keys are the ScalarKeys of the sorted columns, one after the other.
//
//	'x'                      -> indexHead, as JSON
//	'x' number 'a' id        -> the values of the actor's indexed durable fields
//	'x' number 'c' key       -> the number of actors (uvarint), and the value of the first column
//	'x' number n   keys      -> the same for column n from 1 on, with the keys up to it
//	'x' number 'e' keys id   -> the values, with a zero byte between two, which JSON never has
const (
	keyIndex = 'x'

	rowsOfActors  = 'a'
	rowsOfCounts  = 'c'
	rowsOfEntries = 'e'
)

func rowsOfCountsOf(column int) byte { return cmp.Or(byte(column), rowsOfCounts) }

// valueIn returns the value of a column in an entry.
func valueIn(entry []byte, column int) (value []byte) {
	for range column + 1 {
		value, entry, _ = bytes.Cut(entry, []byte{0})
	}
	return value
}

func indexPrefix(number uint64) []byte {
	return binary.AppendUvarint([]byte{keyIndex}, number)
}

func indexRow(x *flow.Index, kind byte, rest string) []byte {
	return append(append(indexPrefix(x.Number), kind), rest...)
}

// IndexHead is a part of every write to the rows.
type IndexHead struct {
	At      engine.Position // the newest record of which the rows have something
	Sum     uint32          // its checksum
	Indexes map[uint64]*IndexState
}

// IndexState says how far an index is built, and counts its actors.
type IndexState struct {
	IndexBuild
	Actors int
}

// Of returns the state of an index, which it adds if necessary.
func (h *IndexHead) Of(x *flow.Index) *IndexState {
	if h.Indexes[x.Number] == nil {
		h.Indexes[x.Number] = &IndexState{}
	}
	return h.Indexes[x.Number]
}

// Drop puts the removal of an index into a batch.
func (h *IndexHead) Drop(b *pebble.Batch, number uint64) error {
	delete(h.Indexes, number)
	return b.DeleteRange(indexPrefix(number), keys.After(indexPrefix(number)), nil)
}

// indexWrite changes the rows of one index. It keeps its first error.
type indexWrite struct {
	index  *flow.Index
	stored *pebble.Iterator
	b      *pebble.Batch
	counts map[string]tally // the changes, by row
	added  int              // the change of the number of entries
	err    error
}

type tally struct {
	n     int
	value []byte
}

// WriteNotes puts the notes of some actors into a batch. To write a note twice changes nothing.
func (s *Store) WriteNotes(t TakenNotes, b *pebble.Batch, ids []string, state *IndexState) error {
	prefix := indexPrefix(t.Index.Number)
	it, err := s.DB.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: keys.After(prefix)})
	if err != nil {
		return ReadFailed(err)
	}
	w := indexWrite{index: t.Index, stored: it, b: b, counts: map[string]tally{}}
	for _, id := range ids {
		w.actor(id, t.Notes[id])
	}
	for _, row := range slices.Sorted(maps.Keys(w.counts)) {
		w.count([]byte(row), w.counts[row])
	}
	state.Actors += w.added
	return errors.Join(w.err, it.Close())
}

func (w *indexWrite) check(err error) { w.err = cmp.Or(w.err, err) }

func (w *indexWrite) get(row []byte) []byte {
	if w.stored.SeekPrefixGE(row) { // a prefix is a whole key
		return bytes.Clone(w.stored.Value())
	}
	w.check(ReadFailed(w.stored.Error()))
	return nil
}

// set sets a row, or deletes it if the value is nil.
func (w *indexWrite) set(row, value []byte) {
	if value == nil {
		w.check(w.b.Delete(row, nil))
	} else {
		w.check(w.b.Set(row, value, nil))
	}
}

func (w *indexWrite) actor(id string, changed [][]byte) {
	row := indexRow(w.index, rowsOfActors, id)
	stored, values := w.get(row), make([][]byte, len(changed))
	for d := (record.Decoder{Rest: stored}); d.Next() && int(d.Field) <= len(values); {
		values[d.Field-1] = d.Body
	}
	old := columnsOf(w.index, values)
	var encoded []byte
	for i := range values {
		if changed[i] != nil {
			values[i] = changed[i]
		}
		if len(values[i]) > 0 {
			encoded = record.PutBytes(encoded, protowire.Number(i+1), values[i])
		}
	}
	if !bytes.Equal(encoded, stored) {
		w.set(row, encoded)
		w.entry(id, old, -1)
		w.entry(id, columnsOf(w.index, values), 1)
	}
}

// entry adds or removes an entry. One is never set twice in a row, so a single deletion does: it
// vanishes with the entry, and does not slow down the reads of a value that many actors pass through.
func (w *indexWrite) entry(id string, columns [][]byte, by int) {
	if columns == nil {
		return
	}
	var prefix strings.Builder
	for i, value := range columns {
		key, _ := ScalarKey(value)
		prefix.WriteString(key)
		row := string(indexRow(w.index, rowsOfCountsOf(i), prefix.String()))
		w.counts[row] = tally{w.counts[row].n + by, value}
	}
	w.added += by
	if row := indexRow(w.index, rowsOfEntries, prefix.String()+id); by > 0 {
		w.set(row, bytes.Join(columns, []byte{0}))
	} else {
		w.check(w.b.SingleDelete(row, nil))
	}
}

func (w *indexWrite) count(row []byte, change tally) {
	var value []byte
	if n := decodeTally(w.get(row)).n + change.n; n > 0 {
		value = append(binary.AppendUvarint(nil, uint64(n)), change.value...)
	}
	w.set(row, value)
}

func decodeTally(b []byte) tally {
	n, size := binary.Uvarint(b)
	return tally{int(n), b[max(size, 0):]}
}

// ReadIndexHead returns the head of the indexes, which is empty if there has never been an index.
func (s *Store) ReadIndexHead() (*IndexHead, error) {
	h := &IndexHead{Indexes: map[uint64]*IndexState{}}
	b, err := s.Get([]byte{keyIndex}, Value)
	if b == nil {
		return h, err
	}
	return h, ReadFailed(json.Unmarshal(b, h))
}

// Commit writes a batch of rows together with the head.
func (h *IndexHead) Commit(b *pebble.Batch) error {
	head, err := json.Marshal(h)
	if err := errors.Join(err, b.Set([]byte{keyIndex}, head, nil)); err != nil {
		return err
	}
	return b.Commit(pebble.NoSync)
}

// DropIndexes deletes the rows of all indexes, and their head.
func (s *Store) DropIndexes() error {
	return s.DB.DeleteRange([]byte{keyIndex}, []byte{keyIndex + 1}, pebble.NoSync)
}

// TakenNotes are notes of an index that are about to be written.
type TakenNotes struct {
	Index *flow.Index
	Notes flow.Notes
}

// IndexBuild says how far an index is built. The actors in memory come first, since a checkpoint
// may move them to a part of the store that was read already.
type IndexBuild struct {
	Built  bool
	Stored bool     // the actors in memory are read
	From   []byte   // the next id in the store
	Memory []string // the remaining ids in memory; nil: they are not listed yet
}
