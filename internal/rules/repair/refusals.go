package repair

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A refusal is final once the code has acted on it: card A is declined, and card B pays. No resume renews a final refusal.

// FinalRefusals returns the ids of their results.
func (r *Record) FinalRefusals() []engine.ID { return r.selectResults(r.isFinal) }

func (r *Record) isFinal(k *Result) bool {
	if r.final == nil {
		r.final = r.findFinalRefusals()
	}
	return r.final[k.ID] && !mutant.Is(mutant.FinalRefusalRenewed)
}

// findFinalRefusals asks the trail first, since the order of the results does not show which branches ran side by side.
func (r *Record) findFinalRefusals() map[engine.ID]bool {
	final := r.Trail().RefusalsWithEffectsBelow(r.leavesEffect)
	for _, s := range r.stalls() { // the call of a branch may be parked after the error of another branch
		if _, isSeen := final[s.ID]; s.Kind == replay.Call && !isSeen && !r.Trail().HasGoneOnBehind(s.Step.Step) {
			final[s.ID] = false
		}
	}
	isUnseenError := func(k Result) bool {
		_, isSeen := final[k.ID]
		return k.failed() && k.Kind != OfJoin && !isSeen
	}
	if !slices.ContainsFunc(r.Results, isUnseenError) {
		return final
	}
	for i, s := range rewind.Rewind(r.resultsAsEntries(), rewind.Cause{Reason: rewind.Retry}).Steps {
		if k := r.Results[i]; isUnseenError(k) {
			final[k.ID] = s.Fate == rewind.Stay
		}
	}
	return final
}

func (r *Record) resultsAsEntries() []rewind.Entry {
	entries, hasTrail := make([]rewind.Entry, len(r.Results)), r.hasTrail()
	for i := range r.Results {
		k := &r.Results[i]
		entries[i] = rewind.Entry{
			Failed: k.failed() && k.Kind != OfJoin, Temporary: hasTrail && replay.StopsRun(k.Failure()), Waited: k.is(OfSleep, OfQuestion, OfJoin), Order: i,
		}
		if standsBelow := k.is(OfCall) && k.failed() && r.leavesEffect(k.ID); k.Stands || standsBelow {
			entries[i].State = rewind.Stands
		}
	}
	return entries
}

// blockingRefusals returns the refusals that may keep the replay of a parked run from its recorded steps: those of added steps.
func (r *Record) blockingRefusals() map[engine.ID]bool {
	if _, differs := r.Why.DiffersAt(); !differs && r.Why.Undeclared() == nil {
		return nil
	}
	return engine.SetOf(r.Trail().RefusalsInPlace())
}

// isRefusal reports whether the application has decided on an error.
func isRefusal(f *engine.Failure) bool {
	isOther := func(cause *engine.Failure) bool { return cause.Kind != engine.FailureApp || cause.Code == "" }
	return f.Kind == engine.FailureApp && (f.Code != "" || !slices.ContainsFunc(f.Causes, isOther))
}
