package v1

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// sortForResume puts the oldest invocation of a list first, so that the requests of each actor keep their order. A dry run has the
// opposite order, like all lists, and its client resumes the last item first.
func sortForResume(list []ActedOn, dryRun bool) {
	slices.SortStableFunc(list, func(a, b ActedOn) int { return cmp.Compare(b.place, a.place) })
	if !dryRun {
		slices.Reverse(list)
	}
}

// isDoneAlready reports whether a resume without options was refused only because the invocation has been resumed since its selection,
// as a callee is by the resume of its run.
func (in *Resume) isDoneAlready(ctx context.Context, op engine.Operator, id engine.ID, parkedAs string, refusal error) bool {
	if !errors.Is(refusal, engine.ErrNotFound) || in.Accept != "" || len(in.Keep)+len(in.Repeat)+len(in.ClearProgress) > 0 {
		return false
	}
	now, err := op.Invocation(ctx, id)
	return err == nil && now.Status != engine.StatusCanceled && strings.HasPrefix(parkedAs, now.Identity()) && parkedAs != now.State()
}

// plansOfResume returns Acted.Plans. It leaves out the runs that repeat nothing, and those that have continued since their selection.
func (h *Handler) plansOfResume(ctx context.Context, chosen []ActedOn) ([]RedoGroup, error) {
	ctx = engine.WithRedoOptions(ctx, engine.RedoOptions{Resume: true})
	plans, refusals := make([]engine.RedoPlan, len(chosen)), make([]error, len(chosen))
	sideBySide(len(chosen), func(i int) {
		id, err := h.parseID(chosen[i].ID)
		if in := chosen[i].Invocation; err != nil || in == nil || in.Status != engine.StatusParked || id != h.rt.Session().Origin().RunID(engine.Actor{Type: in.Type, ID: in.Actor}) {
			return
		}
		if plan, err := h.rt.Session().Operator().PlanRedo(ctx, id, ""); err == nil {
			plans[i] = *plan
			plans[i].Digest = "" // only a redo takes one
		} else if engine.CodeOf(err).Retryable() {
			refusals[i] = err
		}
	})
	return GroupPlans(slices.DeleteFunc(plans, func(p engine.RedoPlan) bool { return p.Steps == nil })), cmp.Or(refusals...)
}
