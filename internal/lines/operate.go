package lines

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// abilityOperate has the ops operate and label.
const abilityOperate = "operate"

// operation is a function of operators that applications reach with the op operate.
type operation func(ctx context.Context, c *dispatch.Component, input json.RawMessage) (any, error)

// operations has them by their names.
var operations = map[string]operation{
	"runs":  withInput(listRuns),
	"steps": withInput(stepsOfRun),
	"redo":  withInput(redoRun),
	"undos": withInput(waitForUndos),
}

func operate(c *dispatch.Component, m *Message) waiter {
	return func(ctx context.Context) (*engine.Outcome, error) {
		do := operations[m.Name]
		if do == nil {
			return nil, errorf(engine.ErrNoMethod, "the operation %q is unknown here: use an engine that is as new as the SDK", m.Name)
		}
		value, err := do(ctx, c, m.Input)
		if err != nil {
			return nil, err
		}
		return valued(value), nil
	}
}

// withInput decodes the input of an operation. It refuses unknown members, since a filter without them would select too much.
func withInput[In any](do func(context.Context, *dispatch.Component, *In) (any, error)) operation {
	return func(ctx context.Context, c *dispatch.Component, input json.RawMessage) (any, error) {
		var in In
		d := json.NewDecoder(bytes.NewReader(input))
		d.DisallowUnknownFields()
		if err := d.Decode(&in); err != nil {
			return nil, errorf(engine.ErrBadPayload, "read the arguments: %v", err)
		}
		return do(ctx, c, &in)
	}
}

// runFilter selects runs of a workflow.
type runFilter struct {
	Workflow string            `json:"workflow"`
	ID       *string           `json:"id"`
	Status   engine.Status     `json:"status"`
	Labels   map[string]string `json:"labels"`
	At       string            `json:"at"`
	Release  string            `json:"release"`
	Limit    *int              `json:"limit"`
}

// The default and the bound of runFilter.Limit. A list is one line, so that it is one snapshot.
const usualRuns, mostRuns = 100, 10_000

func (f *runFilter) query() (q engine.Query, err error) {
	q = engine.Query{Type: f.Workflow, Method: engine.WorkflowMethod, OnlyRuns: true, Status: f.Status, At: f.At, Release: f.Release, Limit: *cmp.Or(f.Limit, new(usualRuns))}
	if q.Limit < 1 || q.Limit > mostRuns {
		return q, errorf(engine.ErrBadPayload, "the limit of a list of runs is from 1 to %d, and not %d", mostRuns, q.Limit)
	}
	if f.ID != nil {
		if q.ID = *f.ID; q.ID == "" { // it would select all runs
			return q, errorf(engine.ErrBadPayload, "the id of a run is empty")
		}
	}
	for status := range strings.SplitSeq(string(f.Status), ",") {
		if f.Status != "" && !slices.Contains(engine.Statuses, engine.Status(status)) {
			return q, errorf(engine.ErrBadPayload, "the status %q is none of %v", status, engine.Statuses)
		}
	}
	q.Labels, err = engine.LabelFilter(f.Labels)
	return q, err
}

// listedRun is an item of the operation runs.
type listedRun struct {
	ID      string            `json:"id"`
	Status  engine.Status     `json:"status"`
	Why     string            `json:"why"`
	Labels  map[string]string `json:"labels"`
	At      []string          `json:"at"`
	Release string            `json:"release"`
	Created time.Time         `json:"created"`
	Ended   time.Time         `json:"ended,omitzero"`
}

func listRuns(ctx context.Context, c *dispatch.Component, f *runFilter) (any, error) {
	q, err := f.query()
	if err != nil {
		return nil, err
	}
	list := []listedRun{}
	for in, err := range c.Invocations(ctx, q) {
		if err != nil {
			return nil, err
		}
		list = append(list, listedRun{in.Request.Actor.ID, in.Status, in.Why, maps.Collect(in.Labels.All), append([]string{}, in.At...), in.Release, in.Request.Created, in.Ended})
	}
	return list, nil
}

// runName names a run.
type runName struct {
	Workflow string `json:"workflow"`
	ID       string `json:"id"`
}

func stepsOfRun(ctx context.Context, c *dispatch.Component, run *runName) (any, error) {
	t, err := dispatch.Timeline[report.Timeline](ctx, c, engine.Actor{Type: run.Workflow, ID: run.ID})
	return t.Steps, err
}

// redoInput is the input of the operation redo.
type redoInput struct {
	runName
	engine.RedoChoices
	From   string `json:"from"`
	DryRun bool   `json:"dry_run"`
	Digest string `json:"digest"`
}

func redoRun(ctx context.Context, c *dispatch.Component, in *redoInput) (any, error) {
	run, op := engine.Actor{Type: in.Workflow, ID: in.ID}, c.Session().Operator()
	id := c.Session().Origin().RunID(run)
	ctx = engine.WithRedoOptions(ctx, engine.RedoOptions{RedoChoices: in.RedoChoices})
	plan, err := op.PlanRedo(ctx, id, in.From)
	if err == nil && !in.DryRun {
		err = op.Redo(ctx, id, in.From, cmp.Or(in.Digest, plan.Digest))
	}
	if err != nil && engine.CodeOf(err) == "" {
		err = errorf(engine.ErrBadMethod, "redo %v: %v", run, err)
	}
	return plan, err
}
