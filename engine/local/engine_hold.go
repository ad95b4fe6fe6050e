package local

import (
	"runtime"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/fairmutex"
)

// guarded holds the fields that Engine.mu guards. All calls of the application wait for the
// mutex, so no hold of it looks at more than perHold entries (requests, actors, reminders,
// writes, records) or copies more than copiedPerHold into records, for any request. Larger
// operations take several holds, and between two of them others may change the flow: see
// rest, flow_late.go and session_draft.go. Exempt are the opening of the engine, the copy of one record, and the
// cases in docs/internals/mutex.md.
type guarded struct {
	fairmutex.Mutex
	f       *flow
	members []*member     // living
	joined  chan struct{} // closed when a component has joined; the first waiter creates it
	swept   chan struct{} // closed when a sweep has ended; the first waiter creates it
	seen    time.Time     // by the clock, at its last look
	failed  error         // final
	refused int           // length of the last record for which there was no room; 0: none since
	closing bool
	// imported: it was filled from a copy, and takes nothing more.
	imported bool
	sofar    holds

	busy   bool // the engine was busy during the yield that began this hold
	insist int  // number of the next calls of giveWay that do not yield
}

// holds are the holds of the mutex: how many, and the most entries and bytes of one.
type holds struct{ n, seen, copied int }

const (
	perHold       = 256
	copiedPerHold = 64 << 10
	leastPerHold  = 16 // entries after which a hold gives way
	busyHolds     = 32 // holds during one yield that show a busy engine
)

// Lock begins a hold in which there is no late work.
func (g *guarded) Lock() {
	g.lockAhead()
	g.awaitLate()
}

// lockAhead begins a hold in which there may be late work (flow_late.go).
func (g *guarded) lockAhead() {
	g.Mutex.Lock()
	g.count()
}

// Unlock does the work that this hold has put off, and ends it.
func (g *guarded) Unlock() {
	g.finishOwn()
	g.Mutex.Unlock()
}

// finishOwn does the late work if this hold has put off some of it.
func (g *guarded) finishOwn() {
	if g.f != nil && g.f.putOffNow {
		g.awaitLate()
	}
}

// count notes the last hold, and begins to count the new one.
func (g *guarded) count() {
	g.busy = false
	if f := g.f; f != nil {
		g.sofar = holds{g.sofar.n + 1, max(g.sofar.seen, f.seen), max(g.sofar.copied, f.copied)}
		f.seen, f.copied, f.putOffNow = 0, 0, false
	}
}

// lockFor begins the hold for a record of a session; o is its outcome, or nil.
func (g *guarded) lockFor(ef *effects, o *engine.Outcome) {
	g.lockAhead()
	if g.f.isLate() && g.f.awaitsLate(ef, o) {
		g.awaitLate()
	}
}

// awaitLate does the late work, in as many holds as that takes.
func (g *guarded) awaitLate() {
	for g.f != nil && g.f.isLate() {
		if g.due() {
			g.yield()
		} else {
			g.f.doLate()
		}
	}
}

// rest counts an entry that was looked at. If the hold is full, or another goroutine waits, it lets
// others have the mutex: then values read before may have changed. mu is held.
func (e *Engine) rest() {
	if e.mu.f.seen++; e.mu.due() {
		e.mu.yield()
		e.mu.awaitLate()
	}
	e.mu.finishOwn()
}

// due reports whether a long act has to end its hold.
func (g *guarded) due() bool {
	return g.f.full() || g.f.seen >= leastPerHold && !g.busy && g.Waiting.Load() > 0
}

// giveWay begins a new hold if another goroutine waits for the mutex. In a busy engine it does so only now and then.
func (g *guarded) giveWay() {
	switch {
	case g.Waiting.Load() == 0:
	case g.insist > 0:
		g.insist--
	default:
		if g.yield(); g.busy {
			g.insist = perHold
		}
		g.awaitLate()
	}
}

// yield lets other goroutines have the mutex, and begins a new hold as lockAhead does. In a busy engine there is
// always one that waits, so this hold then lasts until it is full: long acts would hardly advance otherwise.
func (g *guarded) yield() {
	before := g.sofar.n
	g.Mutex.Unlock()
	runtime.Gosched()
	g.Relock()
	g.count()
	g.busy = g.sofar.n-before > busyHolds
}

// requests yields the requests in the flow and beside it, in no order, with rests in
// between. A request that exists throughout is yielded once. mu is held.
func (e *Engine) requests(yield func(*pending) bool) {
	for _, p := range e.mu.f.reqs {
		if !yield(p) {
			return
		}
		e.rest()
	}
}
