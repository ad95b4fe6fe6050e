package dispatch

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// An SDK finds some differences that the trail does not show, such as a recorded member that a type lacks. It names each by its
// cause. A waiver is the record of a cause for which the run is never parked again. Each waiver is a note.

// waivers is the part of a Run for those causes. Worker.mu guards it.
type waivers struct {
	waived  []string
	accepts bool // an operator has resumed the run with engine.AcceptRecorded, so this attempt waives each cause that it meets
	// declined has the rules that Adopts has refused in this attempt.
	declined []string
}

// The bounds of the waivers of a run. A further waiver holds only for its attempt.
const (
	mostWaivers    = 1000
	mostCauseBytes = 2 << 10
)

func (r *Run) waiverID(n int) engine.ID { return replay.WaiverID(r.attempt.req, n) }

// loadWaivers is called with Worker.mu held.
func (r *Run) loadWaivers() {
	for {
		m := r.attempt.e.history.reach(r.waiverID(len(r.waived)))
		if m == nil || m.Result == nil {
			return
		}
		r.waived = append(r.waived, string(m.Result.Value))
	}
}

// Waivers returns the waived causes, and whether an operator has accepted all causes that this attempt meets.
func (r *Run) Waivers() (causes []string, accepts bool) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	return slices.Clip(r.waived), r.accepts
}

// Waive adds a waiver to the attempt's next record.
func (r *Run) Waive(cause string) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if !slices.Contains(r.waived, cause) {
		r.c.rehearsal.NoteCause(cause)
	}
	r.waive(cause)
}

// waive is called with Worker.mu held.
func (r *Run) waive(cause string) {
	if r.attempt.Check() == nil && len(r.waived) < mostWaivers && len(cause) <= mostCauseBytes && !slices.Contains(r.waived, cause) {
		r.keepLater(&engine.Result{ID: r.waiverID(len(r.waived)), Note: engine.NoteRead, Outcome: engine.Outcome{Value: []byte(cause)}})
		r.waived = append(r.waived, cause)
	}
}

// Adopts reports whether the run follows a rule that earlier releases of Pawl lacked. A run adopts the rule when it first asks, unless it is
// replaying then: its record was made without the rule.
func (r *Run) Adopts(rule string) bool {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	switch {
	case slices.Contains(r.waived, rule):
	case slices.Contains(r.declined, rule):
		return false
	case r.replay.Behind() || r.inherits():
		r.declined = append(r.declined, rule)
		return false
	default:
		r.waive(rule)
	}
	return true
}

// Passes reports whether the run continues despite a cause, and waives a cause that an operator has just accepted.
func (r *Run) Passes(cause string) bool {
	causes, accepts := r.Waivers()
	if accepts {
		r.Waive(cause)
	}
	return accepts || slices.Contains(causes, cause)
}

// FromNewer reports whether a newer release has started the run, so that the binding must park the run if its input would lose a member.
// An operator's decision holds for all later replays on this release. A still older release may lack further members.
func (r *Run) FromNewer() bool {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if !r.attempt.e.d.FromNewer {
		return false
	}
	cause := "the input on the release " + r.c.cfg.Version
	if r.replay.Accepts() {
		r.waive(cause)
		return false
	}
	return !slices.Contains(r.waived, cause)
}
