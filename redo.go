package pawl

import (
	"context"

	"github.com/pawl-go/pawl/engine"
)

// RedoPlan says what [Admin.Redo] will do with each step of a run, and with its children.
type RedoPlan = engine.RedoPlan

// RedoChoices decide on the steps of a redo that have no [Declaration]: see [Admin.PlanRedoWith].
type RedoChoices = engine.RedoChoices

// PlanRedoWith is [Admin.PlanRedo] with the names of steps that keep their results, and of steps that run again.
// Pass the plan to [Admin.Redo].
func (a *Admin) PlanRedoWith(ctx context.Context, id, from string, choices RedoChoices) (*RedoPlan, error) {
	return a.PlanRedo(engine.WithRedoOptions(ctx, engine.RedoOptions{RedoChoices: choices}), id, from)
}

// PlanRedo returns what [Admin.Redo] would do, or the reason for which it would refuse. It changes nothing.
func (a *Admin) PlanRedo(ctx context.Context, id, from string) (plan *RedoPlan, err error) {
	err = a.on(id, "redo", func(op engine.Operator, id engine.ID) error {
		plan, err = op.PlanRedo(ctx, id, from)
		return err
	})
	return plan, err
}

// Redo lets the run of a workflow repeat its steps from the step with a name on. The run may wait, be parked or have ended,
// unless it was canceled. Earlier results stay, but if the end of the run has undone an earlier step, the redo begins there. The effects of
// the later steps are first undone. Those without an undo follow their [Declaration]. If a step has neither, Redo needs your choice
// for it, in a plan from [Admin.PlanRedoWith]. An action that may have happened keeps its key.
//
// If from is empty, the run is replayed on the present code, and continues where it is. With a plan from [Admin.PlanRedo], Redo
// returns an error unless it would do just that. The plan may be nil.
func (a *Admin) Redo(ctx context.Context, id, from string, plan *RedoPlan) error {
	digest := ""
	if plan != nil {
		digest, ctx = plan.Digest, engine.WithRedoOptions(ctx, engine.RedoOptions{RedoChoices: plan.Choices})
	}
	return a.on(id, "redo", func(op engine.Operator, id engine.ID) error { return op.Redo(ctx, id, from, digest) })
}
