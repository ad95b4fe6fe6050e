package dispatch

import (
	"context"
	"log/slog"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// again has the step run again later. The lock is kept, but for a type that
// lets others pass.
func (c *Worker) again(attempt *Attempt, r *Retry) *entry {
	e := attempt.e
	attempt.endPreviews(engine.ResetRetry)
	attempt.discard()
	attempt.close(errEnded)
	if c.trace != nil {
		attempt.traceAgain()
	}
	after := attempt.wait(r)
	s := engine.Setback{Next: time.Now().Add(after), KeepsRefusals: r.Unasked, NamedWait: r.NamedWait, CleansUp: r.Unasked && e.canceled() != nil}
	s.Unseen = attempt.unrenewed()
	c.mu.Lock()
	c.backoff(e, after) // before an operator can end it
	c.mu.Unlock()
	c.tellRetry(attempt, r.Cause, s)
	c.mu.Lock()
	e.phase = waiting
	e.noteSetback(&s)
	e.inv.Store(nil)
	e.actor.stale.Store(true)
	e.actor.box.yield(e)
	c.drop(e.actor)
	keepsActor := attempt.req.InPlace || r.keepsPlace || e.d.WasHeld || e.isPastReturn() // after an effect, others would spend the old state
	postpone := e.actor.typ.PassWhileRetrying && !keepsActor
	if postpone {
		e.phase = postponing
	}
	next := c.take(e.actor)
	c.refuseIfUnwanted(e)
	c.wakeDrain()
	c.mu.Unlock()
	if postpone {
		c.postpone(attempt)
	}
	return next
}

// noteSetback does in memory what the engine does for Session.Retry. Worker.mu is held.
func (e *entry) noteSetback(s *engine.Setback) {
	e.history.renew(s)
	e.noteSteps()
	e.noteStanding()
	e.d.Failures++
	if s.NamedWait {
		e.d.NamedWaits++
	}
	if !s.CleansUp {
		e.last = failed
	}
}

// tellRetry tells operators why an attempt has failed, and when the next one is due.
func (c *Worker) tellRetry(attempt *Attempt, err error, s engine.Setback) {
	s.Cause = engine.Fail("", "the method asks for another attempt")
	if err != nil {
		s.Cause = failureOf(err).Shortened(briefFailure)
	}
	level := slog.LevelWarn
	if attempt.n&(attempt.n-1) != 0 {
		level = slog.LevelDebug // attempts 1, 2, 4, 8 and so on are enough in a log
	}
	c.log.Log(context.Background(), level, "an attempt failed, and will be retried", "actor", attempt.req.Actor, "method", attempt.req.Method,
		"invocation", attempt.req.ID, "attempts", attempt.n, "next_attempt", s.Next, "last_error", s.Cause.Text())
	attempt.Session().Retry(attempt.ref(), s)
}

func (c *Worker) postpone(attempt *Attempt) {
	_, err := attempt.Session().Postpone(attempt.ref())
	if err != nil {
		c.log.Warn("cannot let later requests run ahead of a retry", "invocation", attempt.req.ID, "error", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	attempt.e.phase = waiting
	switch {
	case attempt.e.next != nil:
	case err == nil: // the engine delivers it later, behind tells that are on disk
		c.leaveLine(attempt.e)
	default: // it stays
		c.refuseIfOverruled(attempt.e)
	}
	c.schedule(attempt.e.actor)
}
