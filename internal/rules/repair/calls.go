package repair

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// A redo lets a parked callee continue. It needs the operator's --repeat where that is not possible: a call without Once
// leads to the callee, or the callee has ended alone after its caller, and has left no result.

// hasParkedCall reports whether a step is a call that was parked, or has led to such a call.
func (r *Record) hasParkedCall(s Step) bool {
	return s.Kind == replay.Call && r.call(s.ID).Parked != nil
}

// askAboutCalls adds these questions to the plan, or what follows from their answers.
func (x *redo) askAboutCalls() error {
	plainLinks := map[engine.ID][]engine.ID{}
	for _, s := range x.stalls() {
		if s.hasPlainLink() {
			plainLinks[s.ID], _ = s.failure.ParkedCalls()
		}
	}
	for _, s := range x.steps {
		caller, calls := x.callerWithin(s)
		if caller == nil {
			continue
		}
		lost, err := x.lostCalls(caller, calls, plainLinks[s.ID])
		switch x.plan.LostCalls[s.ID] = lost; {
		case err != nil:
			return err
		case lost == nil:
		case x.repeats(s):
			x.makeAnew(caller, lost)
		case x.keeps(s):
			return impossibleChoice(s, rewind.Keep)
		default:
			x.plan.Shown.Steps = slices.DeleteFunc(x.plan.Shown.Steps, func(d engine.RedoStep) bool { return d.Name == s.Unique })
			x.show(s, engine.RedoStep{Name: s.Unique, Kind: s.Kind.String(), Fate: engine.RedoAsks, Choose: s.CommonName()})
		}
	}
	return nil
}

// callerWithin returns the record that has the facts of a step's calls, and those facts. The record is nil unless the step is a call or a delegated
// method that runs again.
func (x *redo) callerWithin(s Step) (*Record, []Call) {
	if runsAgain := x.plan.Renewed[s.ID] || x.plan.Dropped[s.ID]; runsAgain && s.Kind == replay.Call && s.Result.failed() {
		return x.Record, []Call{x.call(s.ID)}
	}
	if r := x.childOf(s); r != nil && !r.Request.IsRun() && x.renewsJoinOf(s) {
		return r, r.Calls
	}
	return nil, nil
}

// lostCalls returns the callees that cannot continue: the unlinked ones, and those below some calls that have ended unseen.
func (x *redo) lostCalls(caller *Record, calls []Call, unlinked []engine.ID) (lost []engine.ID, _ error) {
	ids := slices.Clone(unlinked)
	for _, c := range calls {
		for _, callee := range c.Parked {
			if caller.Ended && !callee.HasResult {
				ids = append(ids, callee.ID)
			}
		}
	}
	for _, id := range ids {
		switch callee, err := x.Others.Read(id); {
		case err != nil:
			return nil, err
		case callee != nil && callee.Status == Open:
			return nil, fmt.Errorf("an operator has resumed its call %v, which has not ended yet: try again when that call has ended", id)
		case callee == nil || slices.Contains(unlinked, id):
			lost = append(lost, id)
		}
	}
	return lost, nil
}

// makeAnew lets the run, or one of its delegated methods, make some lost calls anew.
func (x *redo) makeAnew(caller *Record, lost []engine.ID) {
	x.plan.Skips = append(x.plan.Skips, lost...)
	ofCaller := x.plan
	if caller != x.Record {
		ofCaller = newPlan(caller)
		x.plan.addChild(ofCaller)
	}
	ofCaller.ForgottenCalls = append(ofCaller.ForgottenCalls, lost...)
}
