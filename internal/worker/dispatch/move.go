package dispatch

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// After a roll-back or a bar, and in a drain, the engine asks for the busy actors that belong elsewhere. Such an actor is misplaced, and its attempt
// leaves memory as soon as it only waits: a run is suspended and wakes at once, and a method rests, after which the actor is given back
// (giveback.go). No action attempt is cut off, and a method stays if its next attempt would repeat something. See decision 207.

// mostHoldForMove bounds the time for which an attempt puts off its retries in order to move, since a running action attempt may depend on such a retry.
const mostHoldForMove = time.Minute

// Move implements engine.Handler.
func (c *Worker) Move(id engine.Actor) {
	c.mu.Lock()
	defer c.mu.Unlock()
	a := c.mu.actors.Get(id)
	if a == nil || a.box == nil || c.mu.stopped {
		return
	}
	c.misplace(a)
	c.schedule(a)
}

// misplace notes that the engine wants a busy actor elsewhere. mu is held.
func (c *Worker) misplace(a *actor) {
	if a.misplaced {
		return
	}
	if a.misplaced = true; c.mu.draining {
		c.mu.moving = append(c.mu.moving, a)
		c.wakeDrain()
	}
	for e := range a.box.line.Held {
		if attempt := e.inv.Load(); attempt != nil {
			attempt.leaveIfMisplaced()
		}
	}
}

// moves reports whether the attempt is to leave memory at its next wait. A drain halts the attempt instead (drainmove.go). Worker.mu is held, as
// for the two functions that follow.
func (attempt *Attempt) moves() bool { return attempt.isWantedElsewhere() && !attempt.c.mu.draining }

// isWantedElsewhere reports whether the actor is misplaced, and the code of the attempt may run again at any time.
func (attempt *Attempt) isWantedElsewhere() bool {
	a := attempt.e.actor
	mayRunAgain := attempt.run != nil || a.typ.ActionsOnly || !a.typ.Opaque || attempt.req.Method == engine.UndoMethod
	return a.misplaced && mayRunAgain
}

// leaveIfMisplaced looks soon whether an attempt that has to move only waits.
func (attempt *Attempt) leaveIfMisplaced() {
	switch r := attempt.run; {
	case !attempt.moves() || attempt.progress.Load() == nil:
	case r == nil:
		time.AfterFunc(restAfter, func() { attempt.settle(false) })
	case r.timer != nil && r.onlyWaits():
		r.timer.Reset(0)
	}
}

// awaitMove puts off a retry that is due, so that an attempt also moves if its waits are short, or its action attempts overlap. It returns an error
// if the attempt has ended.
func (a *Action) awaitMove(ctx context.Context) error {
	attempt, g := a.attempt, a.attempt.progress.Load()
	attempt.c.mu.Lock()
	holds := attempt.moves() && attempt.quiet() && attempt.e.canceled() == nil && (attempt.run != nil || attempt.isRepeatable())
	if holds && g.holdsUntil.IsZero() {
		g.holdsUntil = time.Now().Add(mostHoldForMove)
	}
	until := g.holdsUntil
	attempt.c.mu.Unlock()
	if !holds || time.Until(until) <= 0 {
		return nil
	}
	return a.sleepUntil(ctx, until, false)
}

// holdsRetries reports whether awaitMove puts retries off. Worker.mu is held.
func (attempt *Attempt) holdsRetries() bool {
	return time.Until(attempt.progress.Load().holdsUntil) > 0
}
