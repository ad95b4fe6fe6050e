package pawl

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// SetLabel sets a searchable label on the current run of a [Workflow], such as customer=ann. [Workflow.Runs] can then
// find the run for as long as Pawl keeps it ([Keep]). An empty value removes the label.
//
// SetLabel is not a step, so you can add it to a workflow with open runs. Unlike [WithLabel], the label is not passed
// on to calls.
//
// A run may use 32 keys, and a key or a value has at most 256 bytes; beyond that the error is [ErrTooLarge]. In an
// action and outside of workflows the error is [ErrBadMethod].
func SetLabel(ctx context.Context, key, value string) error {
	run := runOf(ctx)
	if run == nil {
		return misuse.New(ErrBadMethod, errors.New("only the code of a workflow can set a label, outside of its actions. "+
			"To find actors, put an index on a durable field and use pawl.Find"))
	}
	return run.SetLabel(key, value)
}

// Runs iterates over the runs of this workflow that match q, most recently changed first. It ignores q.Type and
// q.Method. An error ends the iteration. For a list on a web page, use [Workflow.Page].
//
//	for run, err := range Order.Runs(ctx, pawl.Query{Label: "customer=ann", At: "ship"}) {
//
// A query with an ID reads only that run, so it is cheap enough for a status page. Inside a workflow, call Runs in an
// action, because its result is not recorded.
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
	Form   string // "action", "call", "tell", "offer", "schedule", "cancel", "delegate", "sleep" or "question"
	Status Status // queued, running, waiting, retrying, parked, done, failed or canceled
	ID     string // idempotency key of an action, or id of the invocation of a call, a tell or a child

	Input   json.RawMessage // an input of up to 120 bytes
	Excerpt string          // the beginning of a longer input
	Value   json.RawMessage // a result of up to 4 KiB
	Size    int             // the bytes of a longer result
	Error   string          // of the step, or of its last attempt while it is retrying
	Doubt   bool            // the action has no result, and may have happened
	Tries   int             // of an action
	// Progress is what an action without a value has saved last with [SaveProgress], as JSON of up to 4 KiB.
	Progress json.RawMessage
	// Settled says which operator last settled the action, and how. If an operator accepted a changed input, it names
	// the two inputs that were sent with the action's key.
	Settled string

	Began time.Time
	Ended time.Time
	Until time.Time // end of a sleep, expiry of a wait for an event, or next attempt of an action
}

// Steps returns the timeline of the run with the given id: its steps since its start or its last tail call, in the
// order in which they started. That also works after the run has ended, for as long as Pawl keeps it ([Keep]). It
// returns [ErrNotFound] if there is no such run.
//
// Inside a workflow, call Steps in an action, because its result is not recorded.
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
		return origin{app: a.app, comp: dispatch.From(ctx).Worker()}, nil
	}
	return originOfUnrecorded(ctx, "the list of runs and their steps can change between replays, so a workflow cannot read them directly: read them in an action")
}

// originOfUnrecorded is originOf for a request that a replay could not repeat. The code of a workflow gets the advice as an error.
func originOfUnrecorded(ctx context.Context, advice string) (origin, error) {
	if runOf(ctx) != nil {
		return origin{}, misuse.New(ErrBadMethod, errors.New(advice))
	}
	return originOf(ctx)
}
