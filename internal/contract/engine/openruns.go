package engine

import (
	"cmp"
	"fmt"
	"slices"
)

// A run may need a *place* before it begins: under the limit on the open runs of its workflow (Type.OpenRuns), or as the firing of a
// schedule that does not overlap. The run has its place until the run and its undos have ended. See decision 210.

// CheckForRuns returns ErrBadMethod unless the limit can bound open runs.
func (l *Limit) CheckForRuns() error {
	if l.Rate != 0 || l.RateEach != 0 {
		return &Error{Code: ErrBadMethod, Err: fmt.Errorf("the limit %.128q on open runs cannot have a rate: put the rate on an action", l.Name)}
	}
	return l.Check()
}

// Overlap says what becomes of the firing of a schedule while the run of an earlier firing is open. The numbers are stored.
type Overlap uint8

// The values of Overlap.
const (
	OverlapAllow Overlap = iota // the run begins (the default)
	OverlapSkip                 // the run ends as canceled, before its code begins
	OverlapWait                 // the run waits, or is skipped if another firing waits already
	OverlapQueue                // the run waits in any case; only a request has this value: see Reminder.OverlapOfFirings
)

var overlapNames = []string{"allow", "skip", "wait"}

// Name returns "skip" or "wait", and "" for the default.
func (o Overlap) Name() string {
	if o == OverlapAllow {
		return ""
	}
	return overlapNames[min(o, OverlapWait)]
}

// ParseOverlap is the reverse of [Overlap.Name], and also takes "allow".
func ParseOverlap(name string) (Overlap, error) {
	i := slices.Index(overlapNames, cmp.Or(name, "allow"))
	if i < 0 {
		return 0, fmt.Errorf("overlap %q is not one of allow, skip, wait", name)
	}
	return Overlap(i), nil
}

// OverlapOfFirings returns Request.Overlap for the firings of the reminder. Only with FireAll do they pile up.
func (r *Reminder) OverlapOfFirings() Overlap {
	if r.Overlap == OverlapWait && r.Misfire == FireAll {
		return OverlapQueue
	}
	return r.Overlap
}

// CheckOverlap returns ErrBadMethod if the reminder has an Overlap that it cannot follow.
func (r *Reminder) CheckOverlap() error {
	var why string
	switch {
	case r.Overlap > OverlapWait:
		why = fmt.Sprintf("has the unknown overlap %d", r.Overlap)
	case r.Overlap != OverlapAllow && (r.Method != WorkflowMethod || !r.Repeats()):
		why = "cannot have the option overlap, which is for a repeating schedule of a workflow: the methods of an actor run one at a time anyway"
	default:
		return nil
	}
	return &Error{Code: ErrBadMethod, Err: fmt.Errorf("the reminder %q %s", r.Name, why)}
}
