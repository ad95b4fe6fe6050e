package local

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// adopt links p to the invocation that waits for it.
func (f *flow) adopt(p *pending) {
	id := p.req.Waiter
	if p.req.Caller != nil {
		id = p.req.Caller.ID
	}
	if id.IsZero() {
		return
	}
	c := f.reqs[id]
	if c == nil || c.status != inFlow {
		return
	}
	c.called = true
	p.parent, p.older = c, c.child
	if c.child != nil {
		c.child.next = p
	} else {
		c.timing.calling = p.since()
	}
	c.child = p
}

// disown unlinks p from the invocation that waits for it.
func (p *pending) disown() {
	c := p.parent
	if c == nil {
		return
	}
	if p.next != nil {
		p.next.older = p.older
	} else {
		c.child = p.older
	}
	if p.older != nil {
		p.older.next = p.next
	}
	p.parent, p.next, p.older = nil, nil, nil
}

// release unlinks the children of p. Detached only: those that p waited for outside of any
// nesting. Their rows change: they have to name the caller, once that is not in the flow
// any more.
func (f *flow) release(p *pending, detachedOnly bool) {
	for c := p.child; c != nil; {
		older := c.older
		if !detachedOnly || !c.nested() {
			f.rows.touch(c)
			c.disown()
		}
		c = older
	}
}

// children yields the callees of p that are in the flow, the newest first.
func (p *pending) children(yield func(*pending) bool) {
	for c := p.child; c != nil; c = c.older {
		if c.nested() && !yield(c) {
			return
		}
	}
}

// callee is one of the callees of p that are in the flow; nil if there is none.
func (p *pending) callee() *pending {
	for c := range p.children {
		return c
	}
	return nil
}

// answer sends r to the components that wait for p: its caller's component, and those
// outside.
func (f *flow) answer(p, parent *pending, r engine.Response) {
	if p.req.Delegation != nil && f.importing == nil { // a copy has its result already
		f.deliverResult(p.req, r.Outcome)
	}
	var told *member
	if parent != nil && p.nested() {
		if told = parent.component; told != nil {
			told.respond(r)
		}
	}
	if p.waiter == nil {
		return
	}
	if p.waiter != told {
		p.waiter.respond(r)
	}
	for _, m := range p.waiters {
		if m != told {
			m.respond(r)
		}
	}
	p.waiter, p.waiters = nil, nil
}

// wait notes that m waits for p outside of the flow.
func (p *pending) wait(m *member) {
	if p.waiter == nil || p.waiter.gone {
		p.waiter = m
	}
	if p.waiter == m {
		return
	}
	if !slices.Contains(p.waiters, m) {
		p.waiters = append(p.waiters, m)
	}
}

// unwait undoes wait.
func (p *pending) unwait(m *member) {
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
func (p *pending) blockers(yield func(*pending) bool) {
	if p.status != inFlow || p.actor.line.Holds(p) {
		return
	}
	for h := range p.actor.line.Held {
		if h.status == inFlow && !p.req.NestedIn(h.req.ID) && !yield(h) {
			return
		}
	}
}

// closed reports whether each of a cycle waits for the next, and the last for the first.
func (f *flow) closed(cycle []*pending) bool {
	for i, x := range cycle {
		y := cycle[(i+1)%len(cycle)]
		if y.parent != x && f.delegator(y) != x && !slices.Contains(slices.Collect(x.blockers), y) {
			return false
		}
	}
	return true
}
