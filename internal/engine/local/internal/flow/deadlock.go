package flow

import (
	"iter"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/wording"
)

// A deadlock is a cycle of requests of which each waits for the next. Edges run
//
//   - from each caller in the flow to its callees in the flow, and from an
//     invocation to the detached calls that it waits for (Pending.Child);
//   - from a step in memory that cannot continue without a delegate to that delegate, if it is
//     the new request or waits for it;
//   - from each request to those that hold its actor and are not its ancestors.
//
// A request in the rest of a line is behind those that hold the actor, and all
// else behind it leads to them as well, so edges to it need not be followed.
//
// All edges mean "needs all of them", so that every cycle is a deadlock. A cycle closes
// only when a request is sent whose sender waits, or when one moves to another actor by a
// tail call: that is when it is searched for, from the new request back to itself.

// FindCycle follows the invocations that p waits for, the nearest first, until it comes back
// to p. It calls between after each step, and the flow may change then.
func (f *Flow) FindCycle(p *Pending, between func()) []*Pending {
	type step struct {
		*Pending
		from int // the step that waits for it
	}
	steps, seen := []step{{p, -1}}, map[*Pending]bool{}
	delegates := f.delegatesAbove(p)
	for i := 0; i < len(steps); i++ {
		for y := range steps[i].waitsFor(delegates[steps[i].Pending], between) {
			if y == p {
				var cycle []*Pending
				for ; i >= 0; i = steps[i].from {
					cycle = append(cycle, steps[i].Pending)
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

// waitsFor yields the requests that p waits for, and first its delegate unless that is
// nil.
func (p *Pending) waitsFor(delegate *Pending, between func()) iter.Seq[*Pending] {
	return func(yield func(*Pending) bool) {
		if delegate != nil && !yield(delegate) {
			return
		}
		for b := range p.blockers {
			if !yield(b) {
				return
			}
		}
		p.Awaited(between)(yield)
	}
}

// SpellCycle names the cycle.
func SpellCycle(cycle []*Pending) string {
	var b strings.Builder
	b.WriteString("the call would wait for itself: ")
	for _, p := range cycle {
		b.WriteString(p.Request.Actor.String() + "." + p.Request.Method + " (" + p.Request.ID.String() + ") waits for ")
	}
	b.WriteString(cycle[0].Request.Actor.String() + "." + cycle[0].Request.Method)
	b.WriteString(". An actor runs one method at a time, so none of these can finish. " +
		"Replace one of the calls with a one-way message (tell), for which the sender does not wait")
	return wording.Plain(b.String())
}

// Awaited yields the callees of p and the detached calls that it waits for. It calls between after each,
// and the flow may change then: a callee that exists throughout is yielded, though perhaps twice.
func (p *Pending) Awaited(between func()) iter.Seq[*Pending] {
	return func(yield func(*Pending) bool) {
		for c := p.Child; c != nil; {
			next := c.Older
			if !yield(c) {
				return
			}
			between()
			if next != nil && next.Parent != p {
				next = p.Child // it went meanwhile, and with it the way on
			}
			c = next
		}
	}
}

// IsCycle reports whether each of a cycle waits for the next, and the last for the first.
func (f *Flow) IsCycle(cycle []*Pending) bool {
	for i, x := range cycle {
		y := cycle[(i+1)%len(cycle)]
		if y.Parent != x && f.delegator(y) != x && !slices.Contains(slices.Collect(x.blockers), y) {
			return false
		}
	}
	return true
}
