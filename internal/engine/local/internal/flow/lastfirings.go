package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A method that a reminder fires often sets that reminder again. If a bug ends the method, no further firing comes. So each
// other release gets such a firing once, as it gets a parked run (runreleases.go). The dispatcher marks the failures for which that is safe,
// and none of a type that is engine.Type.Opaque.
//
// A reminder may fire late, so later requests are no obstacle. But the firing must still be wanted: it has to be the *last firing* of a
// reminder that does not repeat, and that has not been set or removed since.

// The fields of a row for Pending.isLastFiring, and of the marker for Reminders.watchedSince.
const (
	fieldLastFiring   = 87
	fieldWatchedSince = 51
)

func (p *Pending) reminderKey() ReminderKey { return ReminderKey{p.Request.Actor, p.Request.Reminder} }

// noteLastFiring is called when r ends with the firing that has just entered the flow.
func (f *Flow) noteLastFiring(r *Reminder) {
	key := ReminderKey{r.Actor, r.Name}
	if firings := f.Reminders.firings[key]; firings != nil && !r.Repeats() && r.Method != engine.WorkflowMethod {
		p := firings[len(firings)-1]
		f.Rows.touch(p)
		p.isLastFiring, f.Reminders.last[key] = true, p
	}
}

// supersedeLastFiring is called for each change of a reminder.
func (f *Flow) supersedeLastFiring(key ReminderKey) {
	if p := f.Reminders.last[key]; p != nil {
		f.Rows.touch(p)
		f.Reminders.forgetLast(p)
	}
}

// forgetLast is called before the first step of p leaves memory.
func (rs *Reminders) forgetLast(p *Pending) {
	if p.isLastFiring {
		p.isLastFiring = false
		delete(rs.last, p.reminderKey())
	}
}

// adoptLast indexes p, whose row has been read. A checkpoint of release 0.9 may have passed over changes of the reminder, and have left the row as it was.
func (rs *Reminders) adoptLast(p *Pending) {
	if p.isLastFiring = p.isLastFiring && p.Asked >= rs.watchedSince; p.isLastFiring {
		rs.last[p.reminderKey()] = p
	}
}

// BugOfFiring returns the op which notes that the release of its worker has failed the last firing p with a bug. It returns nil for
// another request or another failure.
func (f *Flow) BugOfFiring(p *Pending, why *engine.Failure) *record.ProgressOp {
	if !p.isLastFiring || p.Worker == nil || !engine.FlagFixable.IsOn(why) {
		return nil
	}
	return TriedRelease{Version: releaseOf(p.Worker), Differs: true}.op(p.Request.ID)
}

// firesMethod reports whether p is the first step of a firing, and starts no run.
func (p *Pending) firesMethod() bool {
	return p.Request.Reminder != "" && p.Request.Method != engine.WorkflowMethod
}

// isTriedFiring reports whether p is a firing that a release has failed with a bug.
func (p *Pending) isTriedFiring() bool { return p.firesMethod() && p.TriedReleases() != nil }

// AwaitsFix reports whether p is a last firing that waits for another release.
func (p *Pending) AwaitsFix() bool {
	return p.isLastFiring && p.isTriedFiring() && p.awaitsOperator() && !p.HoldsActor() && engine.FlagFixable.IsOn(p.End.Outcome.Failure)
}

// hasRecordedSteps reports whether the next attempt of p would continue from the results of an earlier one.
func (p *Pending) hasRecordedSteps() bool { return len(p.Keeps) > 0 || len(p.Undos()) > 0 }

// waitsAsNewFiring reports whether p is a resumed firing behind another request, and so no different from a firing that has not begun.
func (p *Pending) waitsAsNewFiring() bool {
	return p.isTriedFiring() && !p.hasRecordedSteps() && !p.Begun && !p.Actor.Line.Holds(p)
}

// untriedHosts returns those of the hosts that have not failed the firing p. It leaves out releases that are older than a host that has,
// since they may not understand the state of the actor.
func untriedHosts(hosts []Hosting, p *Pending) []Hosting {
	failed := newestBuild(hosts, func(o Hosting) bool { return p.hasDiffered(o.Member) })
	return only(hosts, func(o Hosting) bool {
		return o.has(p.Request.Method) && !p.hasDiffered(o.Member) && !o.Member.Build.Before(failed)
	})
}

// hostsToResumeOn returns the hosts that may try p next, if p awaits a fix and a resume is safe.
func (f *Flow) hostsToResumeOn(p *Pending) []Hosting {
	if !p.AwaitsFix() || p.hasRecordedSteps() && f.passed(p) != "" { // later requests may have outdated those results
		return nil
	}
	return untriedHosts(f.hostsFor(p), p)
}

// AwaitsIdleActor reports whether a host could try the firing p, but the actor is busy on another host, and so cannot move.
func (f *Flow) AwaitsIdleActor(p *Pending) bool {
	hosts := f.hostsToResumeOn(p)
	if len(hosts) == 0 {
		return false
	}
	a := f.Actors.Get(p.Request.Actor)
	isBusy := a != nil && a.Worker != nil && !a.Worker.Gone && a.Line.Len() > 0
	return isBusy && !slices.ContainsFunc(hosts, func(o Hosting) bool { return o.Member == a.Worker })
}

// ReviewFirings has the firings and the held methods that await a fix looked at again, since the hosts that may get them have changed.
func (f *Flow) ReviewFirings() {
	if len(f.Reminders.last) > 0 && f.Count[Failed] > 0 || f.Count[Parked] > 0 {
		f.Placement.HostsChanged = true
		f.Alarm()
	}
}
