package engine

import (
	"cmp"
	"fmt"
	"slices"
)

// A run may need a *place* before it begins: under the limit on the open runs of its workflow (Type.OpenRuns), or as the firing of a
// schedule. The run has its place until the run and its undos have ended. See decisions 210 and 255.

// CheckForRuns returns ErrBadMethod unless the limit can bound open runs.
func (l *Limit) CheckForRuns() error {
	if l.Rate != 0 || l.RateEach != 0 {
		return &Error{Code: ErrBadMethod, Err: fmt.Errorf("the limit %.128q on open runs cannot have a rate: put the rate on an action", l.Name)}
	}
	return l.Check()
}

// Overlap says what becomes of the firing of a schedule while the run of an earlier firing is open. The numbers are stored.
type Overlap uint8

// The values of Overlap. A reminder and its firings share OverlapSkip and OverlapWait: see Reminder.OverlapOfFirings.
const (
	OverlapUnset   Overlap = iota // of a reminder, the default; a request needs no place of a schedule
	OverlapSkip                   // the run ends as canceled, before its code begins
	OverlapWait                   // the run waits, or is skipped if another firing waits already
	OverlapQueue                  // only of a request: the run waits in any case
	OverlapAllow                  // only of a reminder: the run begins
	OverlapInOrder                // only of a request: the run waits while an earlier run is at work
)

var overlapNames = []string{OverlapUnset: "in_order", OverlapSkip: "skip", OverlapWait: "wait", OverlapAllow: "allow"}

// Name returns "skip", "wait" or "allow" for the option of a reminder, and "" for the default.
func (o Overlap) Name() string {
	if o == OverlapUnset || o > OverlapAllow {
		return ""
	}
	return overlapNames[o]
}

// FullName is [Overlap.Name], but names the default too.
func (o Overlap) FullName() string { return cmp.Or(o.Name(), overlapNames[OverlapUnset]) }

// ParseOverlap is the reverse of [Overlap.Name] and [Overlap.FullName].
func ParseOverlap(name string) (Overlap, error) {
	i := slices.Index(overlapNames, cmp.Or(name, OverlapUnset.FullName()))
	if i < 0 {
		return 0, fmt.Errorf("overlap %q is not one of in_order, allow, skip, wait", name)
	}
	return Overlap(i), nil
}

// MaySkip reports whether a schedule with this option can skip a firing.
func (o Overlap) MaySkip() bool { return o == OverlapSkip || o == OverlapWait }

// OverlapOfFirings returns Request.Overlap for the firings of the reminder. With OverlapWait they pile up only under FireAll.
func (r *Reminder) OverlapOfFirings() Overlap {
	switch {
	case r.Overlap == OverlapAllow || r.Method != WorkflowMethod || !r.Repeats():
		return OverlapUnset
	case r.Overlap == OverlapUnset:
		return OverlapInOrder
	case r.Overlap == OverlapWait && r.Misfire == FireAll:
		return OverlapQueue
	}
	return r.Overlap
}

// CheckOverlap returns ErrBadMethod if the reminder has an Overlap that it cannot follow.
func (r *Reminder) CheckOverlap() error {
	var why string
	switch {
	case r.Overlap != OverlapUnset && r.Overlap.Name() == "":
		why = fmt.Sprintf("has the unknown overlap %d", r.Overlap)
	case r.Overlap.MaySkip() && (r.Method != WorkflowMethod || !r.Repeats()):
		why = "cannot have the option overlap, which is for a repeating schedule of a workflow: the methods of an actor run one at a time anyway"
	default:
		return nil
	}
	return &Error{Code: ErrBadMethod, Err: fmt.Errorf("the reminder %q %s", r.Name, why)}
}
