package dispatch

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
)

// This file traces the actions of the dispatcher that leave no record. The functions of
// this file are called only if the engine records a trace: Worker.trace is not nil.

// event gives an event about the attempt.
func (attempt *Attempt) event(kind trace.Kind) trace.Event {
	return trace.Event{
		Kind: kind, Session: attempt.c.session.Number(), Attempt: attempt.ref().Traced(),
		Actor: attempt.req.Actor.Traced(), Method: trace.Text(attempt.req.Method),
	}
}

// traceKind traces an event that has no fields besides its kind.
func (attempt *Attempt) traceKind(kind trace.Kind) { attempt.c.trace.Record(attempt.event(kind)) }

// traceAgain traces that the attempt has ended and another one is to follow, or none if an
// operator has ended it by force meanwhile.
func (attempt *Attempt) traceAgain() {
	attempt.c.trace.Record(attempt.event(trace.Retry), attempt.event(trace.Gone))
}

// traceBegin traces that code of the attempt is about to run. It reports whether it
// is: else it has begun on a refused outcome.
func (attempt *Attempt) traceBegin() bool {
	e := attempt.event(trace.Begin)
	e.Fresh, e.AtOnce = attempt.inst == nil, attempt.e.actor.typ.ActionsOnly
	if attempt.inst != nil && !attempt.isAboveWrites() {
		if unrecorded, err := attempt.inst.Writes(nil); err == nil {
			e.Fields = engine.TraceWrites(unrecorded)
		}
	}
	if under := attempt.e.under; under != nil {
		e.Under = under.inv.Load().ref().Traced()
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if attempt.e.post == void {
		return false
	}
	attempt.c.trace.Record(e)
	return true
}

// traceWait traces that the turn is given up, to wait for an outcome; for all
// of them if p is nil.
func (attempt *Attempt) traceWait(p *Wait) {
	e := attempt.event(trace.Wait)
	if p != nil {
		e.Callee = p.id.String()
	}
	attempt.c.trace.Record(e)
}

// traceReturn traces that the attempt continues with an outcome.
func (attempt *Attempt) traceReturn(p *Wait) {
	e := attempt.event(trace.Return)
	e.Callee = p.id.String()
	p.resp.Outcome.Trace(&e)
	e.End = ""
	attempt.c.trace.Record(e)
}

// traceFields traces the recorded durable fields that the attempt, or a copy for a read, was given.
// They are as of the record at since, or later.
func (attempt *Attempt) traceFields(kind trace.Kind, since engine.Position, fields []trace.Field) {
	e := attempt.event(kind)
	e.At, e.Fields = uint64(since), fields
	if attempt.read {
		e.Op = "read"
	}
	attempt.c.trace.Record(e)
}

// traceRelease traces that a result which depends on the record at p leaves the worker.
// op names the operation; o is the outcome, if there is one.
func (c *Worker) traceRelease(op string, id engine.ID, p engine.Position, o *engine.Outcome) {
	e := trace.Event{Kind: trace.Release, Session: c.session.Number(), Op: op, At: uint64(p)}
	if !id.IsZero() {
		e.ID = id.String()
	}
	if o != nil {
		o.Trace(&e)
		e.End = ""
	}
	c.trace.Record(e)
}

// since is the newest record, if it is needed for a trace.
func (c *Worker) since() engine.Position {
	if c.trace == nil {
		return 0
	}
	return c.session.Last()
}
