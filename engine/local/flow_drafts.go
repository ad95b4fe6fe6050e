package local

import "github.com/pawl-go/pawl/engine"

// outdateKey notes that a request with this id has entered.
func (f *flow) outdateKey(id engine.ID) {
	for _, d := range f.drafts {
		d.outdated = d.outdated || d.ids[id]
	}
}

// reminderChanged notes that r was set, advanced or removed.
func (f *flow) reminderChanged(r *reminder) {
	f.rows.reminder(r)
	for _, d := range f.drafts {
		d.outdated = d.outdated || d.reminders[reminderKey{r.Actor, r.Name}]
	}
}
