package local

import (
	"iter"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// A deadlock is a cycle of requests of which each waits for the next. Edges run
//
//   - from each caller in the flow to its callees in the flow, and from an
//     invocation to the detached calls that it waits for (pending.child);
//   - from a step in memory that cannot go on without a delegate to that delegate, if it is
//     the new request or waits for it;
//   - from each request to those that hold its actor and are not its ancestors.
//
// A request in the rest of a line is behind those that hold the actor, and all
// else behind it leads to them as well, so edges to it need not be followed.
//
// All edges mean "needs all of them", so that every cycle is a deadlock. A cycle closes
// only when a request is sent whose sender waits, or when one moves to another actor by a
// tail call: that is when it is searched for, from the new request back to itself.

// searchDeadlock looks for a cycle through p, and breaks it: the youngest
// request at step 1 that has not begun is answered ErrDeadlock; if there is
// none, the youngest later step is parked. mu is held.
func (e *Engine) searchDeadlock(p *pending) {
	if p.parent == nil && p.req.Delegation == nil || p.status != inFlow {
		return
	}
	if top, ok := p.actor.line.Top(); ok && top == p {
		return // nothing is before it
	}
	cycle := e.cycle(p)
	if cycle == nil {
		return
	}
	var first, later *pending
	for _, x := range cycle {
		switch {
		case x.hasBegun():
		case x.req.Step == 1 && (first == nil || x.place > first.place):
			first = x
		case x.req.Step > 1 && (later == nil || x.place > later.place):
			later = x
		}
	}
	switch {
	case first != nil:
		e.refuse(first, failureOf(first, engine.ErrDeadlock, spell(cycle)))
	case later != nil:
		e.giveUp(later, failureOf(later, engine.ErrDeadlock, spell(cycle)))
	}
}

// refuse ends a request that has not begun. A delivered request is ended by its handler,
// which alone knows that it has not begun meanwhile. mu is held.
func (e *Engine) refuse(p *pending, fail *engine.Failure) {
	o := &engine.Outcome{Failure: fail}
	if p.component != nil && !p.component.gone {
		p.component.handler.Cancel(p.req, o, false)
		return
	}
	if _, err := e.conclude(p, o, 0); err != nil {
		e.set.Logger.Warn("local engine: a request that cannot run is left to wait", "invocation", p.req.ID.String(), "error", err)
	}
}

// giveUp parks a later step that cannot begin. mu is held.
func (e *Engine) giveUp(p *pending, fail *engine.Failure) {
	w := record.NewEncoder()
	defer w.Free()
	when := e.set.Now()
	w.Parked(p.req.ID, p.attempts, fail, when)
	at, err := e.append(w)
	if err != nil {
		e.set.Logger.Warn("local engine: a request that cannot run is left to wait", "invocation", p.req.ID.String(), "error", err)
		return
	}
	on, req := p.component, p.req
	e.mu.f.park(p, p.attempts, fail, when, at)
	e.applied(at)
	if on != nil && !on.gone {
		on.handler.Cancel(req, &engine.Outcome{Failure: fail}, true) // its Finish will be refused
	}
}

// cycle is a cycle of waiting requests through p, p first; nil if there is none. The search
// rests: that misses none, since those in a cycle stay as they are, but the way that it
// has gone may have ended behind it. mu is held.
func (e *Engine) cycle(p *pending) []*pending {
	for {
		c := e.search(p)
		if c == nil {
			return nil
		}
		if e.mu.awaitLate(); e.mu.f.closed(c) {
			return c
		}
	}
}

// search follows the invocations that p waits for, the nearest first, until it comes back
// to p.
func (e *Engine) search(p *pending) []*pending {
	type step struct {
		*pending
		from int // the step that waits for it
	}
	steps, seen := []step{{p, -1}}, map[*pending]bool{}
	delegates := e.mu.f.delegatesAbove(p)
	for i := 0; i < len(steps); i++ {
		for y := range e.waitsFor(steps[i].pending, delegates[steps[i].pending]) {
			if y == p {
				var cycle []*pending
				for ; i >= 0; i = steps[i].from {
					cycle = append(cycle, steps[i].pending)
				}
				slices.Reverse(cycle)
				return cycle
			}
			if !seen[y] {
				seen[y] = true
				steps = append(steps, step{y, i})
			}
		}
	}
	return nil
}

// waitsFor yields the requests that p waits for, with rests in between, and first its delegate unless that is
// nil. mu is held.
func (e *Engine) waitsFor(p, delegate *pending) iter.Seq[*pending] {
	return func(yield func(*pending) bool) {
		if delegate != nil && !yield(delegate) {
			return
		}
		for b := range p.blockers {
			if !yield(b) {
				return
			}
		}
		e.awaited(p)(yield)
	}
}

// spell names the cycle.
func spell(cycle []*pending) string {
	var b strings.Builder
	b.WriteString("the call would wait for itself: ")
	for _, p := range cycle {
		b.WriteString(p.req.Actor.String() + "." + p.req.Method + " (" + p.req.ID.String() + ") waits for ")
	}
	b.WriteString(cycle[0].req.Actor.String() + "." + cycle[0].req.Method)
	return b.String()
}

// awaited yields the callees of p and the detached calls that it waits for, with rests in
// between: one that exists throughout is yielded, though perhaps twice. mu is held.
func (e *Engine) awaited(p *pending) iter.Seq[*pending] {
	return func(yield func(*pending) bool) {
		for c := p.child; c != nil; {
			next := c.older
			if !yield(c) {
				return
			}
			if e.rest(); next != nil && next.parent != p {
				next = p.child // it went meanwhile, and with it the way on
			}
			c = next
		}
	}
}
