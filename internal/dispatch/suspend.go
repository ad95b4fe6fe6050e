package dispatch

import (
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/trace"
)

// A run is suspended when all that it has begun has only waited for Config.Linger, and will wait for as long again. Its
// attempt then ends like one that rests, and the engine takes the request to disk. An open call keeps the run in memory,
// since the callee refers to its caller. A run that waits for one permit rests, so that it keeps its place under the limit.

// idleness says whether a run only waits.
type idleness struct {
	waits   []*wait
	working int    // counts the records and reads that are under way
	changes uint64 // counts the calls of stir
	timer   *time.Timer
	// quiet is the function of ConfirmIdle, or nil.
	quiet func(waits int) bool
	// suspendedFor is engine.Progress.Awaits once the attempt has ended in order to be suspended.
	suspendedFor []engine.ID
}

// ConfirmIdle is for a binding that can tell whether the code of a run still has work. The run is suspended only if
// quiet reports that the code waits for nothing but a number of its actions and waits. After the answer false, the binding must
// call Stir when that may have changed. Quiet is called without locks, and may block.
func (attempt *Attempt) ConfirmIdle(quiet func(waits int) bool) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	attempt.run().quiet = quiet
}

// Stir says that the code of a run has done something.
func (attempt *Attempt) Stir() {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	attempt.stir()
}

// stir begins the time of Config.Linger anew, if the attempt is that of a run. Component.mu is held.
func (attempt *Attempt) stir() {
	r := attempt.run()
	if r == nil {
		return
	}
	r.changes++
	switch waits := len(r.waits)+len(attempt.progress.Load().waiters) > 0; {
	case waits && r.timer == nil:
		r.timer = time.AfterFunc(attempt.c.cfg.Linger, attempt.suspendIfIdle)
	case waits:
		r.timer.Reset(attempt.c.cfg.Linger)
	case r.timer != nil:
		r.timer.Stop()
	}
}

// work keeps a run in memory until done is called.
func (attempt *Attempt) work() (done func()) {
	add := func(n int) {
		if r := attempt.run(); r != nil {
			attempt.c.mu.Lock()
			defer attempt.c.mu.Unlock()
			r.working += n
			attempt.stir()
		}
	}
	add(1)
	return func() { add(-1) }
}

// suspendIfIdle ends the attempt of a run that only waits.
func (attempt *Attempt) suspendIfIdle() {
	c, r := attempt.c, attempt.run()
	c.mu.Lock()
	idle, changes, quiet, waits := attempt.idle(), r.changes, r.quiet, len(r.waits)+len(attempt.progress.Load().waiters)
	c.mu.Unlock()
	if !idle || quiet != nil && !quiet(waits) {
		return
	}
	c.mu.Lock()
	if idle = r.changes == changes && attempt.idle(); idle {
		attempt.beginSuspension()
	}
	c.mu.Unlock()
	if idle {
		attempt.seat.close()
	}
}

// idle reports whether a run may leave memory now. Component.mu is held, as for the function that follows.
func (attempt *Attempt) idle() bool {
	e, g := attempt.e, attempt.progress.Load()
	r, soon := g.run, time.Now().Add(attempt.c.cfg.Linger)
	if attempt.over.Load() || e.overruling.Load() != nil || e.canceled() != nil || g.fault != nil {
		return false
	}
	waits := len(r.waits) + len(g.waiters)
	if waits == 0 || g.live > len(g.waiters) || r.working > 0 || !attempt.quiet() {
		return false
	}
	return !slices.ContainsFunc(r.waits, func(w *wait) bool { return len(w.over) > 0 || !w.until.IsZero() && !w.until.After(soon) }) &&
		!slices.ContainsFunc(g.waiters, func(a *Action) bool {
			if a.timer == nil {
				return a.stays || waits > 1 || !a.mayRestForPermit()
			}
			return a.stays || !e.history.find(a.id).Next.After(soon)
		})
}

// beginSuspension ends the attempt of an idle run as a context.
func (attempt *Attempt) beginSuspension() {
	g := attempt.progress.Load()
	r := g.run
	if len(g.waiters) == 1 && g.waiters[0].timer == nil {
		attempt.beginRest()
		return
	}
	for _, w := range r.waits {
		r.suspendedFor = append(append(r.suspendedFor, w.sleeps...), w.questions...)
	}
	for _, a := range g.waiters {
		r.suspendedFor = append(r.suspendedFor, a.id)
	}
	g.rests = true
	attempt.close(errRests)
}

// recordSuspension hands the request of a suspended attempt, whose code has returned, back to the engine.
func (c *Component) recordSuspension(attempt *Attempt) *entry {
	e := attempt.e
	attempt.discard()
	if c.trace != nil {
		attempt.traceKind(trace.Rest)
		attempt.traceKind(trace.Gone)
	}
	err := attempt.note(engine.Progress{Idle: engine.Suspends, Awaits: attempt.run().suspendedFor})
	switch {
	case err == nil:
		return c.leave(e, true)
	case errors.Is(err, engine.ErrTooLarge): // a result that was sent lazily
		return c.unable(e, attempt.tooLarge(err))
	case e.overruling.Load() != nil: // the engine keeps the actor until it hears of the end of the code
		return c.refuse(e)
	}
	return c.abandon(e)
}
