package dispatch

import (
	"context"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/trace"
)

// Up to Config.Sleepers actions wait in memory for a try or a permit. Beyond that their attempt
// rests: it ends like a fenced one, its instance is dropped, and the method runs again when the wait
// is over. The entry keeps its actor and its place in the line of a limit. An attempt stays in memory
// if another one would repeat something, or differ. Package spec/retry explores these rules.

// restAfter is the time for which an attempt waits before it rests, so that its other goroutines can
// begin their actions.
const restAfter = 10 * time.Millisecond

// await is pause for an action whose next try has not begun. For announce, see sleep.
func (a *Action) await(ctx context.Context, until <-chan struct{}, announce bool) error {
	try, c, g := a.try, a.try.c, a.try.progress.Load()
	if err := try.announce(); err != nil {
		return err
	}
	_, deadline := ctx.Deadline()
	c.mu.Lock()
	a.setActing(false)
	a.stays = deadline || until == nil
	g.waiters = append(g.waiters, a)
	a.wakeIfDue() // TryNow may have come while the action was not among the waiters
	c.mu.sleepers++
	c.checkDrained()
	settles := announce || try.mayRest()
	c.mu.Unlock()
	defer func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		g.waiters = slices.DeleteFunc(g.waiters, func(x *Action) bool { return x == a })
		c.mu.sleepers--
	}()
	if settles {
		select {
		case <-until:
		case <-time.After(restAfter):
			try.settle(announce)
		}
	}
	if err := pause(ctx, try, until); err != nil {
		return err
	}
	return a.abandon()
}

// settle lets an attempt rest if it may. If not, and with announce, it tells the engine that the
// attempt sleeps.
func (try *Attempt) settle(announce bool) {
	c, g := try.c, try.progress.Load()
	c.mu.Lock()
	rests, sleeps := try.mayRest(), g.live == len(g.waiters) && try.quiet()
	if rests {
		try.beginRest()
	}
	c.mu.Unlock()
	if rests {
		try.seat.close()
	} else if sleeps && announce {
		_, _ = c.session.Send(try.attempt(), &engine.Effects{Progress: &engine.Progress{Idle: engine.Sleeps, Lazy: true}}) // it may be lost
	}
}

// quiet reports whether the attempt waits for no callee and no answer. Component.mu is held, as for
// the two functions that follow.
func (try *Attempt) quiet() bool {
	return try.out.Load() == 0 && !try.waiting && try.progress.Load().asking == 0
}

func (try *Attempt) mayRest() bool {
	c, e, g := try.c, try.e, try.progress.Load()
	if c.mu.sleepers <= c.cfg.Sleepers || try.over.Load() || e.cancel.Load() != nil || e.marked() != nil || g.fault != nil {
		return false
	}
	if g.live > len(g.waiters) || !try.quiet() || try.repeats.Load() || g.unfinished || g.stays || e.under != nil {
		return false
	}
	return !slices.ContainsFunc(g.waiters, func(a *Action) bool {
		return a.stays || a.timer == nil && (len(g.waiters) > 1 || !a.mayRestForPermit())
	})
}

// beginRest ends the attempt as a context, and delays its entry.
func (try *Attempt) beginRest() {
	c, e, g := try.c, try.e, try.progress.Load()
	g.rests = true
	try.close(errRests)
	if a := g.waiters[0]; a.timer == nil {
		c.delayUntilGrant(e, a.claim)
		return
	}
	next := func(a *Action) time.Time { return e.history.find(a.id).Next }
	first := slices.MinFunc(g.waiters, func(a, b *Action) int { return next(a).Compare(next(b)) })
	c.backoff(e, time.Until(next(first)))
}

// Stay keeps the attempt from resting. It is for code with a deadline that its context does not show.
func (try *Attempt) Stay() {
	try.c.mu.Lock()
	defer try.c.mu.Unlock()
	try.progressing().stays = true
}

// resting reports whether the attempt has ended in order to rest.
func (try *Attempt) resting() bool {
	g := try.progress.Load()
	if g == nil || !try.over.Load() {
		return false
	}
	try.c.mu.Lock()
	defer try.c.mu.Unlock()
	return g.rests
}

// repeat is called before the attempt records something that another attempt would do again. It
// returns an error if the attempt rests already.
func (try *Attempt) repeat() error {
	if try.repeats.Store(true); try.progress.Load() == nil {
		return nil
	}
	try.c.mu.Lock() // a rest is decided under it
	defer try.c.mu.Unlock()
	return try.Check()
}

// recordRest ends a resting attempt whose code has returned.
func (c *Component) recordRest(try *Attempt) *entry {
	e := try.e
	try.discard()
	if c.trace != nil {
		try.traceKind(trace.Rest)
		try.traceKind(trace.Gone)
	}
	_ = try.note(engine.Progress{Idle: engine.Rests}) // if it is refused, so is the beginning of the next attempt
	c.mu.Lock()
	defer c.mu.Unlock()
	e.d.Rests++
	e.last = rested
	e.actor.stale.Store(true)
	e.phase = waiting
	c.drop(e.actor)
	return c.unclaim(e)
}
