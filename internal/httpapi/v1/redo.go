package v1

import (
	"cmp"
	"context"
	"net/http"
	"sync"

	"github.com/pawl-go/pawl/engine"
)

// Redo is the body of POST /v1/invocations:redo. It has either ids or a filter, which selects the parked and the failed runs
// unless it has a status.
type Redo struct {
	IDs    []string          `json:"ids,omitempty"`
	Filter map[string]string `json:"filter,omitempty"`
	DryRun bool              `json:"dry_run,omitempty"`
	// From names the first step that runs again. Without it a run is replayed, and goes on where it is.
	From string `json:"from,omitempty"`
	// Keep and Repeat are the operator's choices: see engine.RedoChoices.
	Keep   []string `json:"keep,omitempty"`
	Repeat []string `json:"repeat,omitempty"`
	// ClearProgress names the actions that begin without their saved progress: see engine.WithClearProgress.
	ClearProgress []string `json:"clear_progress,omitempty"`
	// Again also redoes the runs that would be in Redone.Already.
	Again bool `json:"again,omitempty"`
	// Digests has the digests of a dry run's plans by their ids. A run whose plan has changed since is refused.
	Digests map[string]string `json:"digests,omitempty"`
}

// Redone is the answer to a Redo: the plans of the runs, and the reasons for which others are refused, by their ids.
type Redone struct {
	Items   []engine.RedoPlan   `json:"items"`
	Refused map[string]*Problem `json:"refused,omitempty"`
	DryRun  bool                `json:"dry_run,omitempty"`
	// Already has the runs that a request for several runs leaves alone, since they were redone from the same step, and are neither
	// parked nor failed. So an interrupted request can be repeated.
	Already []engine.RedoPlan `json:"already,omitempty"`
	// Groups sums up the plans of a dry run.
	Groups []RedoGroup `json:"groups,omitempty"`
}

// redosAtOnce is the number of runs that are redone side by side, so that they share flushes.
const redosAtOnce = 64

// redo serves POST /v1/invocations:redo.
func (h *Handler) redo(w http.ResponseWriter, r *http.Request) error {
	var in Redo
	if err := body(r, &in); err != nil {
		return err
	}
	if len(in.Filter) > 0 && in.Filter["method"] == "" {
		in.Filter["method"] = engine.WorkflowMethod
	}
	stopped := func(s engine.Status) bool { return s == engine.StatusParked || s == engine.StatusFailed }
	chosen, err := h.chosen(r.Context(), &Many{IDs: in.IDs, Filter: in.Filter}, &bulk{on: stopped, namedReports: true})
	if err != nil {
		return err
	}
	plans, refusals := make([]*engine.RedoPlan, len(chosen)), make([]*Problem, len(chosen))
	turns := make(chan struct{}, redosAtOnce)
	var all sync.WaitGroup
	for i := range chosen {
		turns <- struct{}{}
		all.Go(func() {
			var err error
			if plans[i], err = h.redoOne(r.Context(), chosen[i].ID, &in); err != nil {
				refusals[i] = h.redoRefusal(r.Context(), chosen[i].ID, err)
			}
			<-turns
		})
	}
	all.Wait()
	out := Redone{Items: []engine.RedoPlan{}, Refused: map[string]*Problem{}, DryRun: in.DryRun}
	for i, refusal := range refusals {
		switch {
		case refusal != nil:
			out.Refused[chosen[i].ID] = refusal
		case !plans[i].Redone.IsZero():
			out.Already = append(out.Already, *plans[i])
		default:
			out.Items = append(out.Items, *plans[i])
		}
	}
	if in.DryRun {
		out.Groups = GroupPlans(out.Items)
	}
	return respond(w, http.StatusOK, out)
}

func (h *Handler) redoOne(ctx context.Context, text string, in *Redo) (*engine.RedoPlan, error) {
	id, err := h.parseID(text)
	if err != nil {
		return nil, err
	}
	ctx = engine.WithRedoOptions(engine.WithClearProgress(ctx, in.ClearProgress), engine.RedoOptions{
		RedoChoices: engine.RedoChoices{Keep: in.Keep, Repeat: in.Repeat}, Once: len(in.IDs) != 1 && !in.Again && in.Digests[text] == "",
	})
	op := h.rt.Session().Operator()
	plan, err := op.PlanRedo(ctx, id, in.From)
	if err != nil || in.DryRun || !plan.Redone.IsZero() {
		return plan, err
	}
	return plan, op.Redo(ctx, id, in.From, cmp.Or(in.Digests[text], plan.Digest))
}

// redoRefusal describes why a run is not redone. Its Actor is the name of that run.
func (h *Handler) redoRefusal(ctx context.Context, text string, cause error) *Problem {
	p := problemOf(refused(cause))
	if id, err := h.parseID(text); err == nil {
		if info, err := h.rt.Session().Operator().Invocation(ctx, id); err == nil {
			p.Actor = info.Request.Actor.String()
		}
	}
	return p
}
