package dispatch

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// A method of a type with ActionsOnly may run again at any time. So beyond Config.Sleepers waiting actions its attempt
// rests: it ends like a fenced one, its instance is dropped, and the method runs again when the wait is over. The entry
// keeps its actor and its place in the line of a limit. An attempt stays in memory if another one would repeat
// something, or differ. Package internal/spec/retry explores these rules.
//
// Other methods wait in memory (waiting.go). They rest only in a wait that is longer than any of Pawl's own, which
// their policy or provider has named: such waits would fill the method's room, and hold it up for hours.

// restAfter is the time for which an attempt waits before it rests, so that its other goroutines can
// begin their actions.
const restAfter = 10 * time.Millisecond

// await is pause for an action whose next attempt has not begun. For announce, see sleep.
func (a *Action) await(ctx context.Context, until <-chan struct{}, announce bool) error {
	if err := a.attempt.announce(); err != nil {
		return err
	}
	if err := a.pauseAsWaiter(ctx, until, announce); err != nil {
		return err
	}
	if err := a.attempt.Check(); err != nil { // the attempt may have left memory just as the wait has ended
		return err
	}
	return a.abandon()
}

func (a *Action) pauseAsWaiter(ctx context.Context, until <-chan struct{}, announce bool) error {
	attempt, c := a.attempt, a.attempt.c
	_, deadline := ctx.Deadline()
	defer a.becomeWaiter(nil, deadline || until == nil, until != nil)()
	c.mu.Lock()
	settles := announce || attempt.mayRest()
	c.mu.Unlock()
	if settles {
		select {
		case <-until:
		case <-time.After(restAfter):
			attempt.settle(announce)
		}
	}
	return pause(ctx, attempt, until, a.shielded)
}

// becomeWaiter adds the action to the waiters of its attempt, until the result is called. It waits for a request unless that is nil. With
// stays it keeps the attempt in memory, and with counts it takes room among the waits of its method.
func (a *Action) becomeWaiter(request *exchange, stays, counts bool) (stop func()) {
	attempt, c, g := a.attempt, a.attempt.c, a.attempt.progress.Load()
	c.mu.Lock()
	defer c.mu.Unlock()
	a.setActing(false)
	a.stays, a.awaits = stays, request
	g.waiters = append(g.waiters, a)
	a.wakeIfDue() // TryNow may have come while the action was not among the waiters
	c.mu.sleepers++
	if a.share == nil && counts {
		a.share = attempt.countWait(a.permit)
	}
	attempt.run.advance()
	c.wakeDrain()
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		g.waiters, a.awaits = slices.DeleteFunc(g.waiters, func(x *Action) bool { return x == a }), nil
		c.mu.sleepers--
		attempt.run.advance()
	}
}

// settle lets an attempt rest if it may. If not, and with announce, it tells the engine that the
// attempt sleeps.
func (attempt *Attempt) settle(announce bool) {
	c, g := attempt.c, attempt.progress.Load()
	c.mu.Lock()
	rests, sleeps := attempt.mayRest(), g.live == len(g.waiters) && attempt.quiet()
	if rests {
		attempt.beginRest()
	}
	c.mu.Unlock()
	if rests {
		attempt.seat.close()
	} else if sleeps && announce {
		_, _ = attempt.Session().Send(attempt.ref(), &engine.Effects{Progress: &engine.Progress{Idle: engine.Sleeps, Lazy: true}}) // it may be lost
	}
}

// quiet reports whether the attempt waits for no callee and no answer. Worker.mu is held, as for
// the four functions that follow.
func (attempt *Attempt) quiet() bool {
	return attempt.out.Load() == 0 && !attempt.waiting && attempt.progress.Load().asking == 0
}

// mayRest reports whether the attempt of a method may leave memory now. A run decides that later (workflow_suspend.go).
func (attempt *Attempt) mayRest() bool {
	c, g := attempt.c, attempt.progress.Load()
	makesRoom := c.mu.sleepers > c.cfg.Sleepers && !g.stays
	if attempt.run != nil || !makesRoom && !attempt.moves() || !attempt.isRepeatable() {
		return false
	}
	s, waits := attempt.idleness()
	s.Crowded = true
	where, _ := s.Where()
	return waits && where == replay.Rest
}

