package pawl

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/pawltype"
)

// RedoPlan says what [Admin.Redo] will do with each step of a run, and with its children.
type RedoPlan = pawltype.RedoPlan

// RedoChoices says, for steps without an undo or a [Declaration], whether a redo keeps or repeats them. See
// [Admin.PlanRedoWith].
type RedoChoices = pawltype.RedoChoices

// PlanRedoWith is [Admin.PlanRedo] with your choice of the steps that keep their results, and of those that run again.
// Pass the plan to [Admin.Redo].
func (a *Admin) PlanRedoWith(ctx context.Context, id, from string, choices RedoChoices) (*RedoPlan, error) {
	return a.PlanRedo(engine.WithRedoOptions(ctx, engine.RedoOptions{RedoChoices: choices}), id, from)
}

// PlanRedo is a dry run of [Admin.Redo]. It returns what Redo would do with each step, or why Redo would fail. It
// changes nothing.
func (a *Admin) PlanRedo(ctx context.Context, id, from string) (plan *RedoPlan, err error) {
	err = a.on(id, "redo", func(op engine.Operator, id engine.ID) error {
		plan, err = op.PlanRedo(ctx, id, from)
		return err
	})
	return plan, err
}

// Redo rewinds a run to the step named from, and runs it again from there, for example after a bad release. The run may
// be waiting, parked or ended, but not canceled.
//
// Steps before from keep their results. If the end of the run has undone one of them, the redo starts at that step
// instead. Pawl first runs the undos of the later steps. A step without an undo follows its [Declaration]. If it has
// neither, you must choose for it, in a plan from [Admin.PlanRedoWith]. An action that may have taken effect keeps its
// idempotency key.
//
// If from is empty, Pawl replays the run on the current code, and it continues where it is. The plan may be nil. With a
// plan from [Admin.PlanRedo], Redo returns an error unless it would still do exactly that.
func (a *Admin) Redo(ctx context.Context, id, from string, plan *RedoPlan) error {
	digest := ""
	if plan != nil {
		digest, ctx = plan.Digest, engine.WithRedoOptions(ctx, engine.RedoOptions{RedoChoices: plan.Choices})
	}
	return a.on(id, "redo", func(op engine.Operator, id engine.ID) error { return op.Redo(ctx, id, from, digest) })
}
