package repair

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A run that has failed with a final refusal fails again unless its redo begins there. Any other final refusal has to stay, since a later
// step may have taken the place of the refused one.

// beginAtCause takes a redo without a step back to the final refusal that the run has passed on. If no fact tells, the
// operator's --repeat does that.
func (x *redo) beginAtCause() {
	if x.Status != Failed && !x.asksForChoices() {
		return
	}
	errs := x.errorsByLink()
	if passed := errs[passedOn]; passed != nil {
		if x.areFinal(passed) {
			x.moveTo("the run has failed with the error of this step", is(passed[len(passed)-1].Step))
		}
		return
	}
	x.beginAtSuspect(slices.DeleteFunc(errs[maybePassedOn], func(s Step) bool { return !s.HasName() }))
}

// beginAtSuspect takes the steps whose errors the run may have passed on.
func (x *redo) beginAtSuspect(suspects []Step) {
	// A name without its number, or a pattern, would also repeat the step that has taken the place of the refused one.
	isChosen := func(s Step) bool {
		return x.repeats(s) && (x.isParked() || slices.Contains(x.Choices.Repeat, s.Numbered()))
	}
	areFinal := x.areFinal(suspects)       // otherwise the redo first tries a refusal that nothing has followed
	if x.isParked() && len(suspects) > 0 { // the run has asked about the last step with this name
		suspects = suspects[len(suspects)-1:]
	}
	if i := slices.IndexFunc(suspects, isChosen); i >= 0 && areFinal {
		x.moveTo("the run may have failed with the error of this step", is(suspects[i].Step))
		return
	}
	if len(suspects) == 0 || !areFinal {
		x.namesKeptRefusal = x.Status == Failed && !x.Why.Is(engine.ErrCanceled)
		return
	}
	x.suspects = map[engine.ID]bool{}
	for _, s := range suspects {
		x.suspects[s.ID] = !x.keeps(s)
	}
}

// errorsByLink returns the failed steps in their order. Of a parked run, only the steps count that it asks about.
func (r *Record) errorsByLink() map[link][]Step {
	errs := map[link][]Step{}
	for _, s := range r.Steps() {
		if f, _ := s.Failure(); f != nil && (!r.isParked() || r.isAskedAbout(s)) {
			how := s.linkTo(r.Why)
			errs[how] = append(errs[how], s)
		}
	}
	return errs
}

func (r *Record) hasFinalError(s Step) bool {
	f, holder := s.Failure()
	return f != nil && r.isFinal(holder)
}

func (r *Record) areFinal(failed []Step) bool {
	return !slices.ContainsFunc(failed, func(s Step) bool { return !r.hasFinalError(s) })
}

// showPossibleCauses asks about the suspects before the beginning, or names the last refusal that stays there.
func (x *redo) showPossibleCauses(fates []engine.RedoStep) {
	for i, s := range x.steps[:x.first] {
		switch {
		case x.suspects[s.ID]:
			fates[i].Fate, fates[i].Choose, fates[i].MayBeCause = engine.RedoAsks, s.Numbered(), true
		case x.namesKeptRefusal && s.HasName() && x.hasFinalError(s):
			x.plan.Shown.KeptRefusal = s.Numbered()
		}
	}
}