// isRepeatable reports whether the next attempt of a method would find all that this attempt has done.
func (attempt *Attempt) isRepeatable() bool {
	return !attempt.repeats.Load() && !attempt.progress.Load().unfinished && attempt.e.under == nil
}

// idleness describes the waiting actions of an attempt, and reports whether it has no other action and no call.
func (attempt *Attempt) idleness() (s replay.Idleness, waits bool) {
	e, g := attempt.e, attempt.progress.Load()
	if attempt.over.Load() || e.overruling.Load() != nil || e.canceled() != nil && !attempt.run.onlyCleansUp() || g.fault != nil || g.live > len(g.waiters) || !attempt.quiet() {
		return s, false
	}
	s.Now, s.Repeatable = time.Now(), e.actor.typ.ActionsOnly || attempt.c.cfg.Sleepers < 0
	s.Moves = attempt.moves()
	for _, a := range g.waiters {
		switch {
		case a.awaits != nil:
			s.Pauses = append(s.Pauses, a.awaits.asPause())
		case s.Moves: // a timer of the code starts again, as after a drain
			s.Pauses = append(s.Pauses, replay.Pause{})
		case a.timer == nil:
			s.Pauses = append(s.Pauses, replay.Pause{Permit: true, Stays: a.stays || !a.mayRestForPermit()})
		default:
			s.Pauses = append(s.Pauses, replay.Pause{Until: cmp.Or(e.history.find(a.id).Next, s.Now), Stays: a.stays})
		}
	}
	return s, true
}

// beginRest ends the attempt as a context, and delays its entry.
func (attempt *Attempt) beginRest() {
	c, e, g := attempt.c, attempt.e, attempt.progress.Load()
	g.rests = true
	attempt.close(errRests)
	if attempt.moves() { // the next worker waits
		return
	}
	if a := g.waiters[0]; a.timer == nil {
		c.delayUntilGrant(e, a.claim)
		return
	}
	next := func(a *Action) time.Time { return e.history.find(a.id).Next }
	first := slices.MinFunc(g.waiters, func(a, b *Action) int { return next(a).Compare(next(b)) })
	c.backoff(e, time.Until(next(first)))
}

// Stay keeps the attempt from resting. It is for code with a deadline that its context does not show.
func (attempt *Attempt) Stay() {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	attempt.progressing().stays = true
}

// Resting reports whether the attempt has ended in order to rest, or to be suspended.
func (attempt *Attempt) Resting() bool {
	g := attempt.progress.Load()
	if g == nil || !attempt.over.Load() {
		return false
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	return g.rests
}

// repeat is called before the attempt records something that another attempt would do again. It
// returns an error if the attempt rests already.
func (attempt *Attempt) repeat() error {
	if attempt.repeats.Store(true); attempt.progress.Load() == nil {
		return nil
	}
	attempt.c.mu.Lock() // a rest is decided under it
	defer attempt.c.mu.Unlock()
	return attempt.Check()
}

// endToRest ends an attempt that rests or is suspended. Only a living attempt can end an action, so the results that were sent lazily
// are recorded first, as before a retry. If the connection has been down since, they would otherwise arrive with the record of the rest.
func (attempt *Attempt) endToRest() {
	attempt.discard()
	if attempt.hasLazyActions() {
		_ = attempt.note(engine.Progress{}) // if it is refused, so is the record of the rest
	}
	if attempt.c.trace != nil {
		attempt.traceKind(trace.Rest)
		attempt.traceKind(trace.Gone)
	}
}

// recordRest ends a resting attempt whose code has returned.
func (c *Worker) recordRest(attempt *Attempt) *entry {
	e := attempt.e
	attempt.endToRest()
	_ = attempt.note(engine.Progress{Idle: engine.Rests}) // if it is refused, so is the beginning of the next attempt
	attempt.noteProgress()                                // a replay that begins again may have cut an action off
	c.mu.Lock()
	defer c.mu.Unlock()
	attempt.leaveCallsBehind()
	e.noteStanding()
	e.d.Rests++
	e.last = rested
	e.actor.stale.Store(true)
	e.phase = waiting
	c.drop(e.actor)
	return c.unclaim(e)
}
