package dispatch

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// A run of format 42 has results, but no trail that lists its steps. A renamed step therefore looks like the next step, and would
// happen twice. So a new effect that comes before the code has reached those results waits for a dry pass, which must reach them all.
// The run gets its trail only then, since a part of a trail would hide the results that it lacks.

// inheritance is the part of a Run for that. Worker.mu is held for the functions of this file.
type inheritance struct {
	lacksTrail bool
	inherited  []engine.ID // the entries that the code has to reach, from the first one that it may not have reached
	isAccepted bool        // an operator lets the run continue without them
}

// inherit is called before the replay of a run without recorded steps.
func (r *Run) inherit() {
	h := r.attempt.e.history
	newest := h.newestResult()
	r.lacksTrail, r.isAccepted = newest != nil, r.replay.Accepts()
	for _, id := range h.unreached() {
		m := h.find(id)
		isHarmless := m.Note == engine.NoteRead || m.Note == engine.NoteSleep
		if m.Doubt || r.lacksTrail && !isHarmless {
			r.inherited = append(r.inherited, id)
		}
	}
	if newest != nil {
		r.inherited = append(r.inherited, newest.ID)
	}
}

// inherits reports whether the code has yet to reach one of those entries.
func (r *Run) inherits() bool {
	first := slices.IndexFunc(r.inherited, func(id engine.ID) bool { return r.attempt.e.history.find(id).unreached })
	if first < 0 {
		r.inherited = nil
		return false
	}
	r.inherited = r.inherited[first:]
	return true
}

// owesResults reports whether no operator has excused the code from that.
func (r *Run) owesResults() bool { return !r.isAccepted && r.inherits() }

// mayRepeatInherited reports whether a step is a new effect that has to wait for the dry pass.
func (r *Run) mayRepeatInherited(s *replay.Step) bool {
	e := r.attempt.e
	if !r.owesResults() || !s.Kind.MayReplaceWork() || e.canceled() != nil {
		return false
	}
	isRecorded := e.history.find(s.FirstID(r.c.session.Origin(), r.attempt.req)) != nil || r.departures()[s.Unique] != nil
	return !isRecorded && (e.proofs == nil || !e.proofs.reachesInherited)
}
