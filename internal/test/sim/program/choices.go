package program

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A run goes back over a step without an undo or a declaration only after an operator's choice. This file has the operator who
// makes that choice, and the check that no other charge happens twice.

// redoChoices returns the choices with which an operator begins a redo.
func (w *world) redoChoices() (c engine.RedoChoices) {
	if w.p.Declares && w.choose.IntN(2) == 0 {
		c.Keep = []string{"*.*", "charge*"} // all but the lock and the delegates
	}
	return c
}

// planAnswering plans a redo, and answers the questions of the plan until it has none. It returns the context with these choices.
func (w *world) planAnswering(id engine.ID, from string, c engine.RedoChoices) (context.Context, *engine.RedoPlan, error) {
	for {
		ctx := engine.WithRedoOptions(context.Background(), engine.RedoOptions{RedoChoices: c})
		plan, err := w.life.checker.Operator().PlanRedo(ctx, id, from)
		if err != nil || plan.Undecided() == nil {
			return ctx, plan, err
		}
		c = w.answered(c, plan.Undecided())
	}
}

var chargeName = regexp.MustCompile(`^(\d+\.\d+[a-z]?|charge\d+)$`)

// answered adds a choice for each name. The operator repeats every third charge that no release renames, and keeps all other steps.
func (w *world) answered(c engine.RedoChoices, names []string) engine.RedoChoices {
	w.res.Choices++
	for _, name := range names {
		if w.choose.IntN(3) == 0 && chargeName.MatchString(name) {
			c.Repeat = append(slices.Clip(c.Repeat), name)
		} else {
			c.Keep = append(slices.Clip(c.Keep), name)
		}
	}
	return c
}

// resumeAnswering resumes a run that asks about some steps, and reports whether Pawl has accepted the choices.
func (w *world) resumeAnswering(id engine.ID) bool {
	ctx, plan, err := w.planAnswering(id, "", engine.RedoChoices{})
	return err == nil && w.mayRedo(plan) && !ordersSecondCharge(plan) && w.redoAsPlanned(ctx, id, "", plan)
}

// action returns the name of a charge's action without its number.
func (c *charge) action() string {
	return engine.StepName(c.name[strings.LastIndex(c.name, ":")+1:])
}

// isChosen reports whether an operator has chosen to repeat a charge, from a plan that named it.
func (c *charge) isChosen() bool { return slices.Contains(c.by[0].repeats, c.action()) }

// isChosenCall reports whether an operator has chosen to repeat a call, or a call above it, from a plan that named that call.
func (c *checker) isChosenCall(v *invocation) bool {
	for ; v != nil && v.origin != nil; v = v.origin {
		if v.once != 0 && slices.Contains(v.origin.repeats, c.actorOf(v.script).String()+"."+c.p.methodOf(v.script)) {
			return true
		}
	}
	return false
}

// checkAsked checks that a run has not made a charge a second time, unless an operator has chosen that. A report is no excuse.
func (c *checker) checkAsked(x *charge, earlier []*charge) {
	isSame := func(y *charge) bool { return y.by[0] == x.by[0] && y.action() == x.action() }
	if x.by[0].isRun && !x.isChosen() && slices.ContainsFunc(earlier, isSame) {
		c.wrong("going back: %s has paid the debt %s again, and no operator has chosen that", x.name, x.debt)
	}
}
