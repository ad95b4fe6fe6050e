package local

import (
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// searchDeadlock looks for a cycle through p, and breaks it: the youngest
// request at step 1 that has not begun is answered ErrDeadlock, if possible one above which no effect stands. If there is
// none, the youngest later step is parked. mu is held.
func (e *Engine) searchDeadlock(p *flow.Pending) {
	if p.Parent == nil && p.Request.Delegation == nil || p.Status != flow.InFlow {
		return
	}
	if top, ok := p.Actor.Line.Top(); ok && top == p {
		return // nothing is before it
	}
	cycle := e.cycle(p)
	if cycle == nil {
		return
	}
	var first, later *flow.Pending
	isBetter := func(x *flow.Pending) bool {
		if stands := x.HasEffectAbove(); stands != first.HasEffectAbove() {
			return !stands
		}
		return x.Place > first.Place
	}
	for _, x := range cycle {
		switch {
		case x.HasBegun():
		case x.Request.Step == 1 && (first == nil || isBetter(x)):
			first = x
		case x.Request.Step > 1 && (later == nil || x.Place > later.Place):
			later = x
		}
	}
	switch {
	case first != nil:
		e.refuse(first, flow.FailureOf(first, engine.ErrDeadlock, flow.SpellCycle(cycle)), 0)
	case later != nil:
		e.giveUp(later, flow.FailureOf(later, engine.ErrDeadlock, flow.SpellCycle(cycle)))
	}
}

// refuse ends a request that has not begun. A delivered request is ended by its handler,
// which alone knows that it has not begun meanwhile. mu is held.
func (e *Engine) refuse(p *flow.Pending, fail *engine.Failure, flags uint64) {
	o := &engine.Outcome{Failure: fail}
	if p.Worker != nil && !p.Worker.Gone {
		p.Worker.Handler.Cancel(p.Request, o, false)
		return
	}
	if _, err := e.conclude(p, o, flags); err != nil {
		e.set.Logger.Warn("local engine: a request that cannot run is left to wait", "invocation", p.Request.ID.String(), "error", err)
	}
}

// giveUp parks a later step that cannot begin. mu is held.
func (e *Engine) giveUp(p *flow.Pending, fail *engine.Failure) {
	w := record.NewEncoder()
	defer w.Free()
	when := e.set.Now()
	w.Parked(p.Request.ID, p.Attempts, fail, when)
	at, err := e.append(w)
	if err != nil {
		e.set.Logger.Warn("local engine: a request that cannot run is left to wait", "invocation", p.Request.ID.String(), "error", err)
		return
	}
	on, req := p.Worker, p.Request
	e.mu.flow.Park(p, p.Attempts, fail, when, at)
	e.applied(at)
	if on != nil && !on.Gone {
		on.Handler.Cancel(req, &engine.Outcome{Failure: fail}, true) // its Finish will be refused
	}
}

// cycle is a cycle of waiting requests through p, p first; nil if there is none. The search
// shares the mutex: that misses none, since those in a cycle stay as they are, but the way that it
// has gone may have ended behind it. mu is held.
func (e *Engine) cycle(p *flow.Pending) []*flow.Pending {
	for {
		c := e.mu.flow.FindCycle(p, e.shareMutex)
		if c == nil {
			return nil
		}
		e.mu.awaitLate()
		if e.mu.flow.IsCycle(c) {
			return c
		}
	}
}

// awaited is Flow.Awaited, which lets other goroutines take the mutex. mu is held.
func (e *Engine) awaited(p *flow.Pending) iter.Seq[*flow.Pending] { return p.Awaited(e.shareMutex) }
