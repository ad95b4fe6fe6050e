package v1

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/human"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// Redo is the body of POST /v1/invocations:redo. It has either ids or a filter, which selects the parked and the failed runs
// unless it has a status.
type Redo struct {
	IDs    []string          `json:"ids,omitempty"`
	Filter map[string]string `json:"filter,omitempty"`
	DryRun bool              `json:"dry_run,omitempty"`
	// From names the first step that runs again. Without it a run is replayed, and continues where it is.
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

// sideBySide calls do for the numbers below n, redosAtOnce at a time.
func sideBySide(n int, do func(int)) {
	turns := make(chan struct{}, redosAtOnce)
	var all sync.WaitGroup
	for i := range n {
		turns <- struct{}{}
		all.Go(func() {
			do(i)
			<-turns
		})
	}
	all.Wait()
}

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
	series := orderFirings(chosen)
	sideBySide(len(series), func(n int) {
		for _, i := range series[n] {
			var err error
			if plans[i], err = h.redoOne(r.Context(), chosen[i].ID, &in); err != nil {
				refusals[i] = h.redoRefusal(r.Context(), chosen[i].ID, err)
			}
		}
	})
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

// orderFirings sorts the firings of each schedule among some runs by their times, and returns the indexes of the runs that have to be redone
// one after the other. Runs get their places in the order of their redos, and a client that redoes in parts follows the order of the plans.
func orderFirings(runs []ActedOn) (series [][]int) {
	bySchedule := map[string][]int{}
	for i := range runs {
		if schedule, _ := engine.FiringOfRun(runs[i].actor); schedule != "" {
			bySchedule[schedule] = append(bySchedule[schedule], i)
		} else {
			series = append(series, []int{i})
		}
	}
	due := func(run ActedOn) time.Time {
		_, t := engine.FiringOfRun(run.actor)
		return t
	}
	for _, indexes := range bySchedule {
		var firings []ActedOn
		for _, i := range indexes {
			firings = append(firings, runs[i])
		}
		slices.SortFunc(firings, func(x, y ActedOn) int { return due(x).Compare(due(y)) })
		for n, i := range indexes {
			runs[i] = firings[n]
		}
		series = append(series, indexes)
	}
	return series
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
	if plan.FailsAgain {
		return nil, errFailsAgain(plan)
	}
	return plan, op.Redo(ctx, id, in.From, cmp.Or(in.Digests[text], plan.Digest))
}

// errFailsAgain refuses a redo that would count as done, and change nothing.
func errFailsAgain(plan *engine.RedoPlan) error {
	const text = "no step would run again, and on the deployed code the run would stop with the same error. Deploy a fix first, or "
	if step := keptRefusalIn(plan); step != "" {
		return fmt.Errorf(text+"repeat the failed step with --from %s if no later step replaced it", shell.Word(step))
	}
	return errors.New(text + "name a step to repeat with --from")
}

// keptRefusalIn also looks at the children, since the redo of a parent takes the name of a child's step.
func keptRefusalIn(plan *engine.RedoPlan) string {
	step := plan.KeptRefusal
	for i := range plan.Children {
		step = cmp.Or(step, keptRefusalIn(&plan.Children[i]))
	}
	return step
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

// RedoGroup counts the runs whose plans differ only in the ids that the names of their steps contain.
type RedoGroup struct {
	// Plan is that of the run with the lowest id. If other runs share it, it has * in place of those ids.
	Plan  engine.RedoPlan `json:"plan"`
	Count int             `json:"count"`
}

// GroupPlans returns the groups of some plans.
func GroupPlans(plans []engine.RedoPlan) []RedoGroup {
	usages := make([]human.Usage, len(plans))
	for i := range plans {
		usages[i] = human.Usage{Names: appendStepNames(nil, &plans[i]), Runs: 1}
	}
	patterns := human.Patterns(usages)
	members := map[string][]*engine.RedoPlan{}
	for i := range plans {
		shape := shapeOfPlan(withPatterns(plans[i], patterns))
		members[shape] = append(members[shape], &plans[i])
	}
	groups := make([]RedoGroup, 0, len(members))
	for _, shape := range slices.Sorted(maps.Keys(members)) {
		first := slices.MinFunc(members[shape], func(x, y *engine.RedoPlan) int { return cmp.Compare(x.Run, y.Run) })
		group := RedoGroup{*first, len(members[shape])}
		if group.Count > 1 {
			group.Plan = withPatterns(*first, patterns)
		}
		groups = append(groups, group)
	}
	return groups
}

func appendStepNames(names []string, plan *engine.RedoPlan) []string {
	names = append(names, plan.From, plan.KeptRefusal)
	for _, step := range plan.Steps {
		if names = append(names, step.Name); step.Choose != "" && step.Choose != step.Name {
			names = append(names, step.Choose)
		}
		if step.Below != nil {
			names = appendStepNames(names, &engine.RedoPlan{Steps: step.Below})
		}
	}
	for i := range plan.Children {
		names = appendStepNames(names, &plan.Children[i])
	}
	return names
}

// withPatterns returns a plan with patterns for its names. Steps and children that thereby become equal are listed once.
func withPatterns(plan engine.RedoPlan, patterns map[string]string) engine.RedoPlan {
	steps, children := plan.Steps, plan.Children
	plan.From, plan.Steps, plan.Children = patterns[plan.From], nil, nil
	plan.KeptRefusal = patterns[plan.KeptRefusal]
	listed := map[string]bool{}
	isRepeated := func(shape string) bool {
		repeated := listed[shape] && strings.Contains(shape, "*")
		listed[shape] = true
		return repeated
	}
	for _, step := range steps {
		if step.Name = patterns[step.Name]; step.Choose != "" {
			step.Choose = patterns[step.Choose]
		}
		step.Below = withPatterns(engine.RedoPlan{Steps: step.Below}, patterns).Steps
		if shape, _ := json.Marshal(step); !isRepeated(string(shape)) { // a step always encodes
			plan.Steps = append(plan.Steps, step)
		}
	}
	for _, child := range children {
		if child = withPatterns(child, patterns); !isRepeated(shapeOfPlan(child)) {
			plan.Children = append(plan.Children, child)
		}
	}
	return plan
}

// shapeOfPlan returns a text that is equal for the equal plans of different runs of a workflow.
func shapeOfPlan(plan engine.RedoPlan) string {
	var children strings.Builder
	for _, child := range plan.Children {
		children.WriteString(shapeOfPlan(child))
	}
	plan.Run, _, _ = strings.Cut(plan.Run, "/")
	plan.ID, plan.Digest, plan.Children = "", "", nil
	shape, _ := json.Marshal(plan) // a plan always encodes
	return string(shape) + "[" + children.String() + "]"
}
