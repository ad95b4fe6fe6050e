package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// outdateKey notes that a request with this id has entered.
func (f *Flow) outdateKey(id engine.ID) {
	for _, d := range f.Drafts {
		d.Outdated = d.Outdated || d.ids[id]
	}
}

// reminderChanged notes that r was set, advanced or removed.
func (f *Flow) reminderChanged(r *Reminder) {
	f.Rows.reminder(r)
	for _, d := range f.Drafts {
		d.Outdated = d.Outdated || d.Reminders[ReminderKey{r.Actor, r.Name}]
	}
}

// Draft lets a large record with keys or reminders be checked in short holds and encoded without
// the mutex. It notes whether another record has used one of those keys or reminders meanwhile.
type Draft struct {
	ids       map[engine.ID]bool
	Reminders map[ReminderKey]bool
	Outdated  bool
}

// NewDraft returns nil for effects that are small, or have other requests than plain tells.
func NewDraft(ef *Effects) *Draft {
	if !ef.isLarge() || ef.Progress != nil || slices.ContainsFunc(ef.Requests, linked) {
		return nil
	}
	d := &Draft{ids: map[engine.ID]bool{}, Reminders: map[ReminderKey]bool{}}
	for _, r := range ef.Requests {
		if r.ID.Derived() {
			d.ids[r.ID] = true
		}
	}
	for i := range ef.Reminders {
		d.Reminders[ReminderKey{ef.Reminders[i].Actor, ef.Reminders[i].Name}] = true
	}
	return d
}
