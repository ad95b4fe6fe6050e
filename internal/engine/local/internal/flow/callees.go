package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// adopt links p to the invocation that waits for it.
func (f *Flow) adopt(p *Pending) {
	id := p.Request.Waiter
	if p.Request.Caller != nil {
		id = p.Request.Caller.ID
	}
	if id.IsZero() {
		return
	}
	c := f.Requests[id]
	if c == nil || c.Status != InFlow {
		return
	}
	c.called = true
	p.Parent, p.Older = c, c.Child
	if c.Child != nil {
		c.Child.next = p
	} else {
		c.Timing.calling = p.Since()
	}
	c.Child = p
}

// Disown unlinks p from the invocation that waits for it.
func (p *Pending) Disown() {
	c := p.Parent
	if c == nil {
		return
	}
	if p.next != nil {
		p.next.Older = p.Older
	} else {
		c.Child = p.Older
	}
	if p.Older != nil {
		p.Older.next = p.next
	}
	p.Parent, p.next, p.Older = nil, nil, nil
}

// release unlinks the children of p. Detached only: those that p waited for outside of any
// nesting. Their rows change: they have to name the caller, once that is not in the flow
// any more.
func (f *Flow) release(p *Pending, detachedOnly bool) {
	for c := p.Child; c != nil; {
		older := c.Older
		if !detachedOnly || !c.Nested() {
			f.Rows.touch(c)
			c.Disown()
		}
		c = older
	}
}

// Children yields the callees of p that are in the flow, the newest first.
func (p *Pending) Children(yield func(*Pending) bool) {
	for c := p.Child; c != nil; c = c.Older {
		if c.Nested() && !yield(c) {
			return
		}
	}
}

// Callee is one of the callees of p that are in the flow; nil if there is none.
func (p *Pending) Callee() *Pending {
	for c := range p.Children {
		return c
	}
	return nil
}

// answer sends r to the workers that wait for p: its caller's worker, and those
// outside.
func (f *Flow) answer(p, parent *Pending, r engine.Response) {
	if p.Request.Delegation != nil && f.Importing == nil { // a copy has its result already
		f.deliverResult(p, r.Outcome)
	}
	r.StartToken = p.Request.StartToken
	var told *Member
	if parent != nil && p.Nested() {
		told = parent.Worker
		if parent.DescribeCall(&r); told != nil {
			told.Respond(r)
		}
	}
	if p.waiter == nil {
		return
	}
	if p.waiter != told {
		p.waiter.Respond(r)
	}
	for _, m := range p.waiters {
		if m != told {
			m.Respond(r)
		}
	}
	p.waiter, p.waiters = nil, nil
}

// wait notes that m waits for p outside of the flow.
func (p *Pending) wait(m *Member) {
	if p.waiter == nil || p.waiter.Gone {
		p.waiter = m
	}
	if p.waiter == m {
		return
	}
	if !slices.Contains(p.waiters, m) {
		p.waiters = append(p.waiters, m)
	}
}

// Unwait undoes wait.
func (p *Pending) Unwait(m *Member) {
	for i, w := range p.waiters {
		if w == m {
			p.waiters = append(p.waiters[:i], p.waiters[i+1:]...)
			return
		}
	}
	if p.waiter == m {
		p.waiter = nil
		if n := len(p.waiters); n > 0 {
			p.waiter, p.waiters = p.waiters[n-1], p.waiters[:n-1]
		}
	}
}

// blockers yields those that hold p's actor and are not its ancestors.
func (p *Pending) blockers(yield func(*Pending) bool) {
	if p.Status != InFlow || p.Actor.Line.Holds(p) {
		return
	}
	for h := range p.Actor.Line.Held {
		if h.Status == InFlow && !p.Request.NestedIn(h.Request.ID) && !yield(h) {
			return
		}
	}
}
