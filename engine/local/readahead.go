package local

import (
	"slices"
	"sync/atomic"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/agenda"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
)

// A connection and the sweep each decide in one goroutine, so their reads of a distant store would follow each other.
// Reading ahead makes the reads of their next decisions side by side, and drops the results and the errors. It only
// fills the caches: each decision still reads for itself.

const (
	readersPerPage = 32  // bounds the goroutines that read for one page of work
	mostReaders    = 256 // bounds those of the engine
)

// readAhead is the state of reading ahead.
type readAhead struct {
	readers atomic.Int32

	// Only the sweep uses these.
	misses uint64                        // is Disk.Misses at the last item
	need   uint64                        // see needPerMiss
	chores uint64                        // the chores with lower numbers were read for
	due    map[agenda.Lane]ledger.DueKey // the last entry of each lane that was read for
}

// readEach calls read for the items in other goroutines, and does not wait. It does nothing while too many read.
func readEach[T any](e *Engine, items []T, read func(T)) {
	var next atomic.Int64
	for range min(len(items), readersPerPage, mostReaders-int(e.ahead.readers.Load())) {
		e.beside(func() {
			e.ahead.readers.Add(1)
			defer e.ahead.readers.Add(-1)
			for i := next.Add(1); i <= int64(len(items)) && e.enterRead() == nil; i = next.Add(1) {
				read(items[i-1])
				e.reads.Done()
			}
		})
	}
}

// Misses counts the look-ups that have read the shelf or the log.
func (s *Shared) Misses() uint64 { return s.files.Misses() + s.set.shared.Misses() }

// ReadAhead begins to fill the caches for effects that a session is about to send, and for its calls of Attach. The
// engine owns the arguments afterwards.
func (s *Shared) ReadAhead(sent []*engine.Effects, attached []engine.ID) {
	var keyed []*engine.Request
	var offeredTo []engine.Actor
	for _, ef := range sent {
		keyed = append(keyed, slices.DeleteFunc(ef.Requests, func(r *engine.Request) bool { return !r.Keyed })...)
		for i := range ef.Offers {
			if o := &ef.Offers[i]; o.UnlessEnded {
				offeredTo = append(offeredTo, o.Actor)
			}
		}
	}
	e := s.Engine
	readEach(e, keyed, func(r *engine.Request) { _, _ = e.lookKeyed(r) })
	readEach(e, offeredTo, func(a engine.Actor) { _, _ = e.ledger.EndedRun(e.origin.RunID(a)) })
	readEach(e, attached, func(id engine.ID) {
		if !e.readInvocation(id) {
			_, _ = e.outcomeOf(id)
		}
	})
}

// readInvocation reads the row of an invocation that is not in memory. It reports whether the invocation is open.
func (e *Engine) readInvocation(id engine.ID) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	p, _ := e.find(id)
	return p != nil
}
