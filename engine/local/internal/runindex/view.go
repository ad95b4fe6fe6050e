package runindex

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/pace"
	"github.com/pawl-go/pawl/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/overlay"
)

// View has the ended runs of one moment. It is safe for concurrent use.
type View struct {
	mu       sync.Mutex
	snapshot *pebble.Snapshot // nil once the view is closed
	unsaved  unsaved
	changes  difference
	isStale  bool
}

// errGone is the error of a view that is closed, or whose index has been dropped since Build.
var errGone = &engine.Error{Code: engine.ErrUnavailable, Err: errors.New("the index of the ended runs is not available: try again")}

// NewView returns a view of the store under the changes of the ledger, which may be nil. The engine's mutex is held.
func NewView(db *pebble.DB, changes *flow.Changes) *View {
	return &View{snapshot: db.NewSnapshot(), unsaved: unsavedOf(changes, func(m *overlay.Map) *overlay.Map { return new(m.Snapshot()) })}
}

// Close waits for a call of Each.
func (v *View) Close() {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.snapshot != nil {
		_ = v.snapshot.Close() // the reads have reported their errors
		v.snapshot = nil
	}
}

// Cache spares a view the work that an earlier view has done since the last checkpoint.
type Cache struct {
	record int64
	runs   map[string]cachedRun
}

type cachedRun struct {
	change
	from [len(ledger.EndedMaps)]unsavedValue
}

type unsavedValue struct {
	value     []byte
	isChanged bool
}

func (x unsavedValue) equal(y unsavedValue) bool {
	return x.isChanged == y.isChanged && bytes.Equal(x.value, y.value)
}

// Load describes the runs whose changes are not saved. It must precede Each.
func (v *View) Load(cache *Cache, describe Describe) error {
	return v.read(func(s saved) error {
		h, isStale, err := readHead(v.snapshot, s)
		if err != nil {
			return err
		}
		if h.builtBelow != everything {
			return errGone
		}
		if cache.runs == nil || cache.record != h.record {
			*cache = Cache{h.record, map[string]cachedRun{}}
		}
		v.changes, v.isStale = difference{}, isStale
		entries, err := v.unsaved.entries(s)
		var pacer pace.Pacer
		for i := 0; i < len(entries) && err == nil; i++ {
			pacer.Step()
			err = v.loadRun(s, entries[i], cache, describe)
		}
		return err
	})
}

func (v *View) loadRun(s saved, key string, cache *Cache, describe Describe) (err error) {
	var now cachedRun
	for i, cell := range ledger.EndedMaps {
		now.from[i].value, now.from[i].isChanged = v.unsaved.get(cell, key)
	}
	if known, isKnown := cache.runs[key]; isKnown && slices.EqualFunc(known.from[:], now.from[:], unsavedValue.equal) {
		now = known
	} else if now.change, err = (changed{s, v.unsaved}).changeOf(key, describe); err == nil {
		cache.runs[key] = now
	}
	v.changes.note(now.change)
	return err
}

func (v *View) read(do func(saved) error) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.snapshot == nil {
		return errGone
	}
	s, err := openSaved(v.snapshot)
	if err != nil {
		return err
	}
	return errors.Join(do(s), s.it.Close())
}

// Each passes each bucket to opens, mostly the newest first. If opens returns true, Each passes the runs of that bucket to take, in no
// order. The arguments are valid during the call. A minute and a group may have several buckets.
func (v *View) Each(ctx context.Context, opens func(*Bucket) bool, take func(*Run)) error {
	return v.read(func(runs saved) error {
		for _, p := range v.changes.places() {
			if x := v.changes[p]; x.Count > 0 && opens(&x.Bucket) {
				for _, r := range x.added {
					take(r)
				}
			}
		}
		if v.isStale {
			return nil
		}
		buckets, err := openSaved(v.snapshot)
		if err != nil {
			return err
		}
		var b Bucket
		return errors.Join(buckets.each(ctx, []byte{keys.Runs, rowOfBucket}, func(key, value []byte) error {
			p, err := place(key[2:]), b.decode(value)
			x := cmp.Or(v.changes[p], unchanged)
			if b.Count -= len(x.removed); err != nil || b.Count <= 0 || !opens(&b) {
				return err
			}
			return runs.eachRun(ctx, p, b.Group, x.removed, take)
		}), buckets.it.Close())
	})
}

var unchanged = &bucketChange{}

// eachRun passes on the runs of a bucket, except for some that are in order.
func (s saved) eachRun(ctx context.Context, p place, group string, except []engine.ID, take func(*Run)) error {
	r := Run{Group: group}
	return s.each(ctx, p.key(rowOfRun), func(key, value []byte) error {
		err := r.decode(key, value)
		if _, isRemoved := slices.BinarySearchFunc(except, r.ID, compareIDs); err == nil && !isRemoved {
			take(&r)
		}
		return err
	})
}

func compareIDs(x, y engine.ID) int { return cmp.Or(cmp.Compare(x.Hi, y.Hi), cmp.Compare(x.Lo, y.Lo)) }

// each visits the rows with a prefix.
func (s saved) each(ctx context.Context, prefix []byte, visit func(key, value []byte) error) error {
	var pacer pace.Pacer
	s.it.SetBounds(prefix, keys.After(prefix))
	for i, ok := 1, s.it.First(); ok; i, ok = i+1, s.it.Next() {
		pacer.Each(i)
		if err := cmp.Or(ctx.Err(), visit(s.it.Key(), s.it.Value())); err != nil {
			return err
		}
	}
	return store.ReadFailed(s.it.Error())
}
