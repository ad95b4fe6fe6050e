package store

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/pace"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// WriteAhead notes the newest record of which the store has something: a journal that ends
// before it does not fit.
func WriteAhead(b *pebble.Batch, at engine.Position) error {
	w := &record.Encoder{}
	w.Uint(1, uint64(at))
	return b.Set([]byte{keys.Flow, flow.RowAhead}, w.Buf, nil)
}

// RecordsOf returns the records of a state: the one at which the journal continues, 0 if there
// is no state, and the newest one of which it has something.
func RecordsOf(db pebble.Reader) (marker, newest engine.Position, err error) {
	var ahead engine.Position
	for key, at := range map[byte]*engine.Position{flow.RowMarker: &marker, flow.RowAhead: &ahead} {
		v, err := get(db, []byte{keys.Flow, key})
		if err != nil {
			return 0, 0, err
		}
		for d := (record.Decoder{Rest: v}); d.Next(); {
			if d.Field == 1 {
				*at = engine.Position(d.Num)
			}
		}
	}
	return marker, max(marker, ahead), nil
}

// SaveChanges puts the changes of an actor into a batch.
func SaveChanges(b *Batch, a engine.Actor, c *flow.Changes) error {
	base := keys.AppendActor(make([]byte, 0, 128), a) // the keys of its durable fields are written behind it, one after the other
	if c.Wiped {
		if err := b.deleteRange(base, keys.After(base)); err != nil {
			return err
		}
	}
	if err := savePart(b, keys.AppendPrefix(base, &engine.Key{}), &c.Flat); err != nil {
		return err
	}
	for field, m := range c.Maps.From("") {
		if err := savePart(b, keys.AppendPrefix(base, &engine.Key{Field: field, InMap: true}), m); err != nil {
			return err
		}
	}
	return nil
}

// PutBytes estimates the bytes that SaveChanges adds to a batch for the values that are written.
func PutBytes(a engine.Actor, c *flow.Changes) (n int) {
	const perEntry = 12 // the kind, the lengths, and the separators in the key
	add := func(field string, m *overlay.Map) {
		for name, value := range m.Puts("") {
			n += len(a.Type) + len(a.ID) + len(field) + len(name) + len(value) + perEntry
		}
	}
	add("", &c.Flat)
	for field, m := range c.Maps.From("") {
		add(field, m)
	}
	return n
}

// savePart puts the changes of a part, whose keys begin with prefix, into a batch. It uses the room behind prefix.
func savePart(b *Batch, prefix []byte, m *overlay.Map) error {
	key := func(name string) []byte { return append(prefix, name...) }
	for begin, end := range m.Voids() {
		to := append(slices.Clip(prefix), end...)
		if end == overlay.End {
			to = keys.After(prefix)
		}
		if err := b.deleteRange(key(begin), to); err != nil {
			return err
		}
	}
	for name := range m.Deleted() {
		if next, _ := m.Below(name); next != name {
			continue // in one of the stretches
		}
		if err := b.put(key(name), nil); err != nil {
			return err
		}
	}
	for name, value := range m.Puts("") {
		if value == nil {
			value = []byte{}
		}
		if err := b.put(key(name), value); err != nil {
			return err
		}
	}
	return nil
}

// SaveRows puts the rows of the flow into a batch.
func SaveRows(b *Batch, s *flow.Snapshot, fields *RowFields) (err error) {
	if s.ReplacesAll() {
		*fields, err = RowFields{}, b.deleteRange([]byte{keys.Flow}, []byte{keys.Flow + 1})
	}
	var pacer pace.Pacer
	for key, value := range s.All {
		pacer.Step()
		err = errors.Join(err, fields.put(b, key, value))
	}
	return err
}

// RestoreFlow reads the rows of the newest checkpoint into the empty flow. It reports
// whether there is one. The flow keeps r for its replay. It fills the empty fields for the next SaveRows.
func RestoreFlow(f *flow.Flow, r pebble.Reader, fields *RowFields) (found bool, err error) {
	f.Parts.Saved = func(from, end string) ([][]byte, error) { return readParts(r, from, end) }
	v, err := get(r, []byte{keys.Flow, flow.RowMarker})
	if v == nil {
		return false, err
	}
	if err = f.DecodeMarker(v); err == nil {
		err = restoreRows(f, r, fields)
	}
	if err != nil {
		return false, fmt.Errorf("read checkpoint: %w", err)
	}
	return true, nil
}

func restoreRows(f *flow.Flow, r pebble.Reader, fields *RowFields) (err error) {
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: []byte{keys.Flow, flow.RowMarker + 1}, UpperBound: []byte{keys.Flow + 1}})
	if err != nil {
		return ReadFailed(err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	joiner := rowJoiner{fields, map[string][]byte{}}
	var unjoined error
	err = f.Restore(func(yield func(key, value []byte) bool) {
		for ok := it.First(); ok && unjoined == nil; ok = it.Next() {
			var row []byte
			if row, unjoined = joiner.take(it.Key(), it.Value()); row != nil && unjoined == nil && !yield(it.Key(), row) {
				return
			}
		}
	})
	return cmp.Or(ReadFailed(it.Error()), unjoined, err)
}
