package lines

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// operation is a function of operators that applications reach with the op operate.
type operation func(ctx context.Context, c *dispatch.Worker, input json.RawMessage) (any, error)

// operations has them by their names.
var operations = map[string]operation{
	"runs":  withInput(listRuns),
	"page":  withInput(pageOfRuns),
	"steps": withInput(stepsOfRun),
	"redo":  withInput(redoRun),
	"undos": withInput(waitForUndos),
	"erase": withInput(erase),

	"schedules":         withInput(listSchedules),
	"pause_schedule":    withInput(pauseSchedule),
	"trigger_schedule":  withInput(triggerSchedule),
	"backfill_schedule": withInput(backfillSchedule),
}

func operate(c *dispatch.Worker, m *Message) waiter {
	return func(ctx context.Context) (*engine.Outcome, error) {
		do := operations[m.Name]
		if do == nil {
			return nil, errorf(engine.ErrNoMethod, "the operation %q is unknown here: use an engine that is as new as the SDK", m.Name)
		}
		value, err := do(ctx, c, m.Input)
		if err != nil {
			return nil, err
		}
		return answerOfQuery(value)
	}
}

// withInput decodes the input of an operation. It refuses unknown members, since a filter without them would select too much.
func withInput[In any](do func(context.Context, *dispatch.Worker, *In) (any, error)) operation {
	return func(ctx context.Context, c *dispatch.Worker, input json.RawMessage) (any, error) {
		var in In
		d := json.NewDecoder(bytes.NewReader(input))
		d.DisallowUnknownFields()
		if err := d.Decode(&in); err != nil {
			return nil, errorf(engine.ErrBadPayload, "read the arguments: %v", err)
		}
		return do(ctx, c, &in)
	}
}

// runName names a run.
type runName struct {
	Workflow string `json:"workflow"`
	ID       string `json:"id"`
}

func stepsOfRun(ctx context.Context, c *dispatch.Worker, run *runName) (any, error) {
	t, err := dispatch.Timeline[report.Timeline](ctx, c, engine.Actor{Type: run.Workflow, ID: run.ID})
	for i, step := range t.Steps {
		t.Steps[i] = view.InUTC(step)
	}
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

func redoRun(ctx context.Context, c *dispatch.Worker, in *redoInput) (any, error) {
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
