package flow

import (
	"slices"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/rules/cron"
)

// Reminders are the durable timers of all actors.
type Reminders struct {
	ByActor  map[engine.Actor]map[string]*Reminder
	firings  map[ReminderKey][]*Pending // those that are in the flow at their first step, the oldest first
	last     map[ReminderKey]*Pending   // the last firings that are in memory: see lastfirings.go
	watchers []*func(*Reminder)
	// watchedSince is the first record from which on all checkpoints have kept track of the last firings.
	watchedSince engine.Position
}

// Get returns a reminder, or nil.
func (rs *Reminders) Get(a engine.Actor, name string) *Reminder { return rs.ByActor[a][name] }

func (rs *Reminders) add(r *Reminder) {
	if rs.ByActor[r.Actor] == nil {
		rs.ByActor[r.Actor] = map[string]*Reminder{}
	}
	rs.ByActor[r.Actor][r.Name] = r
	for _, see := range rs.watchers {
		(*see)(r)
	}
}

// Watch calls see for each reminder that is set or comes into memory, until stop is called. All three need the engine's mutex.
func (rs *Reminders) Watch(see func(*Reminder)) (stop func()) {
	rs.watchers = append(rs.watchers, &see)
	return func() {
		rs.watchers = slices.DeleteFunc(rs.watchers, func(w *func(*Reminder)) bool { return w == &see })
	}
}

func (rs *Reminders) remove(r *Reminder) {
	delete(rs.ByActor[r.Actor], r.Name)
	if len(rs.ByActor[r.Actor]) == 0 {
		delete(rs.ByActor, r.Actor)
	}
}

// Reminder is a durable timer on record. Its generation is the position of the
// record that set it, so that firings of an older schedule have other ids.
type Reminder struct {
	engine.Reminder
	generation engine.Position
	repeats    bool // Due is a period behind the firing before
	heap       duePlaces
}

// endOfTime is the place of paused reminders in the heap.
var endOfTime = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)

// When returns the reminder's place in the heap.
func (r *Reminder) When() time.Time {
	if r.Paused {
		return endOfTime
	}
	return r.Due
}

// Remind applies the op reminder.
func (f *Flow) Remind(c *engine.ReminderChange, at engine.Position) {
	f.supersedeLastFiring(ReminderKey{c.Actor, c.Name})
	r := &Reminder{Reminder: c.Reminder, generation: at}
	if old := f.Reminders.Get(c.Actor, c.Name); old != nil {
		if r.continuesWithOtherLabels(old) { // its last firing may still wait, and must continue standing for the later ones
			r.generation, r.repeats = old.generation, old.repeats
		}
		f.forget(old)
	}
	if !c.Remove {
		f.schedule(r)
	}
}

func (r *Reminder) continuesWithOtherLabels(old *Reminder) bool {
	return r.Declared != 0 && r.Declared == old.Declared && r.Labels != old.Labels && r.Due.Equal(old.Due) && r.Every == old.Every
}

// schedule adds a reminder.
func (f *Flow) schedule(r *Reminder) {
	f.Reminders.add(r)
	f.Due.push(r.When(), nil, r)
	f.timerAdded()
	f.reminderChanged(r)
}

// forget drops a reminder.
func (f *Flow) forget(r *Reminder) {
	f.Reminders.remove(r)
	f.Due.remove(r.heap)
	f.reminderChanged(r)
}

// Advance applies the op advanced: the reminder's next firing; none for the
// zero time. One before the last, since the clock was set back, begins another generation:
// there may have been firings at those times already.
func (f *Flow) Advance(a engine.Actor, name string, due, fired time.Time, at engine.Position) {
	r := f.Reminders.Get(a, name)
	if r == nil {
		return
	}
	if due.IsZero() {
		if !fired.IsZero() {
			f.noteLastFiring(r)
		}
		f.forget(r)
		return
	}
	f.Due.remove(r.heap)
	if due.Before(r.Due) {
		r.generation = at
	}
	r.Due, r.repeats = due, true
	if !fired.IsZero() {
		r.Last = fired
	}
	f.Due.push(r.When(), nil, r)
	f.reminderChanged(r)
}

