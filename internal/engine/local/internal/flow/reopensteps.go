package flow

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/repair"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// A renewed delegate repeats its undone steps. This file decides on the steps behind those, which may depend on them.

// goBack adds the steps that run again to undone, and spends their keys. It returns the reports and the names of the steps that keep their
// results without a declaration. The run itself decides on its unwound clean-ups (replay.Run.GoBack).
func (p *Pending) goBack(facts *repair.Record, undone map[engine.ID]bool) (reports []*engine.Request, undeclared []string) {
	steps, cleanUp := facts.Steps(), facts.Trail().FirstUnwound()
	if i := slices.IndexFunc(steps, func(s repair.Step) bool { return s.Step == cleanUp }); i >= 0 {
		steps = steps[:i]
	}
	for _, s := range freedLocks(steps, undone) {
		p.spend(s.ID)
		p.KeptOf(s.ID).Outcome, undone[s.ID] = undoneOutcome, true
	}
	entries := make([]rewind.Entry, len(steps))
	for i, s := range steps {
		if entries[i] = facts.EntryOf(s); undone[s.ID] {
			entries[i].State = rewind.Undone
		} else if s.Kind == replay.Delegate && !s.MayStand() {
			entries[i].State = rewind.NoEffect
		}
	}
	strict := p.Request.IsRun() // a method cannot declare its steps
	plan := rewind.Rewind(entries, rewind.Cause{Reason: rewind.Renewal})
	for i, s := range steps {
		switch d := plan.Steps[i]; {
		case undone[s.ID] || d.Fate == rewind.Stay && (!d.Unknown || i < plan.Begin && !strict):
		case d.Fate == rewind.Stay || d.Unknown || s.Result == nil: // a delegate cannot run again in its place
			reports = append(reports, unknownEffect(p.Request, s.ID, fmt.Sprintf(
				"%v keeps its old result, although the parent's retry repeats the earlier %v, which the failure undid. In a workflow, "+
					"declare the later step as one to repeat or to keep", s.Step, steps[plan.Begin].Step)))
			if (d.Unknown || s.Kind == replay.Delegate) && !slices.Contains(undeclared, s.CommonName()) {
				undeclared = append(undeclared, s.CommonName())
			}
		default:
			p.spend(s.ID)
			p.KeptOf(s.ID).Outcome, undone[s.ID] = undoneOutcome, true
		}
	}
	p.replaceKeeps(slices.DeleteFunc(slices.Clone(p.Keeps), func(k Kept) bool { return k.kind == keptSent && undone[k.ID] }))
	p.indexKeeps()
	return reports, undeclared
}

// Undeclared is the error of RenewalOp for a child run that has such steps. The parent is then parked. A resume with choices is a redo
// of the parent, which applies them to the child.
type Undeclared struct {
	child engine.Actor
	names []string
	// hasLostCall is true for the error of MayRenew.
	hasLostCall bool
}

func (u *Undeclared) Error() string {
	if u.hasLostCall {
		return fmt.Sprintf("the run would resume its failed child %v, but an operator resumed or skipped a parked call of that child, "+
			"and Pawl has no record of what the call did. To make the call again, resume the run with --repeat for %q", u.child, u.names[0])
	}
	return fmt.Sprintf("the run would resume its failed child %v, which repeats the steps that its failure undid. "+
		"The code does not say whether these later steps of the child must run again: %q. Resume the run with --keep or --repeat for each", u.child, u.names)
}

// Answer returns the failure that the parent gets in place of the child's. It has the child's as its first cause.
func (u *Undeclared) Answer(ofChild *engine.Failure) *engine.Failure {
	f := engine.Fail(engine.CodeUndeclared, u.Error())
	f.Causes = []*engine.Failure{ofChild}
	return f.Asking(u.names)
}

// freedLocks returns the steps whose Finallys a DropUndos behind the first undone step has sent. The renewal repeats that DropUndos,
// and the steps before it need those effects again.
func freedLocks(steps []repair.Step, undone map[engine.ID]bool) []repair.Step {
	begin := slices.IndexFunc(steps, func(s repair.Step) bool { return undone[s.ID] })
	if begin < 0 {
		return nil
	}
	if first := repair.FirstFreedInRound(steps[:begin]); first >= 0 {
		begin = first
	}
	return slices.DeleteFunc(slices.Clone(steps[begin:]), func(s repair.Step) bool { return !s.Freed() || s.Result == nil })
}
