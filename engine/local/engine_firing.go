package local

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// fire records the firing of a reminder and when it is due again, at once. mu is held.
func (e *Engine) fire(w *record.Encoder, r *reminder, now time.Time) error {
	fires, due := r.next(now, r.Due.Before(e.opened))
	var req *engine.Request
	var fired time.Time
	if fires && (r.Misfire == engine.FireAll || !e.lastFiringWaits(r)) {
		req, fired = r.firing(now, e.origin), r.Due
		w.Request(req, engine.ID{}, false)
	}
	w.Advanced(r.Actor, r.Name, due, fired)
	_, err := e.recordOp(w, func(at engine.Position) {
		if req != nil {
			e.mu.f.request(req, 0, engine.ID{}, false, at)
		}
		e.mu.f.advance(r.Actor, r.Name, due, fired, at)
	})
	return err
}

// lastFiringWaits reports whether the last firing of r has not begun, or waits for a component.
// It then stands for the later ones too. mu is held.
func (e *Engine) lastFiringWaits(r *reminder) bool {
	p := e.mu.f.reqs[r.firingID(r.Last, e.origin)]
	return p != nil && p.status == inFlow && (p.isLone() || p.req.Step == 1 && !p.hasBegun())
}

// resolveReminders returns ef with its reminders as they are recorded: see
// engine.Reminder.Replacing. by is their sender, or nil. It calls between before each. mu is held.
func (e *Engine) resolveReminders(by *pending, ef *engine.Effects, between func()) (*engine.Effects, error) {
	if len(ef.Reminders) == 0 {
		return ef, nil
	}
	out, earlier := *ef, map[reminderKey]*engine.ReminderChange{}
	out.Reminders = nil
	for _, c := range ef.Reminders {
		between()
		key, changed, now := reminderKey{c.Actor, c.Name}, true, e.set.Now()
		switch old := e.mu.f.reminders.get(c.Actor, c.Name); {
		case c.Remove:
		case earlier[key] != nil:
			if !earlier[key].Remove {
				c.Reminder, changed = c.Replacing(&earlier[key].Reminder)
			}
		case old != nil:
			if c.Reminder, changed = c.Replacing(&old.Reminder); !changed || removesFirings(&c, old, by) {
				break
			}
			if err := e.fireOverdue(old, now); err != nil {
				return nil, err
			}
			c.Last = old.lastDue()
		}
		if c.Repeats() && !c.Due.After(c.Last) && !c.Due.After(now) { // it reaches back into the time of the old one
			c.Due = (&reminder{Reminder: c.Reminder}).after(now)
			c.Remove = c.Due.IsZero()
		}
		if changed {
			out.Reminders, earlier[key] = append(out.Reminders, c), &c
		}
	}
	return &out, nil
}

// fireOverdue records the firings of r that are due since before the engine was opened, or since
// its clock last looked. mu is held.
func (e *Engine) fireOverdue(r *reminder, now time.Time) (err error) {
	w := record.NewEncoder()
	defer w.Free()
	for ; err == nil && e.mu.f.reminders.get(r.Actor, r.Name) == r && !r.when().After(now); w.Reset() {
		err = e.fire(w, r, now)
	}
	return err
}

// PauseReminder implements engine.Operator.
func (o operator) PauseReminder(ctx context.Context, a engine.Actor, name string, on bool) error {
	release, err := o.e.holdReminders([]engine.ReminderChange{{Reminder: engine.Reminder{Actor: a, Name: name}}})
	defer release()
	if err != nil {
		return err
	}
	return o.act(ctx, func(f *flow) (engine.Position, error) {
		r := f.reminders.get(a, name)
		switch {
		case r == nil:
			return 0, engine.NoReminder(a, name)
		case r.Paused == on:
			return f.last, nil
		}
		c, now := &engine.ReminderChange{Reminder: r.Reminder}, o.e.set.Now()
		if c.Paused = on; !on && r.Repeats() && r.Due.Before(now) {
			c.Due = r.after(now)
		}
		w := record.NewEncoder()
		defer w.Free()
		w.Call = o.as(ctx).call
		w.Reminder(c)
		return o.e.recordOp(w, func(at engine.Position) { f.remind(c, at) })
	})
}

// removeFirings adds to the effects in w the ends of the firings that their changes of reminders
// remove. by is their sender, or nil. mu is held until the record is applied.
func (e *Engine) removeFirings(w *record.Encoder, by *pending, ef *effects) {
	f := e.mu.f
	if len(f.reminders.firings) == 0 || len(ef.Reminders) == 0 {
		return
	}
	part, done := &purgedPart{when: e.set.Now()}, map[reminderKey]bool{}
	for i := range ef.Reminders {
		c := &ef.Reminders[i]
		key := reminderKey{c.Actor, c.Name}
		if f.reminders.firings[key] == nil || done[key] || !removesFirings(c, f.reminders.get(c.Actor, c.Name), by) {
			continue
		}
		done[key] = true
		for _, p := range f.reminders.firings[key] {
			if p != by && f.cannotHaveBegun(p) && len(part.ends) < engine.ProgressLimit {
				part.requests = append(part.requests, p)
				part.ends = append(part.ends, canceled(p, "its reminder was removed or set again", part.when))
			}
		}
	}
	part.write(w)
	ef.removed, w.Effected, w.Asked = part, len(w.Buf), 0
}
