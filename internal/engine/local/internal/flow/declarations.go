package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A program declares its repeating reminders at each start. During a deployment, an old replica that restarts would so bring back the
// schedule that the new release has just replaced. The reminder therefore remembers its former declarations (engine.Replacement).
//
// After a roll-back the old replicas may not restart at all. So they repeat their declarations, and the engine takes those of the release
// that leads. A change that no start has made is data, and no repeated declaration replaces it. See decision 207.

// mostReplaced bounds engine.Replacement.Declared.
const mostReplaced = 4

// IgnoresReminder reports whether a change of a reminder has no effect. By is nil if a method sets the reminder, and old if there is none.
func (f *Flow) IgnoresReminder(by *Member, c *engine.ReminderChange, old *Reminder) bool {
	switch {
	case by == nil || old == nil:
		return c.Again
	case c.Declared == old.Declared:
		return false
	case c.AtStart && old.MayReturnTo(&c.Reminder) && f.Releases.compete(by.Version, old.Replaced.By):
		return !f.leads(by.Version)
	}
	return c.Again || f.setsBack(by, &c.Reminder, &old.Reminder)
}

func (rs Releases) compete(version, other string) bool {
	x, y := rs.Find(version), rs.Find(other)
	return x != nil && y != nil && x.CompetesWith(*y)
}

// leads reports whether the declarations of a release hold: it is not barred, does not retire in favour of another release, and no release that supersedes it is up.
func (f *Flow) leads(version string) bool {
	rs := f.Releases
	own := rs.Find(version)
	return own == nil || !own.Barred && !slices.ContainsFunc(rs, func(r Release) bool {
		isPreferred := own.Standing == Retiring && r.Standing != Retiring // also while it restarts
		return !r.Barred && r.CompetesWith(*own) && (isPreferred || rs.supersedes(r.Version, version) && f.isUp(r.Version))
	})
}

func (f *Flow) isUp(version string) bool {
	for _, s := range f.Sessions {
		if s.Version == version {
			return true
		}
	}
	return false
}

// Redeclared returns the reminder that is in force when its declaration is set again, and whether that is a change. By is nil for a method.
func (f *Flow) Redeclared(by *Member, set *engine.ReminderChange, old *engine.Reminder) (r engine.Reminder, changed bool) {
	r = *old
	declared := set.Reminder
	if declared.RelabeledBy = ""; by != nil && set.AtStart {
		declared.RelabeledBy = by.Version
	}
	if f.takesLabels(declared.RelabeledBy, old.RelabeledBy, set.Again) {
		r, changed = declared.Replacing(old)
	}
	if f.takesOver(&declared, old) {
		r.Release, changed = set.Release, true
	}
	return r, changed
}

// takesLabels reports whether the labels of one release may replace those of another. An empty version stands for data.
func (f *Flow) takesLabels(version, former string, isRepeated bool) bool {
	if version != "" && former != "" && version != former && f.Releases.compete(version, former) {
		return f.leads(version)
	}
	return !isRepeated
}

// takesOver reports whether a release sets the same reminder as a release that is rolled back, which the input so no longer needs.
func (f *Flow) takesOver(set, old *engine.Reminder) bool {
	return old.DiffersOnlyInRelease(set) && f.Releases.IsRolledBack(old.Release) && f.leads(set.Release)
}

// setsBack reports whether a worker would bring back a declaration that a newer release has replaced before the
// worker joined. That holds only while such a release is up and not barred, so a roll-back takes effect. A retiring release counts as older.
func (f *Flow) setsBack(by *Member, set, old *engine.Reminder) bool {
	if !old.Overrules(set, by.Number) || f.Releases.Find(by.Version) == nil || !f.Releases.supersedes(old.Replaced.By, by.Version) {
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
func (f *Flow) Replacement(by *Member, set *engine.ReminderChange, old *engine.Reminder) *engine.Replacement {
	if set.Declared == old.Declared { // an operator has changed it, and that change is data
		if old.Replaced == nil {
			return nil
		}
		kept := *old.Replaced
		kept.Restorable = 0
		return &kept
	}
	if by == nil || by.Version == "" || set.Declared == 0 || old.Declared == 0 {
		return nil
	}
	var earlier []uint64
	if old.Replaced != nil {
		earlier = slices.DeleteFunc(slices.Clone(old.Replaced.Declared), func(digest uint64) bool { return digest == set.Declared })
	}
	x := &engine.Replacement{By: by.Version, Session: f.LastSession, Declared: append(earlier[max(0, len(earlier)-mostReplaced+1):], old.Declared)}
	x.Restorable = min(f.restorable(by, set, old), len(x.Declared))
	return x
}

// restorable returns engine.Replacement.Restorable. The code of a release has one declaration, so its second change in a row is data.
func (f *Flow) restorable(by *Member, set *engine.ReminderChange, old *engine.Reminder) int {
	switch {
	case !set.AtStart || !f.leads(by.Version):
		return 0
	case old.Replaced == nil:
		return 1
	case old.Replaced.By == by.Version:
		return 0
	case old.MayReturnTo(&set.Reminder):
		return old.Replaced.Restorable
	}
	return old.Replaced.Restorable + 1
}
