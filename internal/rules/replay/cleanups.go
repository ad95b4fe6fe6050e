package replay

import (
	"cmp"
	"slices"

	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// This file keeps track of the clean-ups of a run, and of the errors that have unwound its code through them. goback.go decides by these facts.

// rewinds is the part of a Run for going back.
type rewinds struct {
	lastCleanUp   *Step   // of this attempt
	hasGoneOn     bool    // behind lastCleanUp
	hasLeftErrors bool    // a new step has removed the marks precedesError, so further steps need not
	cleanUps      []*Step // the last steps of the trail from its last clean-ups on, over which the run may have to go back; nil once it has decided
	// Describe completes Step.Entry with what only the engine has recorded, such as an undo.
	Describe func(*Step) rewind.Entry
	wouldAsk error  // the first question that a dry pass has gone past, for the forecast
	retired  []Step // the former selves of the dropped and the repeated steps
}

// MarkUnwound is called when the code has ended with an error, or has asked for a retry. Before the frontier it marks only an added clean-up, also one
// that a crash has kept an earlier attempt from marking.
func (r *Run) MarkUnwound() {
	s := r.lastCleanUp
	if s == nil {
		return
	}
	isLast := !r.hasGoneOn && (r.last == s || !r.last.endsCleanUp())
	isAdded := s.begin == nil || s.isAdded && s.repeats == 0
	if isLast && (isAdded || !r.Behind()) {
		r.setTraits(s, s.traits|unwound)
	}
	if r.hasGoneOn && !r.Behind() {
		r.setTraits(s, s.traits|precedesError)
	}
}

// unmarkIfRenewed takes the mark from the last clean-ups if none of them has had an effect, and one begins again. No error has followed
// that new beginning, so a later replay has nothing to go back over.
func (r *Run) unmarkIfRenewed(s *Step) {
	otherStands := func(x *Step) bool { return x != s && x.stands() }
	if s.isRenewed && slices.Contains(r.cleanUps, s) && !slices.ContainsFunc(r.cleanUps, otherStands) {
		last := lastOf(r.cleanUps)
		r.setTraits(last, last.traits&^(unwound|asked))
	}
}

// endsCleanUp reports whether the run has continued behind its clean-ups if it has come to the step.
func (s *Step) endsCleanUp() bool {
	actsOrWaits := kinds[s.Kind].effect || s.Kind == Sleep || s.Kind == Question
	return s.traits&cleansUp == 0 && actsOrWaits
}

// lastCleanUps returns the steps that were recorded last, from the first clean-up on. They lie before the frontier if they have
// followed the error of an added step.
func (r *Run) lastCleanUps() []*Step {
	if !slices.ContainsFunc(r.steps, func(s *Step) bool { return s.traits&cleansUp != 0 }) {
		return nil
	}
	steps := r.liveSteps()
	slices.SortFunc(steps, func(x, y *Step) int { return cmp.Compare(x.begin.number, y.begin.number) })
	first := len(steps)
	for i, s := range slices.Backward(steps) {
		if s.endsCleanUp() {
			break
		}
		if s.traits&cleansUp != 0 {
			first = i
		}
	}
	return steps[first:]
}

// lastOf returns the last clean-up among some steps, which has their marks, or an empty step.
func lastOf(cleanUps []*Step) *Step {
	for _, s := range slices.Backward(cleanUps) {
		if s.traits&cleansUp != 0 {
			return s
		}
	}
	return &Step{}
}

// unwoundSteps returns lastCleanUps if an attempt has ended with an error behind them.
func (r *Run) unwoundSteps() []*Step {
	if steps := r.lastCleanUps(); lastOf(steps).traits&unwound != 0 {
		return steps
	}
	return nil
}

// liveSteps returns the steps of the trail in its order.
func (r *Run) liveSteps() (steps []*Step) {
	for _, e := range r.trail {
		if e.end == nil {
			steps = append(steps, e.step)
		}
	}
	return steps
}

// keepUnwound moves the mark of the unwound clean-ups to the last one that a redo from a step leaves in the trail.
func (r *Run) keepUnwound(from *Step) {
	left := slices.DeleteFunc(r.unwoundSteps(), func(s *Step) bool { return s.begin.place >= from.begin.place })
	if last := lastOf(left); last.traits&cleansUp != 0 {
		r.setTraits(last, last.traits|unwound)
	}
}

// FirstUnwound returns the first of the clean-ups behind which the last attempt has ended with an error, or nil.
func (r *Run) FirstUnwound() *Step {
	if steps := r.unwoundSteps(); len(steps) > 0 {
		return steps[0]
	}
	return nil
}

// HasCleanedUp reports whether GoBack has to be called before each Begin. It is called before the replay.
func (r *Run) HasCleanedUp() bool {
	r.cleanUps = r.lastCleanUps()
	return len(r.cleanUps) > 0 || slices.ContainsFunc(r.steps, (*Step).takesBack)
}

// IsLastEnd reports whether the code has received the end of a step, and has begun no step since.
func (r *Run) IsLastEnd(s *Step) bool {
	return len(s.ends) > 0 && !slices.ContainsFunc(r.trail[s.ends[0].place:], func(e *event) bool { return e.end == nil })
}

// HasGoneOnBehind reports whether the code has stopped waiting for a step, and has then begun more than clean-ups.
func (r *Run) HasGoneOnBehind(s *Step) bool {
	return len(s.ends) > 0 && slices.ContainsFunc(r.trail[s.ends[0].place:], func(e *event) bool { return e.end == nil && e.step.endsCleanUp() })
}
