package runindex

import (
	"bytes"
	"errors"
	"maps"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
)

// This file finds out what some changes of the ledger do to the index.

// saved reads the store of one moment. It implements ledger.State.
type saved struct{ it *pebble.Iterator }

func openSaved(r pebble.Reader) (saved, error) {
	it, err := r.NewIter(&pebble.IterOptions{UseL6Filters: true}) // most look-ups are for new runs
	return saved{it}, store.ReadFailed(err)
}

// close also returns the error that has ended a read.
func (s saved) close() error { return store.ReadFailed(s.it.Close()) }

// narrow restricts s to the keys with a prefix.
func (s saved) narrow(prefix []byte) { s.it.SetBounds(prefix, keys.After(prefix)) }

func (s saved) get(key []byte) ([]byte, error) {
	if s.it.SeekPrefixGE(key) { // the prefix of a key is the whole key
		return store.Head(s.it) // the index has nothing of a result
	}
	return nil, store.ReadFailed(s.it.Error())
}

func ledgerKey(field, entry string) []byte {
	return keys.AppendField(keys.AppendActor(make([]byte, 0, 64), ledger.Actor), &engine.Key{Field: field, Entry: entry, InMap: true})
}

func (s saved) Lookup(field, key string) ([]byte, error) { return s.get(ledgerKey(field, key)) }

func (s saved) Head(field, key string) ([]byte, error) { return s.Lookup(field, key) }

func (s saved) Scan(field, from, end string, limit int) (fields []engine.Field, _ error) {
	prefix := ledgerKey(field, "")
	for ok := s.it.SeekGE(ledgerKey(field, from)); ok && len(fields) < limit; ok = s.it.Next() {
		entry, isInMap := bytes.CutPrefix(s.it.Key(), prefix)
		if !isInMap || end != "" && string(entry) >= end {
			break
		}
		value, err := store.Scanned(s.it)
		if err != nil {
			return nil, err
		}
		if value != nil {
			fields = append(fields, engine.Field{Key: engine.Key{Field: field, Entry: string(entry), InMap: true}, Value: value})
		}
	}
	return fields, store.ReadFailed(s.it.Error())
}

// unsaved has the changes of the ledger.EndedMaps, the newest first.
type unsaved map[string][]*overlay.Map

// unsavedOf takes the layers of c, which may be nil, through a function.
func unsavedOf(c *flow.Changes, take func(*overlay.Map) *overlay.Map) unsaved {
	layers := unsaved{}
	for ; c != nil; c = c.Under {
		for _, field := range ledger.EndedMaps {
			if m, _ := c.Maps.Get(field); m != nil {
				layers[field] = append(layers[field], take(m))
			}
			if c.Wiped {
				cleared := &overlay.Map{}
				cleared.Clear()
				layers[field] = append(layers[field], cleared)
			}
		}
	}
	return layers
}

// entries returns the keys of the runs that may have changed, in order.
func (u unsaved) entries(s saved) (list []string, _ error) {
	for field, layers := range u {
		for _, m := range layers {
			for key := range m.Puts("") {
				list = append(list, key)
			}
			for key := range m.Deleted() {
				list = append(list, key)
			}
			for from, end := range m.Voids() {
				fields, err := s.Scan(field, from, end, math.MaxInt)
				if err != nil {
					return nil, err
				}
				for _, c := range fields {
					list = append(list, c.Entry)
				}
			}
		}
	}
	slices.Sort(list)
	return slices.Compact(list), nil
}

// get returns the changed value of an entry, which is nil after a deletion.
func (u unsaved) get(field, key string) (value []byte, isChanged bool) {
	for _, m := range u[field] {
		if value, _, isChanged = m.Get(key); isChanged {
			break
		}
	}
	return value, isChanged
}

// changed is saved with some changes, which only its look-ups see.
type changed struct {
	saved
	unsaved
}

func (c changed) Lookup(field, key string) ([]byte, error) {
	if value, isChanged := c.unsaved.get(field, key); isChanged {
		return value, nil
	}
	return c.saved.Lookup(field, key)
}

func (c changed) Head(field, key string) ([]byte, error) { return c.Lookup(field, key) }

// change has a run as the store has it, and as it is now. Either may be nil.
type change struct{ before, after *Run }

func (c changed) changeOf(key string, rules Rules, h *head) (change, error) {
	before, err := rules.runIn(c.saved, key, h)
	if err != nil {
		return change{}, err
	}
	after, err := rules.runIn(c, key, h)
	return change{before, after}, err
}

// runIn leaves out a run that does not decode, which must not stop all checkpoints.
func (rules Rules) runIn(s ledger.State, key string, h *head) (*Run, error) {
	r, err := rules.Describe(ledger.NewReader(s), idOf([]byte(key)))
	if errors.Is(err, record.ErrBad) {
		err = nil
	}
	if r != nil {
		r.At = r.PlaceIn(h.began, math.MaxUint64).At
	}
	return r, err
}

// difference has the changes of the index.
type difference map[bucketID]*bucketChange

type bucketChange struct {
	Bucket  // of added
	added   []*Run
	removed []*Run
}

func (d difference) note(c change) {
	if c.before != nil {
		x := d.at(c.before)
		x.removed = append(x.removed, c.before)
	}
	if c.after != nil {
		x := d.at(c.after)
		x.added = append(x.added, c.after)
		x.add(c.after)
	}
}

func (d difference) at(r *Run) *bucketChange {
	p := bucketOf(r)
	if d[p] == nil {
		d[p] = &bucketChange{}
	}
	return d[p]
}

func (d difference) buckets() []bucketID {
	return slices.SortedFunc(maps.Keys(d), func(x, y bucketID) int { return bytes.Compare(x[:], y[:]) })
}
