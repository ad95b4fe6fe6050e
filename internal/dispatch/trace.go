package dispatch

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/trace"
)

// This file traces the actions of the dispatcher that leave no record. The functions of
// this file are called only if the engine records a trace: Component.trace is not nil.

// event gives an event about the attempt.
func (try *Attempt) event(kind trace.Kind) trace.Event {
	return trace.Event{
		Kind: kind, Session: try.c.session.Number(), Attempt: try.attempt().Traced(),
		Actor: try.req.Actor.Traced(), Method: trace.Text(try.req.Method),
	}
}

// traceKind traces an event that has no fields besides its kind.
func (try *Attempt) traceKind(kind trace.Kind) { try.c.trace.Record(try.event(kind)) }

// traceAgain traces that the attempt has ended and another one is to follow, or none if an
// operator has ended it by force meanwhile.
func (try *Attempt) traceAgain() {
	try.c.trace.Record(try.event(trace.Retry), try.event(trace.Gone))
}

// traceBegin traces that code of the attempt is about to run. It reports whether it
// is: else it has begun on a refused outcome.
func (try *Attempt) traceBegin() bool {
	e := try.event(trace.Begin)
	e.Fresh, e.AtOnce = try.inst == nil, try.e.actor.typ.ActionsOnly
	if try.inst != nil {
		if unrecorded, err := try.inst.Writes(nil); err == nil {
			e.Cells = engine.TraceWrites(unrecorded)
		}
	}
	if under := try.e.under; under != nil {
		e.Under = under.inv.Load().attempt().Traced()
	}
	try.c.mu.Lock()
	defer try.c.mu.Unlock()
	if try.e.post == void {
		return false
	}
	try.c.trace.Record(e)
	return true
}

// traceWait traces that the turn is given up, to wait for an outcome; for all
// of them if p is nil.
func (try *Attempt) traceWait(p *Wait) {
	e := try.event(trace.Wait)
	if p != nil {
		e.Callee = p.id.String()
	}
	try.c.trace.Record(e)
}

// traceReturn traces that the attempt goes on with an outcome.
func (try *Attempt) traceReturn(p *Wait) {
	e := try.event(trace.Return)
	e.Callee = p.id.String()
	p.resp.Outcome.Trace(&e)
	e.End = ""
	try.c.trace.Record(e)
}

// traceCells traces the recorded cells that the attempt, or a copy for a read, was given.
// They are as of the record at since, or later.
func (try *Attempt) traceCells(kind trace.Kind, since engine.Position, cells []trace.Cell) {
	e := try.event(kind)
	e.At, e.Cells = uint64(since), cells
	if try.read {
		e.Op = "read"
	}
	try.c.trace.Record(e)
}

// traceRelease traces that a result which depends on the record at p leaves the component.
// op names the operation; o is the outcome, if there is one.
func (c *Component) traceRelease(op string, id engine.ID, p engine.Position, o *engine.Outcome) {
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
func (c *Component) since() engine.Position {
	if c.trace == nil {
		return 0
	}
	return c.session.Last()
}
