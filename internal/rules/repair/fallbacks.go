package repair

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// Card A is declined, and card B pays. If a redo from an earlier step keeps B and tries A again, both may pay. But the redo may also be meant to
// correct the request to A, so the operator decides.

// guardFallBacks changes the fates of the refused steps that a kept effect follows.
func (x *redo) guardFallBacks(entries []rewind.Entry, fates []engine.RedoStep) {
	isFollowed := false
	for i := len(fates) - 1; i >= x.first; i-- {
		s, e, d := x.steps[i], entries[i], &fates[i]
		isTriedAgain := d.Fate == engine.RedoAgain && i != x.named
		switch {
		case !isFollowed:
			isFollowed = keepsEffect(e, d.Fate)
		case !isTriedAgain || !x.mayHaveFallBack(s, e):
		case e.Chosen == rewind.Keep, slices.Contains(x.Choices.Keep, s.Numbered()):
			d.Fate = engine.RedoKeepsResult
		case e.Chosen == rewind.Undeclared:
			d.Fate, d.Choose = engine.RedoAsks, s.Numbered()
		}
	}
}

func keepsEffect(e rewind.Entry, fate engine.RedoFate) bool {
	keepsRecord := fate == engine.RedoKeepsResult || fate == engine.RedoSameKey || fate == engine.RedoGoesOn
	return keepsRecord && e.Stands() && !e.CleanUp
}

// mayHaveFallBack reports whether the code has handled the refusal of a step whose effect must not happen twice.
func (x *redo) mayHaveFallBack(s Step, e rewind.Entry) bool {
	isHarmless := e.Declared == rewind.Read || e.Declared == rewind.Repeat || e.CleanUp
	if isHarmless || !s.Result.is(OfAction, OfCall) || !s.Result.failed() {
		return false
	}
	return x.isFinal(s.Result) && !x.isEndedByDeadline(s) && s.linkTo(x.Why) != passedOn
}
