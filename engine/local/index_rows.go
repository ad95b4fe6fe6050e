package local

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// The rows of indexes in the store. A number is that of an index, and a key is a scalarKey.
//
//	'x'                     -> indexHead, as JSON
//	'x' number 'a' id       -> the values of the actor's indexed cells
//	'x' number 'c' key      -> the number of actors (uvarint), and the value
//	'x' number 'e' key id   -> the value
const (
	keyIndex = 'x'

	rowsOfActors  = 'a'
	rowsOfCounts  = 'c'
	rowsOfEntries = 'e'
)

func indexPrefix(number uint64) []byte {
	return binary.AppendUvarint([]byte{keyIndex}, number)
}

func (x *index) row(kind byte, rest string) []byte {
	return append(append(indexPrefix(x.number), kind), rest...)
}

// indexHead is a part of every write to the rows.
type indexHead struct {
	At      engine.Position // the newest record of which the rows have something
	Sum     uint32          // its checksum
	Indexes map[uint64]*indexState
}

type indexState struct {
	indexBuild
	Actors int
}

func (h *indexHead) of(x *index) *indexState {
	if h.Indexes[x.number] == nil {
		h.Indexes[x.number] = &indexState{}
	}
	return h.Indexes[x.number]
}

func (h *indexHead) drop(b *pebble.Batch, number uint64) error {
	delete(h.Indexes, number)
	return b.DeleteRange(indexPrefix(number), keys.After(indexPrefix(number)), nil)
}

// readIndexHead reads the head when the flow is at a record. If the rows rest on a record that the
// journal has lost, it deletes them, and the indexes are built again.
func (e *Engine) readIndexHead(last engine.Position) (*indexHead, error) {
	h := &indexHead{Indexes: map[uint64]*indexState{}}
	b, closer, err := e.st.db.Get([]byte{keyIndex})
	if errors.Is(err, pebble.ErrNotFound) {
		return h, nil
	}
	if err == nil {
		err = errors.Join(json.Unmarshal(b, h), closer.Close())
	}
	if err != nil {
		return nil, readFailed(err)
	}
	switch fits, err := e.fitsJournal(h, last); {
	case err != nil:
		return nil, err
	case fits:
		return h, nil
	}
	e.set.Logger.Warn("local engine: the indexes are ahead of the journal, and are built again", "dir", e.set.dir)
	if err := e.st.db.DeleteRange([]byte{keyIndex}, []byte{keyIndex + 1}, pebble.NoSync); err != nil {
		return nil, err
	}
	return e.readIndexHead(last)
}

func (e *Engine) fitsJournal(h *indexHead, last engine.Position) (bool, error) {
	marker, _, err := recordsOf(e.st.db)
	if err != nil || h.At <= marker {
		return true, err
	}
	at := queue.Index(h.At)
	if h.At > last || !slices.ContainsFunc(e.log.Cycles(), func(c queue.CycleInfo) bool { return c.First <= at && at <= c.Last }) {
		return false, nil
	}
	record, err := e.log.Read(at)
	return crc32.Checksum(record, castagnoli) == h.Sum, err
}

// writeIndexRows writes a batch that reflects records up to at, with the head.
func (e *Engine) writeIndexRows(at engine.Position, fill func(*pebble.Batch) error) (err error) {
	h, b := e.indexer.head, e.st.db.NewBatch()
	defer func() {
		if _ = b.Close(); err != nil {
			e.indexer.head = nil // it differs from the store's
		}
	}()
	if at > h.At {
		record, err := e.log.Read(queue.Index(at))
		if err != nil {
			return fmt.Errorf("read journal: %w", err)
		}
		h.At, h.Sum = at, crc32.Checksum(record, castagnoli)
	}
	if err := errors.Join(e.st.Healthy(), fill(b)); err != nil {
		return err
	}
	head, err := json.Marshal(h)
	if err := errors.Join(err, b.Set([]byte{keyIndex}, head, nil)); err != nil {
		return err
	}
	return b.Commit(pebble.NoSync)
}

// indexWrite changes the rows of one index. It keeps its first error.
type indexWrite struct {
	*index
	stored *pebble.Iterator
	b      *pebble.Batch
	counts map[string]tally // the changes, by key
	err    error
}

type tally struct {
	n     int
	value []byte
}

// write puts the notes of some actors into a batch. To write a note twice changes nothing.
func (t takenNotes) write(db *pebble.DB, b *pebble.Batch, ids []string, state *indexState) error {
	prefix := indexPrefix(t.index.number)
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: keys.After(prefix)})
	if err != nil {
		return readFailed(err)
	}
	w := indexWrite{index: t.index, stored: it, b: b, counts: map[string]tally{}}
	for _, id := range ids {
		w.actor(id, t.notes[id])
	}
	for _, key := range slices.Sorted(maps.Keys(w.counts)) {
		state.Actors += w.counts[key].n
		w.count(key, w.counts[key])
	}
	return errors.Join(w.err, it.Close())
}

func (w *indexWrite) check(err error) { w.err = cmp.Or(w.err, err) }

func (w *indexWrite) get(row []byte) []byte {
	if w.stored.SeekPrefixGE(row) { // a prefix is a whole key
		return bytes.Clone(w.stored.Value())
	}
	w.check(readFailed(w.stored.Error()))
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
	row := w.row(rowsOfActors, id)
	stored, values := w.get(row), make([][]byte, len(changed))
	for d := (record.Decoder{Rest: stored}); d.Next() && int(d.Field) <= len(values); {
		values[d.Field-1] = d.Body
	}
	old := firstValue(values)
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
		w.entry(id, firstValue(values), 1)
	}
}

func firstValue(values [][]byte) []byte {
	for _, v := range values {
		if len(v) > 0 {
			return v
		}
	}
	return nil
}

// entry adds or removes an entry. One is never set twice in a row, so a single deletion does: it
// vanishes with the entry, and does not slow down the reads of a value that many actors pass through.
func (w *indexWrite) entry(id string, value []byte, by int) {
	key, ok := scalarKey(value)
	if !ok {
		return
	}
	w.counts[key] = tally{w.counts[key].n + by, value}
	if row := w.row(rowsOfEntries, key+id); by > 0 {
		w.set(row, value)
	} else {
		w.check(w.b.SingleDelete(row, nil))
	}
}

func (w *indexWrite) count(key string, change tally) {
	row := w.row(rowsOfCounts, key)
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
