package local

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// A firing that has not begun is removed with its reminder: the record of the change has an outcome
// for it. So a time-out that came due during a method does not run after that method has removed it.

// noteFiring adds p to the firings if it is one.
func (rs *reminders) noteFiring(p *pending) {
	if name := p.req.Reminder; name != "" {
		key := reminderKey{p.req.Actor, name}
		rs.firings[key] = append(rs.firings[key], p)
	}
}

// forgetFiring undoes noteFiring, when the first step ends or is parked.
func (rs *reminders) forgetFiring(p *pending) {
	if p.req.Reminder == "" {
		return
	}
	key := reminderKey{p.req.Actor, p.req.Reminder}
	switch list, i := rs.firings[key], slices.Index(rs.firings[key], p); {
	case i < 0:
	case len(list) == 1:
		delete(rs.firings, key)
	case i == 0:
		list[0], rs.firings[key] = nil, list[1:]
	default:
		rs.firings[key] = slices.Delete(list, i, i+1)
	}
}

// removesFirings reports whether a change by an invocation, or by a client if that is nil, takes the
// firings of old with it: see engine.ReminderChange. Old is nil after its last firing.
func removesFirings(c *engine.ReminderChange, old *reminder, by *pending) bool {
	continues := c.Repeats() && old != nil && old.Repeats()
	return c.Remove || by != nil && by.req.Actor == c.Actor && !continues
}

// cannotHaveBegun reports whether no code of p has run. The beginning of a first attempt is not
// recorded, so a request that is free to begin at its component counts as begun.
func (f *flow) cannotHaveBegun(p *pending) bool {
	switch {
	case p.attempts > 0 || p.ending != nil:
		return false
	case !p.actor.line.Holds(p) || p.isLone():
		return true
	}
	return p.hosted() && (f.paused[p.req.Actor] || f.limits.limiter.awaited(p.req.ID) != "") && !p.runs()
}
