package dispatch

import (
	"context"
	"log/slog"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// again has the step run again later. The lock is kept, but for a type that
// lets others pass.
func (c *Component) again(try *Attempt, r *Retry) *entry {
	e := try.e
	try.endPreviews(engine.ResetRetry)
	try.discard()
	try.close(errEnded)
	if c.trace != nil {
		try.traceAgain()
	}
	after := try.wait(r)
	s := engine.Setback{Next: time.Now().Add(after), KeepsRefusals: r.Unasked, NamedWait: r.NamedWait, CleansUp: r.Unasked && e.marked() != nil}
	c.mu.Lock()
	s.Unseen = try.unseenQuestions()
	c.backoff(e, after) // before an operator can end it
	c.mu.Unlock()
	c.tellRetry(try, r.Cause, s)
	c.mu.Lock()
	e.phase = waiting
	e.noteSetback(&s)
	e.inv.Store(nil)
	e.actor.stale.Store(true)
	e.actor.box.yield(e)
	c.drop(e.actor)
	postpone := e.actor.typ.PassWhileRetrying && !try.req.InPlace
	if postpone {
		e.phase = postponing
	}
	next := c.take(e.actor)
	c.refuseIfUnwanted(e)
	c.checkDrained()
	c.mu.Unlock()
	if postpone {
		c.postpone(try)
	}
	return next
}

// noteSetback does in memory what the engine does for Session.Retry. Component.mu is held.
func (e *entry) noteSetback(s *engine.Setback) {
	e.history.renew(s)
	e.d.Failures++
	if s.NamedWait {
		e.d.NamedWaits++
	}
	if !s.CleansUp {
		e.last = failed
	}
}

// tellRetry tells operators why an attempt has failed, and when the next one is due.
func (c *Component) tellRetry(try *Attempt, err error, s engine.Setback) {
	s.Cause = engine.Fail("", "the method asks for another attempt")
	if err != nil {
		s.Cause = failureOf(err).Shortened(briefFailure)
	}
	level := slog.LevelWarn
	if try.n&(try.n-1) != 0 {
		level = slog.LevelDebug // attempts 1, 2, 4, 8 and so on are enough in a log
	}
	c.log.Log(context.Background(), level, "an attempt has failed, and is repeated", "actor", try.req.Actor, "method", try.req.Method,
		"invocation", try.req.ID, "attempts", try.n, "next_attempt", s.Next, "last_error", s.Cause.Text())
	c.session.Retry(try.attempt(), s)
}

func (c *Component) postpone(try *Attempt) {
	_, err := c.session.Postpone(try.attempt())
	if err != nil {
		c.log.Warn("cannot let others pass", "invocation", try.req.ID, "error", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	try.e.phase = waiting
	switch {
	case try.e.next != nil:
	case err == nil: // the engine delivers it later, behind tells that are on disk
		c.leaveLine(try.e)
	default: // it stays
		c.refuseIfCancelled(try.e)
	}
	c.schedule(try.e.actor)
}
