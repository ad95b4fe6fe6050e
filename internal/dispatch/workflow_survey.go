package dispatch

import (
	"cmp"
	"context"
	"fmt"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/rehearsal"
)

// survey completes the reason to park a run, which may be nil, whose replay differs. The code has returned.
func (r *Run) survey() {
	if r == nil {
		return
	}
	g := r.attempt.progress.Load()
	r.c.mu.Lock()
	differs := r.differsAt != nil && g.fault != nil && !r.asksOperator
	r.c.mu.Unlock()
	if !differs {
		return
	}
	r.attempt.noteProgress()
	all := &rehearsal.Differences{}
	_ = r.rehearse(func(ctx context.Context, x *rehearsal.Rehearser, saved *engine.SavedRun) error { // without a survey the plan has the first difference
		found, err := x.Differences(ctx, saved, proofStallsAfter)
		all = cmp.Or(found, all)
		return err
	})
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	all.Include(r.conflict)
	r.plan, g.fault = all.Plan(), new(*g.fault)
	g.fault.Message = all.AddedTo(g.fault.Message, nil)
}

// reportAbandoned tells operators at once of the effects that an accepted replay has left behind, if the run, which may be nil,
// stays open. The engine reports each of them, with its undo, when the run ends.
func (r *Run) reportAbandoned(end ending) {
	if r == nil {
		return
	}
	var names []string
	r.c.mu.Lock()
	for _, c := range r.replay.Accepted() {
		if c.Missing() {
			names = append(names, c.Step.NameInPlan())
		}
	}
	staysOpen := end.how == rests || end.Retry != nil
	r.c.mu.Unlock()
	if names != nil && staysOpen {
		_ = r.attempt.reportEffect(r.idOf("abandoned", names[0]), fmt.Sprintf("an operator has accepted a replay that differs, and the run goes on "+
			"without these effects, which have happened: %s. Check whether a new step has repeated one, and then skip this report", rehearsal.Counted(names))) // if it is refused, so is the attempt
	}
}
