package report

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// An action whose attempts have all ended as not done, as with status 429, is not in doubt when its attempts are used up.

const causeWithoutEffect = "An action used up its attempts, and none of them had an effect."

func hadNoEffect(f *engine.Failure) bool { return isOfSpentAction(f) && !f.InDoubt() }

// isOfSpentAction needs the reason, since the attempts of a workflow can be used up too.
func isOfSpentAction(f *engine.Failure) bool {
	return f.IsFor(engine.ReasonActionGivenUp) && engine.FlagSpent.IsOn(f) || f.Code == "" && slices.ContainsFunc(f.Causes, isOfSpentAction)
}

func adviseWithoutEffect() *Advice {
	return &Advice{Act: Resume, Cause: causeWithoutEffect, Text: "Fix the cause, and resume. Pawl then retries the action."}
}

func (a *Advice) deniesEffect() bool { return a != nil && a.Cause == causeWithoutEffect }

// joinAdvice returns the advice for two parts of a problem, of which the first is the older. It denies an effect only if both do.
func joinAdvice(ofOlder, ofNewer *Advice) *Advice {
	if ofOlder.deniesEffect() && ofNewer != nil {
		return ofNewer
	}
	return ofOlder
}
