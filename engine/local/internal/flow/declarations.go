package flow

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// A program declares its repeating reminders at each start. During a deployment, an old replica that restarts would so bring back the
// schedule that the new release has just replaced. The reminder therefore remembers its former declarations (engine.Replacement).

// mostReplaced bounds engine.Replacement.Declared.
const mostReplaced = 4

// SetsBack reports whether a component, which may be nil, would bring back a declaration that a newer release has replaced before the
// component joined. That holds only while such a release is up and not barred, so a roll-back takes effect. A retiring release counts as older.
func (f *Flow) SetsBack(by *Member, set, old *engine.Reminder) bool {
	if by == nil || !old.Overrules(set, by.Number) || f.Releases.Find(by.Version) == nil || !f.Releases.supersedes(old.Replaced.By, by.Version) {
		return false
	}
	for _, s := range f.Sessions {
		if !f.Releases.supersedes(old.Replaced.By, s.Version) && !f.Releases.bars(s.Version) {
			return true
		}
	}
	return false
}

// Replacement returns engine.Reminder.Replaced for a reminder that takes the place of another. By is nil if a method sets the reminder.
func (f *Flow) Replacement(by *Member, set, old *engine.Reminder) *engine.Replacement {
	if set.Declared == old.Declared { // an operator has changed it
		return old.Replaced
	}
	if by == nil || by.Version == "" || set.Declared == 0 || old.Declared == 0 {
		return nil
	}
	var earlier []uint64
	if old.Replaced != nil {
		earlier = slices.DeleteFunc(slices.Clone(old.Replaced.Declared), func(digest uint64) bool { return digest == set.Declared })
	}
	return &engine.Replacement{By: by.Version, Session: f.LastSession, Declared: append(earlier[max(0, len(earlier)-mostReplaced+1):], old.Declared)}
}
