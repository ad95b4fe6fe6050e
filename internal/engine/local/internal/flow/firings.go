package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A firing that has not begun is removed with its reminder: the record of the change has an outcome
// for it. So a time-out that came due during a method does not run after that method has removed it.

// noteFiring adds p to the firings if it is one.
func (rs *Reminders) noteFiring(p *Pending) {
	if name := p.Request.Reminder; name != "" {
		key := ReminderKey{p.Request.Actor, name}
		rs.firings[key] = append(rs.firings[key], p)
	}
}

// forgetFiring undoes noteFiring, when the first step ends or is parked.
func (rs *Reminders) forgetFiring(p *Pending) {
	if p.Request.Reminder == "" {
		return
	}
	key := ReminderKey{p.Request.Actor, p.Request.Reminder}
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

// RemovesFirings reports whether a change by an invocation, or by a client if that is nil, takes the
// firings of old with it: see engine.ReminderChange. Old is nil after its last firing.
func RemovesFirings(c *engine.ReminderChange, old *Reminder, by *Pending) bool {
	continues := c.Repeats() && old != nil && old.Repeats()
	return c.Remove || by != nil && by.Request.Actor == c.Actor && !continues
}

// cannotHaveBegun reports whether no code of p has run. The beginning of a first attempt is not
// recorded, so a request that is free to begin at its worker counts as begun.
func (f *Flow) cannotHaveBegun(p *Pending) bool {
	switch {
	case p.Ending == nil && p.waitsAsNewFiring():
		return true
	case p.Attempts > 0 || p.Ending != nil:
		return false
	case !p.Actor.Line.Holds(p) || p.IsLone():
		return true
	}
	return p.Hosted() && (f.Paused[p.Request.Actor] || f.Limits.Limiter.Awaited(p.Request.ID) != "") && !p.Runs()
}

// RemoveFirings adds to the effects in w the ends of the firings that their changes of reminders
// remove. by is their sender, or nil. The flow must not change until the record is applied.
func (f *Flow) RemoveFirings(w *record.Encoder, by *Pending, ef *Effects) {
	if len(f.Reminders.firings) == 0 || len(ef.Reminders) == 0 {
		return
	}
	part, done := &PurgedPart{When: f.Now()}, map[ReminderKey]bool{}
	for i := range ef.Reminders {
		c := &ef.Reminders[i]
		key := ReminderKey{c.Actor, c.Name}
		if f.Reminders.firings[key] == nil || done[key] || !RemovesFirings(c, f.Reminders.Get(c.Actor, c.Name), by) {
			continue
		}
		done[key] = true
		for _, p := range f.Reminders.firings[key] {
			if p != by && f.cannotHaveBegun(p) && len(part.ends) < engine.ProgressLimit {
				part.requests = append(part.requests, p)
				part.ends = append(part.ends, CanceledEnding(p, "its reminder was removed or set again", part.When))
			}
		}
	}
	part.Write(w)
	ef.removed, w.Effected, w.Asked = part, len(w.Buf), 0
}
