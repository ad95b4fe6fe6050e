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
// order. With a term, it may leave out the runs without that term. The arguments are valid during the call. A minute and a group may have
// several buckets.
func (v *View) Each(ctx context.Context, term string, opens func(*Bucket) bool, take func(*Run)) error {
	return v.read(func(rows saved) error {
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
		index, err := openSaved(v.snapshot)
		if err != nil {
			return err
		}
		w := &walk{changes: v.changes, rows: rows, opens: opens, take: take}
		if term == "" {
			err = index.each(ctx, []byte{keys.Runs, rowOfBucket}, func(key, value []byte) error { return w.visitBucket(ctx, key, value) })
		} else {
			err = index.each(ctx, termRows(term), w.visitTerm)
		}
		return errors.Join(err, index.it.Close())
	})
}

// walk is the part of View.Each for the store.
type walk struct {
	changes difference
	rows    saved
	opens   func(*Bucket) bool
	take    func(*Run)

	place   place // of the present bucket, as are the other fields
	bucket  Bucket
	isOpen  bool
	removed []*Run
	run     Run
}

func (w *walk) enter(p place, bucket []byte) error {
	err := w.bucket.decode(bucket)
	w.place, w.removed, w.run.Group = p, cmp.Or(w.changes[p], unchanged).removed, w.bucket.Group
	w.bucket.Count -= len(w.removed)
	w.isOpen = err == nil && w.bucket.Count > 0 && w.opens(&w.bucket)
	return err
}

var unchanged = &bucketChange{}

func (w *walk) visitBucket(ctx context.Context, key, value []byte) error {
	if err := w.enter(place(key[2:]), value); !w.isOpen {
		return err
	}
	return w.rows.each(ctx, w.place.key(rowOfRun), w.visitRun)
}

func (w *walk) visitRun(key, value []byte) error {
	err := w.run.decode(key, value)
	if _, isRemoved := slices.BinarySearchFunc(w.removed, w.run.ID, compareID); err == nil && !isRemoved {
		w.take(&w.run)
	}
	return err
}

func compareID(r *Run, id engine.ID) int {
	return cmp.Or(cmp.Compare(r.ID.Hi, id.Hi), cmp.Compare(r.ID.Lo, id.Lo))
}

func (w *walk) visitTerm(key, _ []byte) error {
	rest := key[len(key)-len(place{})-idSize:]
	if p := place(rest); p != w.place {
		bucket, err := w.rows.get(p.key(rowOfBucket))
		if bucket == nil {
			return err
		}
		if err := w.enter(p, bucket); err != nil {
			return err
		}
	}
	if !w.isOpen {
		return nil
	}
	key = slices.Concat(runRows, rest)
	value, err := w.rows.get(key)
	if value == nil {
		return err
	}
	return w.visitRun(key, value)
}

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
