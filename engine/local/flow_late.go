package local

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// Some work is too long for one hold of the mutex, and must still look like one step: the many
// tells (flow_latetells.go) or reminders of a record, and a pass over a long line (flow_lateline.go). It is
// done late, in parts, and at the latest when the goroutine that has put it off unlocks the mutex.
//
// The delay cannot be observed, because locking the mutex first does all late work. Only requests,
// outcomes and reads of state go ahead (guarded.lockAhead). An actor that they reach gets its
// share of the late work before anything else (flow.entry, flow.deliver).

// lateWork is the work that was put off.
type lateWork struct {
	lateTells     *lateTells     // nil if all recorded requests have entered
	lateReminders *lateReminders // nil if all recorded reminders are set
	lateLines     []lateLine
	putOffNow     bool // some of it was put off in this hold
}

// fewTells is the number of tells, and of reminders, that are applied in the hold of their record.
const fewTells = perHold / 4

// isLate reports whether there is late work.
func (w *lateWork) isLate() bool {
	return w.lateTells != nil || w.lateReminders != nil || len(w.lateLines) > 0
}

// doLate does the next piece of late work.
func (f *flow) doLate() {
	switch {
	case len(f.lateLines) > 0:
		f.visitLate(0)
	case f.lateTells != nil:
		f.enterNextLate()
	default:
		f.remindNextLate()
	}
}

// awaitsLate reports whether a record with these effects and this outcome should wait for the late
// work, which it would else have to do in its own hold.
func (w *lateWork) awaitsLate(ef *effects, o *engine.Outcome) bool {
	return ef.isLarge() || slices.ContainsFunc(ef.Requests, w.reaches) || o != nil && o.Tail != nil && w.reaches(o.Tail) ||
		w.lateReminders != nil && slices.ContainsFunc(ef.Reminders, w.lateReminders.has)
}

// reaches reports whether the actor of r has late work.
func (w *lateWork) reaches(r *engine.Request) bool {
	return w.lateTells != nil && w.lateTells.byActor[r.Actor] != nil ||
		slices.ContainsFunc(w.lateLines, func(l lateLine) bool { return l.Actor() == r.Actor })
}

// lateReminders are the changes of reminders that are applied after the rest of their record.
type lateReminders struct {
	changes []engine.ReminderChange
	keys    map[reminderKey]bool
	at      engine.Position
}

func (l *lateReminders) has(c engine.ReminderChange) bool {
	return l.keys[reminderKey{c.Actor, c.Name}]
}

func (f *flow) remindNextLate() {
	l := f.lateReminders
	f.seen++
	f.remind(&l.changes[0], l.at)
	if l.changes = l.changes[1:]; len(l.changes) == 0 {
		f.lateReminders = nil
	}
}

// full reports whether a hold has to end before it looks at more. Half of the limit is
// reserved for the work on the last entry.
func (f *flow) full() bool { return f.seen >= perHold/2 || f.copied >= copiedPerHold/2 }
