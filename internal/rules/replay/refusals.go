package replay

import (
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// Refusals returns the refusals that the code has seen, and for each whether it is final: an effect has begun, or a
// wait has ended, since the code saw it. The end of a delegate is no such wait, as that of a call is none. It is called before any replay.
func (r *Run) Refusals() map[engine.ID]bool {
	unwound := map[*Step]bool{}
	for _, s := range r.unwoundSteps() {
		unwound[s] = true
	}
	var entries []rewind.Entry
	ends := map[int]*End{} // by the positions of their entries
	// A renewed effect keeps the place of its first beginning. It has followed the events that were recorded before
	// it began again, and that stand before its end.
	addRenewed := func(s *Step) {
		if s.beganAgainAfter > 0 && s.stands() {
			entries = append(entries, rewind.Entry{State: rewind.Stands, Order: s.beganAgainAfter + 1, Unwound: unwound[s]})
		}
	}
	passed := r.lastPassed()
	for _, e := range r.trail {
		switch s := e.step; {
		case e.done:
		case e.end == nil && s.stands():
			entries = append(entries, rewind.Entry{State: rewind.Stands, Order: passed[e.place], Unwound: unwound[s]})
		case e.end != nil:
			addRenewed(s)
			if e.end.isRefusal() {
				ends[len(entries)] = e.end
			}
			waited := kinds[s.Kind].wait && s.Kind != AllDelegates && e.end.How != Abandoned
			cleanUp := unwound[s] || s.traits&cleansUp != 0 && !waited // the effect of another branch may have split the clean-up
			order := passed[e.place]
			if e.end.isRefusal() {
				order = e.number
			}
			entries = append(entries, rewind.Entry{Failed: e.end.isRefusal(), Waited: waited, Order: order, Unwound: cleanUp})
		}
	}
	for _, s := range r.steps {
		if len(s.ends) == 0 {
			addRenewed(s)
		}
	}
	final := map[engine.ID]bool{}
	for i, x := range slices.Backward(rewind.Rewind(entries, rewind.Cause{Reason: rewind.Retry}).Steps) {
		if end := ends[i]; end != nil {
			for _, id := range end.refusals() {
				final[id] = x.Fate == rewind.Stay
			}
		}
	}
	return final
}

// lastPassed returns for each place of the trail the number of the newest event there or behind it. The code has passed the place on its
// way to that event, so a recorded effect follows the refusal of a step that a release has added before it.
func (r *Run) lastPassed() []int {
	passed, newest := make([]int, len(r.trail)), 0
	for place, e := range slices.Backward(r.trail) {
		newest = max(newest, e.number)
		passed[place] = newest
	}
	return passed
}

// RefusalsWithEffectsBelow is Refusals, where the failed calls below which something stands count as effects. A release of format 43 has
// not recorded that.
func (r *Run) RefusalsWithEffectsBelow(stands func(call engine.ID) bool) map[engine.ID]bool {
	for _, e := range r.trail {
		if isRefusedCall := e.step.Kind == Call && e.end != nil && e.end.How == Refused; isRefusedCall && stands(e.end.Refusal) {
			e.end.How = RefusedInDoubt
			defer func() { e.end.How = Refused }()
		}
	}
	return r.Refusals()
}

// LacksDeclaration reports whether f, which may be nil, is the error of a repeated method that is parked before an undeclared call, or
// passes that error on. A run is parked too, and its code does not get the error, so a resume always renews it.
func LacksDeclaration(f *engine.Failure) bool {
	return f != nil && slices.ContainsFunc(f.Causes, func(cause *engine.Failure) bool {
		return f.Is(engine.ErrParked) && cause.Is(engine.CodeUndeclared) || LacksDeclaration(cause)
	})
}

// StopsRun reports whether a run is parked at a call with the error f, which may be nil, so that its code does not get that error.
func StopsRun(f *engine.Failure) bool { return LacksDeclaration(f) || f.UnsettledCall() != "" }

// KeptAtRetry returns the refusals that a retry by the code does not renew, which are the final ones.
func (r *Run) KeptAtRetry() []engine.ID {
	final := r.Refusals()
	maps.DeleteFunc(final, func(_ engine.ID, isFinal bool) bool { return !isFinal })
	return slices.Collect(maps.Keys(final))
}

// Renew drops the ends of the refusals that a retry or a resume has renewed, of the waits that the code has abandoned
// since, and the errors of Pawl that no step has followed. It is called before the replay.
func (r *Run) Renew(renewed func(refusal engine.ID) bool) {
	lastBegin, behind := 0, false
	for _, s := range r.steps {
		lastBegin = max(lastBegin, s.begin.place)
	}
	for _, e := range r.trail {
		switch {
		case e.done || e.end == nil:
		case e.end.isRefusal() && slices.ContainsFunc(e.end.refusals(), renewed):
			if behind = true; e.end.How == Refused {
				r.mark(e.step, spent)
			}
			r.renew(e)
		case e.end.How == Abandoned && behind, e.end.How == Failed && e.place > lastBegin:
			r.renew(e)
		}
	}
	r.refusals = r.openRefusals()
}

// RenewAbandoned drops the recorded end of an abandoned wait, and those of the waits that were abandoned later. It returns
// false, and changes nothing, if the code has continued to another step since.
func (r *Run) RenewAbandoned(w *Wait) bool {
	since := r.trail[w.recorded.place:]
	if r.Unordered() || slices.ContainsFunc(since, func(e *event) bool { return e.end == nil }) {
		return false
	}
	for _, e := range since {
		if e.end.How == Abandoned && (e == w.recorded || !e.done) {
			r.renew(e)
		}
	}
	return true
}

// Continue is called before Open for a wait for several that has a new name, since one of its questions was renewed. If the wait with the former
// name was refused at the frontier, no release has added the new wait, and the replay does not hold up the other branches for it.
func (r *Run) Continue(s *Step, former string) {
	n := r.names[nameKey{s.Kind.String(), former}]
	if n != nil && slices.ContainsFunc(n.records, func(x *Step) bool { return x.marks&spent != 0 && !x.refusedInPlace }) {
		s.Postpone()
	}
}

// RefusalsInPlace returns the refusals that the code has received before the frontier. It is called before any replay.
func (r *Run) RefusalsInPlace() (ids []engine.ID) {
	for _, e := range r.trail {
		if e.isLiveEnd() && e.end.isRefusal() && e.step.refusedInPlace {
			ids = append(ids, e.end.refusals()...)
		}
	}
	return ids
}

// openRefusals returns the refusals of added steps that a retry would renew. It is called before the replay.
func (r *Run) openRefusals() (list []*event) {
	for _, e := range r.trail {
		isAddedEffect := e.step.refusedInPlace && e.step.Kind <= Call
		if e.isLiveEnd() && e.end.How == Refused && isAddedEffect {
			list = append(list, e)
		}
	}
	if list == nil {
		return nil
	}
	final := r.Refusals()
	return slices.DeleteFunc(list, func(e *event) bool { return final[e.end.Refusal] })
}

// forgetUnseenRefusals drops the ends of the open refusals before a place whose steps the code lacks, as after a rollback. That code has not
// acted on them, so its effects must not make them final. The engine keeps the results, and code with such a step gets its refusal anew.
func (r *Run) forgetUnseenRefusals(place int) {
	for _, e := range r.refusals {
		if e.place < place && !e.done && !e.step.begin.done {
			r.mark(e.step, spent|refusalUnseen)
			r.renew(e)
		}
	}
}

func (r *Run) renew(e *event) {
	if from := withdrawnWith(e); from != nil {
		r.withdrawnFrom = min(r.withdrawnFrom, from.place)
	}
	e.step.forgetEnd(e.wait)
	r.write(tagRenews, uint64(e.step.number), uint64(e.wait))
}
