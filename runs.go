package pawl

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// SetLabel sets a label of the present run of a [Workflow], by which lists find the run for as long as it keeps its id. An empty
// value removes the label. A label is no step, so a release may add it for open runs. Unlike [WithLabel] it is not passed on.
//
// A run may use 32 keys, and a key or a value has at most 256 bytes; beyond that SetLabel returns [ErrTooLarge]. In an action
// and outside of workflows it returns [ErrBadMethod].
func SetLabel(ctx context.Context, key, value string) error {
	run := runOf(ctx)
	if run == nil {
		return misuse(ErrBadMethod, errors.New("only the code of a workflow can set a label, outside of its actions. "+
			"To find actors, put an index on a durable field and use pawl.Find"))
	}
	return run.SetLabel(key, value)
}

// Runs iterates over the runs of the workflow that a query selects, the last changed first. It sets the query's Type and Method.
// An error ends the iteration. The result is not recorded, so a workflow calls Runs in an action. A query with an ID reads only
// the run with that id, so a status page can get the status and the labels of that run at any number of runs.
// For a list on a web page, use [Workflow.Page].
//
//	for run, err := range Order.Runs(ctx, pawl.Query{Label: "customer=ann", At: "ship"}) {
func (w Workflow[In, Out]) Runs(ctx context.Context, q Query) iter.Seq2[Invocation, error] {
	o, err := originOfView(ctx)
	if err != nil {
		return func(yield func(Invocation, error) bool) { yield(Invocation{}, err) }
	}
	return o.app.Admin().Invocations(ctx, w.narrow(q))
}

// narrow restricts a query to the runs of the workflow.
func (w Workflow[In, Out]) narrow(q Query) Query {
	q.Type, q.Method, q.onlyRuns = string(w), engine.WorkflowMethod, true
	return q
}

// Step is a step of a workflow's run, as [Workflow.Steps] returns it.
type Step struct {
	Name   string // "remind", and "remind#2" when the name comes again
	Form   string // action, call, tell, offer, schedule, cancel, delegate, sleep or question
	Status Status // queued, running, waiting, retrying, parked, done, failed or canceled
	ID     string // idempotency key of an action, or id of the invocation of a call, a tell or a delegate

	Input   json.RawMessage // an input of up to 120 bytes
	Excerpt string          // the beginning of a longer input
	Value   json.RawMessage // a result of up to 4 KiB
	Size    int             // the bytes of a longer result
	Error   string          // of the step, or of its last try while it is retrying
	Doubt   bool            // the action has no result, and may have happened
	Tries   int             // of an action
	// Progress is what an action without a value has saved last with [SaveProgress], as JSON of up to 4 KiB.
	Progress json.RawMessage
	// Settled says which operator has settled the action last, and how, or with which two inputs an accepted difference has sent its key.
	Settled string

	Began time.Time
	Ended time.Time
	Until time.Time // end of an open sleep, expiry of an open question, or next try of an action
}

// Steps returns the steps of the run with an id, in the order of their beginnings, since its start or its last tail call. A run
// that has ended has them for as long as it keeps its id ([Keep]). Steps returns [ErrNotFound] if there is no such run. The result is
// not recorded, so a workflow calls Steps in an action.
func (w Workflow[In, Out]) Steps(ctx context.Context, id string) ([]Step, error) {
	o, err := originOfView(ctx)
	if err != nil {
		return nil, err
	}
	t, err := dispatch.Timeline[report.Timeline](ctx, o.comp, w.Ref(id).actor())
	var steps []Step
	for _, s := range t.Steps {
		steps = append(steps, Step(s))
	}
	return steps, err
}

// originOfView is originOfUnrecorded for a read that neither waits nor has an effect, which an action may make too.
func originOfView(ctx context.Context) (origin, error) {
	app, _ := ctx.Value(appKey{}).(*App)
	if a := actionOf(ctx); a != nil && (app == nil || app == a.app) {
		return origin{app: a.app, comp: dispatch.From(ctx).Component()}, nil
	}
	return originOfUnrecorded(ctx, "runs and their steps differ in each replay: read them in an action")
}

// originOfUnrecorded is originOf for a request that a replay could not repeat. The code of a workflow gets the advice as an error.
func originOfUnrecorded(ctx context.Context, advice string) (origin, error) {
	if runOf(ctx) != nil {
		return origin{}, misuse(ErrBadMethod, errors.New(advice))
	}
	return originOf(ctx)
}
