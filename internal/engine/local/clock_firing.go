package local

import (
	"context"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// fire records the firing of a reminder and when it is due again, at once. mu is held.
func (e *Engine) fire(w *record.Encoder, r *flow.Reminder, now time.Time) error {
	fires, due := r.NextFiring(now, r.Due.Before(e.opened))
	var req *engine.Request
	var fired time.Time
	if fires && (r.Misfire == engine.FireAll || !e.lastFiringWaits(r)) {
		req, fired = r.Firing(now, e.origin), r.Due
		e.mu.flow.JoinOpenRun(req)
		w.Request(req, engine.ID{}, false)
	}
	w.Advanced(r.Actor, r.Name, due, fired)
	_, err := e.recordOp(w, func(at engine.Position) {
		if req != nil {
			e.mu.flow.ApplyRequest(req, 0, engine.ID{}, false, at)
		}
		e.mu.flow.Advance(r.Actor, r.Name, due, fired, at)
	})
	return err
}

// lastFiringWaits reports whether the last firing of r has not begun, or waits for a worker.
// It then stands for the later ones too. mu is held.
func (e *Engine) lastFiringWaits(r *flow.Reminder) bool {
	p := e.mu.flow.Requests[r.FiringID(r.Last, e.origin)]
	return p != nil && p.Status == flow.InFlow && (p.IsLone() || p.Request.Step == 1 && !p.HasBegun())
}

// resolveReminders returns ef with its reminders as they are recorded: see
// engine.Reminder.Replacing. Their sender is the invocation by or the client, and the other is nil. It calls between before each. mu is held.
func (e *Engine) resolveReminders(by *flow.Pending, client *flow.Member, ef *engine.Effects, between func()) (*engine.Effects, error) {
	if len(ef.Reminders) == 0 {
		return ef, nil
	}
	out, earlier := *ef, map[flow.ReminderKey]*engine.ReminderChange{}
	out.Reminders = nil
	for _, c := range ef.Reminders {
		between()
		key, changed, now := flow.ReminderKey{Actor: c.Actor, Name: c.Name}, true, e.set.Now()
		switch old := e.mu.flow.Reminders.Get(c.Actor, c.Name); {
		case c.Remove:
		case earlier[key] != nil:
			if !earlier[key].Remove {
				c.Reminder, changed = c.Replacing(&earlier[key].Reminder)
			}
		case e.mu.flow.IgnoresReminder(client, &c, old):
			continue
		case old != nil && c.Declared != 0 && c.Declared == old.Declared:
			c.Reminder, changed = e.mu.flow.Redeclared(client, &c, &old.Reminder)
		case old != nil:
			c.Reminder, changed = c.Replacing(&old.Reminder)
			c.Replaced = e.mu.flow.Replacement(client, &c, &old.Reminder)
			if flow.RemovesFirings(&c, old, by) {
				break
			}
			if err := e.fireOverdue(old, now); err != nil {
				return nil, err
			}
			if c.Last = old.LastDue(); !c.Last.IsZero() && !c.HasTimesOf(&old.Reminder) {
				c.Retimed = slices.MinFunc([]time.Time{old.Due, now}, time.Time.Compare) // a paused reminder is due in the past
			}
		}
		if !c.Remove && c.Repeats() && !c.Due.After(c.Last) && !c.Due.After(now) { // it reaches back into the time of the old one
			c.Due = (&flow.Reminder{Reminder: c.Reminder}).After(now)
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
func (e *Engine) fireOverdue(r *flow.Reminder, now time.Time) (err error) {
	w := record.NewEncoder()
	defer w.Free()
	for ; err == nil && e.mu.flow.Reminders.Get(r.Actor, r.Name) == r && !r.When().After(now); w.Reset() {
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
	return o.act(ctx, func(f *flow.Flow) (engine.Position, error) {
		r := f.Reminders.Get(a, name)
		switch {
		case r == nil:
			return 0, engine.NoReminder(a, name)
		case r.Paused == on:
			return f.Last, nil
		}
		c, now := &engine.ReminderChange{Reminder: r.Reminder}, o.e.set.Now()
		c.Paused = on
		if !on && r.Repeats() && r.Due.Before(now) {
			c.Due = r.After(now)
		}
		w := record.NewEncoder()
		defer w.Free()
		w.Call = o.as(ctx).call
		w.Reminder(c)
		return o.e.recordOp(w, func(at engine.Position) { f.Remind(c, at) })
	})
}
