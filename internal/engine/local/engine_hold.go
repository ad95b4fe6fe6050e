package local

import (
	"runtime"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/bug"
	"github.com/pawl-go/pawl/internal/engine/local/internal/fairmutex"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/sys/tripwire"
)

// guarded holds the fields that Engine.mu guards. All calls of the application wait for the
// mutex, so no hold of it looks at more than PerHold entries (requests, actors, reminders,
// writes, records) or copies more than CopiedPerHold into records, for any request. Larger
// operations take several holds, and between two of them others may change the flow: see
// shareMutex, internal/flow/late.go and session_dedup.go. Exempt are the opening of the engine, the copy of one record, and the
// cases in docs/internals/mutex.md.
//
// Each hold ends with a deferred Unlock, or with a deferred endRead if it changes nothing. A panic then neither leaves the mutex locked,
// nor lets another goroutine record on a flow that is half changed: see engine_bug.go.
type guarded struct {
	fairmutex.Mutex
	// flow is the result of applying the journal.
	flow *flow.Flow
	// chunks has the chunks of large values that are in use.
	chunks chunkUses
	// members are the living workers.
	members []*flow.Member
	// joined is closed when a worker has joined. The first goroutine that waits for that creates the channel.
	joined chan struct{}
	// resumed has the runs that a release has resumed lately.
	resumed recentActs
	// idleReview is when retryDiffering looks again at the firings whose actors were busy; zero if there are none.
	idleReview time.Time
	skipped    recentActs // the callees that were skipped with their runs
	// releaseAttempts has the types whose patient actions are to be tried soon.
	releaseAttempts releaseAttempts
	// swept is closed when a sweep has ended. The first goroutine that waits for that creates the channel.
	swept chan struct{}
	// seen is the wall time at the clock's last look.
	seen time.Time
	// failed is the error that has ended the engine for good.
	failed error
	// refused is the length of the last record for which the disk had no room, or 0 if a record of that length has fitted
	// since.
	refused int
	// closing is true once the engine is being closed.
	closing bool
	// imported is true if the engine was filled from a backup. It then records nothing else.
	imported bool
	// sofar counts the holds of the mutex, for tests and for giveWay.
	sofar holds

	// applying is the newest record of the present hold, or 0.
	applying engine.Position
	// confirm lets a shared journal send that record. It is nil with other journals.
	confirm func()
	// breakage is nil unless a panic may have left the flow half changed. It is also read without the mutex.
	breakage atomic.Pointer[breakage]
	// onBreak is called when that is set.
	onBreak func(*bug.Panic)

	// busy is true if many other goroutines took the mutex during the yield that began this hold.
	busy bool
	// insist is the number of the next calls of giveWay that do not yield.
	insist int
}

// holds are the holds of the mutex: how many, and the most entries and bytes of one.
type holds struct{ n, seen, copied int }

// busyHolds is the number of holds during one yield that show a busy engine.
const busyHolds = 32

// Lock begins a hold in which there is no late work.
func (g *guarded) Lock() {
	g.lockAhead()
	g.awaitLate()
}

// lockAhead begins a hold in which there may be late work (internal/flow/late.go).
func (g *guarded) lockAhead() {
	g.Mutex.Lock()
	g.count()
}

// Unlock does the work that this hold has put off, and ends it. If it is deferred, a panic of the hold breaks the engine, and continues.
func (g *guarded) Unlock() {
	defer g.endRead()
	if v := recover(); v != nil {
		panic(g.breakBy(bug.Of(v)))
	}
}

// endRead is Unlock for a hold that has changed nothing, so that its panic does no harm.
func (g *guarded) endRead() {
	g.finishOwn()
	g.release()
}

func (g *guarded) release() {
	if g.applying != 0 && g.confirm != nil && !g.isBroken() {
		g.confirm()
	}
	g.applying = 0
	g.Mutex.Unlock()
}

// hold calls a function with the mutex.
func (g *guarded) hold(change func()) {
	g.Lock()
	defer g.Unlock()
	change()
}

// read is hold for a function that changes nothing.
func (g *guarded) read(look func()) {
	g.Lock()
	defer g.endRead()
	look()
}

// readAhead is read in a hold in which there may be late work.
func (g *guarded) readAhead(look func()) {
	g.lockAhead()
	defer g.endRead()
	look()
}

// without interrupts a hold for a function.
func (g *guarded) without(do func()) {
	g.Unlock()
	defer g.Lock()
	do()
}

// finishOwn does the late work if this hold has put off some of it.
func (g *guarded) finishOwn() {
	if g.flow != nil && g.flow.PutOffNow {
		g.awaitLate()
	}
}

// count notes the last hold, and begins to count the new one.
func (g *guarded) count() {
	g.busy = false
	if f := g.flow; f != nil {
		g.sofar = holds{g.sofar.n + 1, max(g.sofar.seen, f.Seen), max(g.sofar.copied, f.Copied)}
		f.Seen, f.Copied, f.PutOffNow = 0, 0, false
	}
}

// lockFor begins the hold for a record of a session; o is its outcome, or nil.
func (g *guarded) lockFor(ef *flow.Effects, o *engine.Outcome) {
	g.lockAhead()
	if g.flow.IsLate() && g.flow.AwaitsLate(ef, o) {
		g.awaitLate()
	}
}

// awaitLate does the late work, in as many holds as that takes.
func (g *guarded) awaitLate() {
	if g.flow == nil || !g.flow.IsLate() {
		return
	}
	defer func() { // the panic cannot continue, since the caller of Lock has not deferred the end of its hold yet
		if v := recover(); v != nil {
			_ = g.breakBy(bug.Of(v))
		}
	}()
	for g.flow.IsLate() && !g.isBroken() {
		if g.due() {
			g.yield()
		} else {
			g.flow.DoLate()
		}
	}
}

// shareMutex counts an entry that was looked at. If the hold is full, or another goroutine waits, it lets
// others have the mutex: then values read before may have changed. mu is held.
func (e *Engine) shareMutex() {
	tripwire.Pass(tripwire.Read, "")
	e.mu.flow.Seen++
	if e.mu.due() {
		e.mu.yield()
		e.mu.awaitLate()
	}
	e.mu.finishOwn()
}

// due reports whether a long act has to end its hold.
func (g *guarded) due() bool {
	return g.flow.HoldIsFull() || g.flow.Seen >= flow.LeastPerHold && !g.busy && g.Waiting.Load() > 0
}

// giveWay begins a new hold if another goroutine waits for the mutex. In a busy engine it does so only now and then.
func (g *guarded) giveWay() {
	switch {
	case g.Waiting.Load() == 0:
	case g.insist > 0:
		g.insist--
	default:
		g.yield()
		if g.busy {
			g.insist = flow.PerHold
		}
		g.awaitLate()
	}
}

// yield lets other goroutines have the mutex, and begins a new hold as lockAhead does. In a busy engine there is
// always one that waits, so this hold then lasts until it is full: long acts would hardly advance otherwise.
func (g *guarded) yield() {
	before := g.sofar.n
	g.release()
	runtime.Gosched()
	g.Relock()
	g.count()
	g.busy = g.sofar.n-before > busyHolds
}

// requests yields the requests in the flow and beside it, in no order, and shares the mutex
// meanwhile. A request that exists throughout is yielded once. mu is held.
func (e *Engine) requests(yield func(*flow.Pending) bool) {
	for _, p := range e.mu.flow.Requests {
		if !yield(p) {
			return
		}
		e.shareMutex()
	}
}