// Arrive applies the op due: a delayed tell enters the flow.
func (f *Flow) Arrive(p *Pending, at engine.Position) {
	plain := p.plain
	f.Rows.touch(p)
	p.plain = plain // only its place changes
	f.takeUp(p)
	f.Due.remove(p.heap)
	if p.Request.AwaitsTurn() {
		p.Request = SentAs(p.Request, p.Request.Undo.When)
		f.passTurn(p.Request.ID)
	}
	f.Places++
	p.Place = f.Places
	f.list.stand(p, at)
	f.enter(p)
}

// FiringID returns the id of a firing. It comes from the origin of the data, the actor, the
// reminder, the generation of its schedule and the due time, so that the firing is one however
// often it is recorded.
func (r *Reminder) FiringID(due time.Time, o engine.Origin) engine.ID {
	return o.Derive("reminder", r.Actor.Type, r.Actor.ID, r.Name, strconv.FormatUint(uint64(r.generation), 10), strconv.FormatInt(record.Nanos(due), 10))
}

// Firing returns the request of the next firing.
func (r *Reminder) Firing(now time.Time, o engine.Origin) *engine.Request {
	return new(r.FiringAt(r.FiringID(r.Due, o), r.Due, now))
}

// NextFiring reports whether a due reminder fires, and when it is due again. Down says that it was due
// while nothing ran.
func (r *Reminder) NextFiring(now time.Time, down bool) (fire bool, due time.Time) {
	if r.Misfire == engine.FireAll {
		return true, r.After(r.Due)
	}
	due = r.After(now)
	return r.Misfire != engine.FireNone || !down && due.Equal(r.After(r.Due)), due
}

// After returns the first time of the schedule after t, which is not before Due; the zero time
// means never. The times never drift.
func (r *Reminder) After(t time.Time) (due time.Time) {
	switch {
	case r.Cron != "":
		due, _ = cron.Next(r.Cron, r.Zone, t) // it was checked when it was set; without a next time it ends
	case r.Every > 0:
		due = r.Due.Add((t.Sub(r.Due)/r.Every + 1) * r.Every)
	}
	return due
}

// Soonest is when a reminder is due that is not silent for longer than its period. It may
// be before Due if the clock was set back since the last firing.
func (r *Reminder) Soonest(now time.Time) time.Time {
	if !r.repeats || r.Paused || r.Every <= 0 || r.Due.Sub(now) <= r.Every {
		return r.Due
	}
	return r.Due.Add(-(r.Due.Sub(now) - 1) / r.Every * r.Every)
}

// LastDue returns when the last firing was due, also for data that do not record it.
func (r *Reminder) LastDue() time.Time {
	if r.Last.IsZero() && r.repeats && r.Every > 0 {
		return r.Due.Add(-r.Every)
	}
	return r.Last
}

// WaitsTooLong reports whether a timer has to be brought forward, since the clock was set back: see followClock.
func (it DueItem) WaitsTooLong(now time.Time) bool {
	if it.Reminder != nil {
		return !it.Reminder.Soonest(now.Round(0)).Equal(it.Reminder.Due)
	}
	r := it.Tell.Request
	return r.Relative && (r.Created.After(now) || !it.When.Equal(r.NotBefore))
}

// DecodeTimer returns the reminder of a row of the backlog.
func DecodeTimer(row []byte) (DueItem, error) {
	r := &Reminder{}
	err := r.decodeRow(row)
	return DueItem{When: r.When(), Reminder: r}, err
}

// Actor returns the actor of the tell or reminder.
func (it DueItem) Actor() engine.Actor {
	if it.Reminder != nil {
		return it.Reminder.Actor
	}
	return it.Tell.Request.Actor
}

// Schedule describes the tell or reminder for operators.
func (it DueItem) Schedule() report.Schedule {
	r := it.Reminder
	if r == nil {
		return report.Schedule{Name: report.NameOf(it.Tell.Request), Due: it.When, Input: it.Tell.Request.Payload}
	}
	s := report.Schedule{Name: report.Name{Type: r.Actor.Type, Actor: r.Actor.ID, Method: r.Method}, Reminder: r.Name, Due: it.When, Input: r.Payload}
	s.Misfire, s.Last, s.Paused, s.Edited = r.Misfire.Name(), r.Last, r.Paused, r.Edited
	s.Cron, s.Zone, s.Overlap = r.Cron, r.Zone, r.Overlap.Name()
	if r.Within > 0 {
		s.Within = r.Within.String()
	}
	if r.Every > 0 {
		s.Every = r.Every.String()
	}
	return s
}
