package runindex

import (
	"errors"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/pace"
)

// View has the ended runs of one moment. It is safe for concurrent use.
type View struct {
	mu       sync.Mutex
	snapshot *pebble.Snapshot // nil once the view is closed
	unsaved  unsaved
	newest   engine.Position
	changes  *Table[change]
	isStale  bool
}

// errGone is the error of a view that is closed, or whose index has been dropped since Build.
var errGone = &engine.Error{Code: engine.ErrUnavailable, Err: errors.New("the index of the ended runs is not available: try again")}

// NewView returns a view of the store under the changes of the ledger, which may be nil, at the newest record. The engine's mutex is held.
func NewView(db *pebble.DB, changes *flow.Changes, newest engine.Position) *View {
	return &View{snapshot: db.NewSnapshot(), newest: newest, unsaved: unsavedOf(changes, func(m *overlay.Map) *overlay.Map { return new(m.Snapshot()) })}
}

// Close waits for a call of Each or Page.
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
	of      version
	changes *Table[change] // a deleted run has the position 0
}

// Load describes the runs whose changes are not saved. It must precede Each and Page. Moved has the runs that have changed
// since the last view of the cache, or is nil if these are not known. After an error the cache must not be used again.
func (v *View) Load(cache *Cache, moved map[engine.ID]struct{}, rules Rules) error {
	return v.read(func(s saved) error {
		h, isStale, err := readHead(v.snapshot, s, rules)
		if err != nil {
			return err
		}
		if h.builtBelow != everything {
			return errGone
		}
		var entries []string
		if moved == nil || cache.changes == nil || cache.of != h.version {
			*cache = Cache{h.version, NewTable[change]()}
			entries, err = v.unsaved.entries(s)
		} else {
			for id := range moved {
				cache.changes.Remove(id)
				entries = append(entries, string(appendID(nil, id)))
			}
		}
		var pacer pace.Pacer
		for i := 0; i < len(entries) && err == nil; i++ {
			var c change
			pacer.Beyond(i)
			c, err = changed{s, v.unsaved}.changeOf(entries[i], rules, &h)
			cache.add(c)
		}
		v.changes, v.isStale = cache.changes.Snapshot(), isStale
		return err
	})
}

func (cache *Cache) add(c change) {
	if c.after != nil {
		cache.changes.Add(&Entry[change]{c.after.place(), c.after.Terms, c})
	} else if c.before != nil {
		cache.changes.Add(&Entry[change]{Place: Place{ID: c.before.ID}, Value: c})
	}
}

func (v *View) read(do func(saved) error) (err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.snapshot == nil {
		return errGone
	}
	s, err := openSaved(v.snapshot)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.close()) }()
	return do(s)
}
