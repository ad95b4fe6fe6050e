package flow

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// In edition 2 a redo lets a parked callee go on (rejoin.go). It needs the operator's --repeat where that is not possible: a call without Once
// leads to the callee, or the callee has ended alone after its caller, and has left no result.

// hasParkedCall reports whether a step is a call that was parked, or has led to such a call.
func (p *Pending) hasParkedCall(s Step) bool {
	return s.Kind == replay.Call && slices.Collect(p.callFact(s.ID).parkedBelow) != nil
}

// askedStall returns the position of the step about which Pending.AskingAboutCalls has asked, or the number of the steps.
func (x *Redo) askedStall() int {
	if x.asksForChoices() {
		why := x.End.Outcome.Failure
		stalls, _ := x.stalledAt(why)
		for _, s := range stalls {
			if i := slices.IndexFunc(x.steps, func(t Step) bool { return t.ID == s.ID }); i >= 0 && slices.Equal(why.Undeclared(), []string{s.CommonName()}) {
				return i
			}
		}
	}
	return len(x.steps)
}

// askAboutCalls adds these questions to the plan, and carries out their answers. Stalls are those from before the redo.
func (x *Redo) askAboutCalls(stalls []stall) error {
	x.lost = map[engine.ID][]engine.ID{}
	plainLinks := map[engine.ID][]engine.ID{}
	for _, s := range stalls {
		if s.hasPlainLink() {
			plainLinks[s.ID], _ = s.failure.ParkedCalls()
		}
	}
	for _, s := range x.steps {
		caller, facts := x.callerWithin(s)
		if caller == nil {
			continue
		}
		lost, err := x.lostCalls(caller, facts, plainLinks[s.ID])
		switch x.lost[s.ID] = lost; {
		case err != nil:
			return err
		case lost == nil:
		case x.repeats(s):
			x.forgetCalls(caller, lost)
		case x.keeps(s):
			return impossibleChoice(s, x.choiceFor(s))
		default:
			x.Plan.Steps = slices.DeleteFunc(x.Plan.Steps, func(d engine.RedoStep) bool { return d.Name == s.Unique })
			x.show(s, engine.RedoStep{Name: s.Unique, Kind: s.Kind.String(), Fate: engine.RedoAsks, Choose: s.CommonName()})
		}
	}
	return nil
}

// callerWithin returns the row that has the facts of a step's calls, and those facts. The row is nil unless the step is a call or a delegated
// method that runs again.
func (x *Redo) callerWithin(s Step) (*Copy, *keyFact) {
	if s.Kind == replay.Call && (x.renewed[s.ID] || x.dropped[s.ID]) && s.Kept != nil && s.Kept.failed() {
		return x.Copy, x.callFact(s.ID)
	}
	d := x.delegates[s.Unique]
	if s.Kind != replay.Delegate || d == nil || d.child == nil || d.child.Request.IsRun() || d.answer == nil || !x.renewed[d.answer.ID] {
		return nil, nil
	}
	return d.child, &keyFact{below: d.child.ownKeys()}
}

// lostCalls returns the callees that cannot go on: the unlinked ones, and those among some facts that have ended unseen.
func (x *Redo) lostCalls(caller *Copy, facts *keyFact, unlinked []engine.ID) (lost []engine.ID, _ error) {
	ids := slices.Clone(unlinked)
	for fact := range facts.parkedBelow {
		if caller.Ended && fact.result == nil {
			ids = append(ids, fact.parked)
		}
	}
	for _, id := range ids {
		switch call, err := x.Read(id); {
		case err != nil:
			return nil, err
		case call != nil && !call.awaitsOperator():
			return nil, fmt.Errorf("an operator has resumed its call %v, which has not ended yet: try again when that call has ended", id)
		case call == nil || slices.Contains(unlinked, id):
			lost = append(lost, id)
		}
	}
	return lost, nil
}

// forgetCalls lets a caller make some lost calls anew.
func (x *Redo) forgetCalls(caller *Copy, lost []engine.ID) {
	x.Skips = append(x.Skips, lost...)
	for _, id := range lost {
		if keys := amended(caller.ownKeys(), id, func(x *keyFact) { x.parked, x.resumed, x.rejoins = engine.ID{}, false, false }); keys != nil {
			caller.owing().keys = keys
		}
	}
	if caller != x.Copy {
		child := &Redo{Copy: caller, redoOrder: x.redoOrder, strict: true}
		child.Plan = engine.RedoPlan{ID: caller.Request.ID.String(), Run: caller.Request.Actor.String()}
		x.Children, x.Plan.Children = append(x.Children, child), append(x.Plan.Children, child.Plan)
	}
}
