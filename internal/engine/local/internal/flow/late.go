package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Some work is too long for one hold of the mutex, and must still look like one step: the many
// tells (latetells.go) or reminders of a record, and a pass over a long line (lateline.go). It is
// done late, in parts, and at the latest when the goroutine that has put it off unlocks the mutex.
//
// The delay cannot be observed, because locking the mutex first does all late work. Only requests,
// outcomes and reads of state go ahead (guarded.lockAhead). An actor that they reach gets its
// share of the late work before anything else (Flow.Entry, Flow.deliver).

// lateWork is the work that was put off.
type lateWork struct {
	lateTells     *lateTells     // nil if all recorded requests have entered
	LateReminders *LateReminders // nil if all recorded reminders are set
	lateLines     []LateLine
	PutOffNow     bool // some of it was put off in this hold
}

// FewTells is the number of tells, and of reminders, that are applied in the hold of their record.
const FewTells = PerHold / 4

// IsLate reports whether there is late work.
func (w *lateWork) IsLate() bool {
	return w.lateTells != nil || w.LateReminders != nil || len(w.lateLines) > 0
}

// DoLate does the next piece of late work.
func (f *Flow) DoLate() {
	switch {
	case len(f.lateLines) > 0:
		f.visitLate(0)
	case f.lateTells != nil:
		f.enterNextLate()
	default:
		f.remindNextLate()
	}
}

// AwaitsLate reports whether a record with these effects and this outcome should wait for the late
// work, which it would else have to do in its own hold.
func (w *lateWork) AwaitsLate(ef *Effects, o *engine.Outcome) bool {
	return ef.isLarge() || slices.ContainsFunc(ef.Requests, w.reaches) || o != nil && o.Tail != nil && w.reaches(o.Tail) ||
		w.LateReminders != nil && slices.ContainsFunc(ef.Reminders, w.LateReminders.has)
}

// reaches reports whether the actor of r has late work.
func (w *lateWork) reaches(r *engine.Request) bool {
	return w.lateTells != nil && w.lateTells.byActor[r.Actor] != nil ||
		slices.ContainsFunc(w.lateLines, func(l LateLine) bool { return l.Actor() == r.Actor })
}

// LateReminders are the changes of reminders that are applied after the rest of their record.
type LateReminders struct {
	Changes []engine.ReminderChange
	Keys    map[ReminderKey]bool
	at      engine.Position
}

func (l *LateReminders) has(c engine.ReminderChange) bool {
	return l.Keys[ReminderKey{c.Actor, c.Name}]
}

func (f *Flow) remindNextLate() {
	l := f.LateReminders
	f.Seen++
	f.Remind(&l.Changes[0], l.at)
	l.Changes = l.Changes[1:]
	if len(l.Changes) == 0 {
		f.LateReminders = nil
	}
}

// HoldIsFull reports whether a hold has to end before it looks at more. Half of the limit is
// reserved for the work on the last entry.
func (f *Flow) HoldIsFull() bool { return f.Seen >= PerHold/2 || f.Copied >= CopiedPerHold/2 }

// The bounds of one hold of the engine's mutex.
const (
	PerHold       = 256      // is the most entries at which a hold looks
	CopiedPerHold = 64 << 10 // is the most bytes that a hold copies into records
	LeastPerHold  = 16       // is the number of entries after which a hold gives way to a waiting goroutine
)
