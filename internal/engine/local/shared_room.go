package local

import (
	"math"

	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
)

// PutOffCheckpointsWhile lets no checkpoint begin while waiting returns an error, which says why the shelf takes no write. The changes
// then stay in the flow, where a deletion replaces the value that it deletes, and where Unsaved sees them.
func (s *Shared) PutOffCheckpointsWhile(waiting func() error) { s.saver.shelfWaiting.Store(&waiting) }

// mostEstimated bounds the entries that Unsaved looks at. Those of one actor take one hold of the mutex.
const mostEstimated = 500_000

// Unsaved estimates the bytes that the next checkpoint adds to the shelf, and the bytes that it frees once the store is compacted.
// Added is math.MaxInt64 if the changes are too many to count.
func (s *Shared) Unsaved() (added, freed int64) {
	if s.enterRead() != nil {
		return 0, 0
	}
	defer s.reads.Done()
	var u store.Unsaved
	s.mu.read(func() {
		for i := 0; i < len(s.mu.flow.Dirty) && u.Entries < mostEstimated; i++ {
			if a := s.mu.flow.Dirty[i]; a.Changes != nil {
				u.Add(a.Actor(), a.Changes, mostEstimated)
			}
			s.shareMutex()
		}
	})
	freed, withTables, err := s.st.Freed(&u)
	s.saver.freesTables.Store(withTables)
	if err != nil || u.Entries >= mostEstimated { // a read that fails ends the engine
		return math.MaxInt64, 0
	}
	return u.Added, freed
}

// shrink returns the space that Unsaved has counted, in the background.
func (e *Engine) shrink() {
	e.beside(func() {
		if err := e.st.Shrink(e.lease.patience, e.saver.freesTables.Load()); err != nil && !e.hurried() {
			e.again.Warn("local engine: the space of deleted runs is not returned yet", "dir", e.set.dir, "error", err)
		}
	})
}

// SaveDeletions makes the next checkpoint come soon, and compact the store.
func (s *Shared) SaveDeletions() {
	s.saver.isFreeing.Store(true)
	s.saver.due()
}
