package repair

import (
	"slices"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/edition"
	"github.com/pawl-go/pawl/internal/errmark"
	"github.com/pawl-go/pawl/internal/replay"
)

// carries reports whether the failure of a run is that of a step, or wraps it.
func carries(run, step *engine.Failure) bool {
	if run == nil || step == nil {
		return false
	}
	return step.Message != "" && strings.Contains(run.Message, step.Message) ||
		slices.ContainsFunc(run.Causes, func(cause *engine.Failure) bool { return carries(cause, step) })
}

// failedAt returns the step whose final refusal a failed run has passed on, or nil. Unless a redo begins there, the run fails again.
func (r *Record) failedAt() (step *replay.Step) {
	if r.Status != Failed && !r.asksForChoices() {
		return nil
	}
	for _, s := range r.Steps() {
		switch f, holder := s.Failure(); {
		case !carries(r.Why, f), r.Status == Parked && !r.isAskedAbout(s):
		case !r.isFinal(holder):
			return nil
		default:
			step = s.Step
		}
	}
	return step
}

// isPartOfStop reports whether the error of a step is no answer: the step is parked itself, or the parked run has passed on its bug.
func (r *Record) isPartOfStop(f *engine.Failure) bool {
	if _, hasPlainLink := f.ParkedCalls(); f.PassesParked() {
		return !hasPlainLink
	}
	if f.Is(engine.CodeUndeclared) || replay.StopsRun(f) {
		return true
	}
	return !r.Why.AwaitsRelease() && !isRefusal(f) && carries(r.Why, f)
}

// stoppedIn returns the delegates of a join whose errors are a part of the stop, and whether the join has other errors.
func (r *Record) stoppedIn(join *Result) (names []string, hasRefusal bool) {
	for _, a := range join.answers() {
		if a.Failure != nil && r.isPartOfStop(a.Failure) {
			names = append(names, a.Name)
		} else if a.Failure != nil {
			hasRefusal = true
		}
	}
	return names, hasRefusal
}

// isUndeclaredError reports whether a step has such an error, which may be the reason why the run is parked, or was abandoned for that reason.
func (r *Record) isUndeclaredError(k *Result, why *engine.Failure) bool {
	if _, differs := why.DiffersAt(); differs || !k.is(OfCall, OfAction) || !k.failed() {
		return false
	}
	if !r.EditionInForce.Has(edition.DeclaredAnswers) && !errmark.Unconfirmed.IsOn(why) {
		return false
	}
	return errmark.ParksRun(k.Failure()) || errmark.ParksRun(why) && errmark.Abandoned.IsOn(k.Failure())
}

// mayBeParkedByRefusal is false if the reason of a stop is known to be another.
func (r *Record) mayBeParkedByRefusal(why *engine.Failure) bool {
	hasOtherReason := why.AwaitsRelease() || why.PassesParked() || why.Undeclared() != nil
	return !hasOtherReason && !slices.ContainsFunc(r.Results, func(k Result) bool { return k.Doubt && k.Failing })
}
