package repair

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// link says whether the failure of a run passes on the error of a step. No message has a part in that (decision 224).
type link int

const (
	notPassedOn link = iota
	maybePassedOn
	passedOn
)

// linkOf returns the link from the failure of a run to the error of a step, which has an id in engine.Source.
func linkOf(why *engine.Failure, step engine.ID, f *engine.Failure) link {
	switch {
	case why.IsFrom(step):
		return passedOn
	case why == nil, len(why.Steps()) > 0:
	case f.Is(engine.ErrCanceled): // the end of a run cancels its open steps
	case f.Code != "" && resembles(why, f): // the code may have returned the sentinel that it has found in the error
		return maybePassedOn
	case why.Source == nil && mayWrap(why):
		return maybePassedOn
	}
	return notPassedOn
}

// resembles reports whether a failure or one of its causes has the kind and the code of f, and names no other invocation.
func resembles(why, f *engine.Failure) bool {
	namesAnother := why.Invocation != "" && f.Invocation != "" && why.Invocation != f.Invocation
	isAlike := why.Kind == f.Kind && why.Code == f.Code && !namesAnother
	return isAlike || slices.ContainsFunc(why.Causes, func(c *engine.Failure) bool { return resembles(c, f) })
}

// mayWrap reports whether the application has made a failure or one of its causes.
func mayWrap(why *engine.Failure) bool {
	return why.Kind != engine.FailurePawl || slices.ContainsFunc(why.Causes, mayWrap)
}

// linkTo is linkOf for a step that has failed.
func (s Step) linkTo(why *engine.Failure) link {
	f, holder := s.Failure()
	if holder.hasAnswers() {
		return linkOf(why, holder.ID.AnswerOfDelegate(s.Unique), f)
	}
	return linkOf(why, holder.ID, f)
}

// isPartOfStop reports whether the error of a step is no answer: the step is parked itself, or the parked run has passed on its bug.
func (r *Record) isPartOfStop(step engine.ID, f *engine.Failure) bool {
	if _, hasPlainLink := f.ParkedCalls(); f.PassesParked() {
		return !hasPlainLink
	}
	if f.Is(engine.CodeUndeclared) || replay.StopsRun(f) {
		return true
	}
	if r.Why.AwaitsRelease() || isRefusal(f) {
		return false
	}
	how := linkOf(r.Why, step, f)
	return how == passedOn || how == maybePassedOn && resembles(r.Why, f) // a resume goes back over no effect, so it need not ask
}

// stoppedIn returns the delegates of a join whose errors are a part of the stop, and whether the join has other errors.
func (r *Record) stoppedIn(join *Result) (names []string, hasRefusal bool) {
	for _, a := range join.answers() {
		if a.Failure != nil && r.isPartOfStop(join.ID.AnswerOfDelegate(a.Name), a.Failure) {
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
	return k.Failure().ParksRun() || why.ParksRun() && engine.FlagAbandoned.IsOn(k.Failure())
}

// mayBeParkedByRefusal is false if the reason of a stop is known to be another.
func (r *Record) mayBeParkedByRefusal(why *engine.Failure) bool {
	hasOtherReason := why.AwaitsRelease() || why.PassesParked() || why.Undeclared() != nil
	return !hasOtherReason && !slices.ContainsFunc(r.Results, func(k Result) bool { return k.Doubt && k.Failing })
}
