package local

import (
	"cmp"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
)

// mostDelegators bounds the invocations that one census reads from the ledger.
const mostDelegators = 1000

// addDelegators links each invocation that waits for delegates to the delegate in the worst state, if one is held up.
// Most such invocations are stored, so the walk has not seen them. The watch is locked.
func (e *Engine) addDelegators(c *report.Census) {
	for from, left := 0, mostDelegators; from < len(c.Calls); {
		held := c.HeldDelegates(from)
		from = len(c.Calls) // those that are added now may be delegates themselves
		for _, i := range held[:min(len(held), left)] {
			e.addDelegator(c, i)
			left--
		}
	}
}

func (e *Engine) addDelegator(c *report.Census, delegate int32) {
	g := c.Calls[delegate].Request.Delegation
	e.mu.Lock()
	defer e.mu.Unlock()
	p, _ := e.find(g.For) // else the picture does without it
	if p == nil || p.join() == nil || p.req.After.Question != g.Join {
		return
	}
	x := report.Call{Request: p.req, Status: engine.StatusWaiting, Since: cmp.Or(p.since(), p.req.Created.UnixNano()), On: delegate, Several: p.join().Total > 1}
	if (&counter{Census: c}).has(p) {
		c.Calls[p.counted] = x
	} else {
		x.Stored = true
		c.Calls = append(c.Calls, x)
	}
}
