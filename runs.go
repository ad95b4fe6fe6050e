package pawl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/pawltype"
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

// Step is a step of a workflow's run, as [Workflow.Steps] returns it.
type Step struct {
	Name   string // "remind", and "remind#2" when the name comes again
	Form   string // "action", "call", "tell", "append", "offer", "schedule", "cancel", "delegate", "sleep" or "question"
	Status Status // queued, running, waiting, retrying, parked, done, failed or canceled
	ID     string // idempotency key of an action, or id of the invocation of a call, a tell or a child

	Input   json.RawMessage // an input of up to 120 bytes
	Excerpt string          // the beginning of a longer input
	Value   json.RawMessage // a result of up to 4 KiB
	Size    int             // the bytes of a longer result
	Head    string          // the beginning of that result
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
		steps = append(steps, Step(view.InUTC(s)))
	}
	return steps, err
}

// RunPage is one page of a list of runs, as [Workflow.Page] returns it.
type RunPage[In, Out any] struct {
	Runs []ListedRun[In, Out]
	Next string // [Query.Cursor] for the next page; empty if no run follows. It needs no escapes in a URL
}

// ListedRun is a run on a [RunPage]. [Invocation] explains the fields from Status to Ended.
type ListedRun[In, Out any] struct {
	ID      string // as it was passed to [Workflow.Start]
	Status  Status
	Why     string
	Labels  map[string]string
	At      []string
	Release string
	Created time.Time
	Ended   time.Time

	// The remaining fields are zero without [Query.Values].
	Input  In    // of the start, or of the last tail call
	Result Out   // of a run that is done
	Err    error // with which the run has ended or was parked
	// Unreadable says why Input or Result is zero: the value does not decode as its type, or the history has dropped that value of an ended run.
	Unreadable string
}

// Page returns one page of the runs that match q, for example for a list on a web page. To get the next page, pass
// [RunPage.Next] as the cursor:
//
//	page, err := Order.Page(ctx, pawl.Query{Label: "customer=ann", Limit: 20, Cursor: r.FormValue("cursor")})
//
// A page has up to [Query.Limit] runs, which is 100 by default and at most 10,000, and ends early after 4 MiB. A run
// that changes between two pages moves to the first page, so you may miss it; docs/guides/runs.md shows how to get
// every run. Page returns [ErrBadPayload] for a malformed cursor.
func (w Workflow[In, Out]) Page(ctx context.Context, q Query) (RunPage[In, Out], error) {
	o, err := originOfView(ctx)
	if err != nil {
		return RunPage[In, Out]{}, err
	}
	q.Limit = cmp.Or(q.Limit, view.UsualRuns)
	eq, err := w.narrow(q).forEngine(o.comp.Session())
	if err = cmp.Or(err, view.CheckRunLimit(q.Limit)); err != nil {
		return RunPage[In, Out]{}, err
	}
	eq.WithoutValues = !q.Values
	runs := []ListedRun[In, Out]{}
	next, err := view.ReadPage(ctx, o.comp.Invocations, eq, view.RunPageBytes, func(in *engine.Info) (size int, err error) {
		run := ListedRun[In, Out]{
			ID: in.Request.Actor.ID, Status: in.Status, Why: in.Why, Labels: view.LabelsOf(in),
			At: in.At, Release: in.Release, Created: in.Request.Created.UTC(), Ended: in.Ended.UTC(),
		}
		if q.Values {
			if err = view.AddInput(ctx, o.comp.Session().Operator(), in); err == nil {
				err = o.comp.Fetch(ctx, in.Request.Actor).WhileKept(large.Limit).Info(in)
			}
			size = run.setValues(o.app.cfg.Codec, in)
		}
		runs = append(runs, run)
		return size + len(run.ID) + len(in.Why) + len(in.Labels) + len(in.Request.Labels), err
	})
	if err != nil {
		return RunPage[In, Out]{}, fmt.Errorf("list runs: %w", err)
	}
	return RunPage[In, Out]{Runs: runs, Next: next}, nil
}

// Query filters a list of invocations or runs. An empty field matches everything. A query with ID, Since or Until also
// searches the history, which keeps ended invocations for 7 days by default.
type Query struct {
	Type, ID, Method string // type and id of the actor, and its method
	Status           Status
	Root             string    // id of the outermost caller
	Key              string    // idempotency key
	Since            time.Time // created, ended or parked at this time or later
	Until            time.Time // created before this time
	By               TimeOf    // the one time that Since and Until compare, so that adjacent ranges do not overlap
	Limit            int       // maximum number of results; 0 for no limit, or for 100 in a page
	Cursor           string    // [RunPage.Next] of the page before
	Values           bool      // lets [Workflow.Page] read inputs, results and errors, and other lists values above 4 MiB

	// The next three fields select only runs of workflows.
	Label   string // "customer=ann": see [SetLabel]. Several labels have commas between them; write a comma or a % in a value as in a URL
	At      string // one of [Invocation.At]; "remind" also selects "remind#2"
	Release string // [Invocation.Release], or "none"

	onlyRuns bool
}

// TimeOf names a time of an invocation, for [Query.By].
type TimeOf = pawltype.TimeOf

// The values of TimeOf.
const (
	ByCreated = pawltype.TimeOfCreation
	ByEnded   = pawltype.TimeOfEnd // it selects no invocation that is open or parked
)

// Status is the state of an invocation.
type Status = pawltype.Status

// The values of Status.
const (
	StatusScheduled = pawltype.StatusScheduled // a delayed request that is not due yet
	StatusQueued    = pawltype.StatusQueued    // it waits for its turn
	StatusRunning   = pawltype.StatusRunning   // its method runs
	StatusWaiting   = pawltype.StatusWaiting   // it waits for a call or an event, or is a workflow that waits on disk
	StatusRetrying  = pawltype.StatusRetrying  // an attempt has failed; the next one is due, or runs
	StatusParked    = pawltype.StatusParked    // paused until a fix or an operator's command; Why has the cause
	StatusFailed    = pawltype.StatusFailed    // ended with an error, which its caller has received
	StatusDone      = pawltype.StatusDone      // ended with a value
	StatusCanceled  = pawltype.StatusCanceled  // canceled by code, by an operator, or because its caller failed
)

// Invocation describes a run of a workflow or a request to an actor, with its current or last step. The HTTP API and
// the command line show the same fields.
type Invocation struct {
	ID     string
	Type   string // type of the actor
	Actor  string // id of the actor
	Method string
	Status Status
	// Why is a sentence for people. It says what the invocation is waiting for, or with which error it ended.
	Why string

	Attempts    int       // attempts of the step, including the current one
	Lost        int       // attempts during which the process has died
	LastError   string    // error of the last failed attempt
	NextAttempt time.Time // time of the next attempt, after a failed one
	// Action is the action that failed and is being retried, and Tries is the number of its failed attempts. LastError
	// and NextAttempt then refer to that action.
	Action string
	Tries  int

	Created     time.Time     // time of the request
	Due         time.Time     // time for which a delayed request or a firing is scheduled
	Deadline    time.Time     // time at which it is canceled, by [Within]
	SleepsUntil time.Time     // end of the first sleep for which the run of a workflow waits on disk
	Began       time.Time     // beginning of the last attempt
	Ran         time.Duration // duration of that attempt so far
	Ended       time.Time

	// HeldBy is the root cause of a wait: the invocation that blocks this one, directly or through others, and that
	// itself waits for no other.
	HeldBy struct {
		ID     string
		Type   string
		Actor  string
		Method string
		Status Status
	}
	Before   int      // earlier requests for the same actor, counted up to 100
	WaitsFor []string // ids of the invocations that hold the actor
	Callees  []string // ids of its calls that have not ended
	Paused   bool     // whether an operator has paused the actor
	Missing  string   // type or method that no worker has: "Order.GiveUp"

	// Progress describes a wait for several events or for children. Otherwise Total is 0.
	Progress struct {
		All      bool // whether it waits for all answers, or for the first
		Total    int
		Answered int // with a value or an error
		Failed   int // those of them with an error
		// Open and Failures name the open and the failed waits, with up to 20 children each. In a list of invocations,
		// Open has no children.
		Open, Failures []Part
	}
	DelegateOf   string // id of the invocation that waits for this child, if it is one
	DelegateName string

	// The next four fields belong to the run of a [Workflow].
	Labels  map[string]string // those of [SetLabel], and those of its start ([WithLabel]) without the trace context
	Release string            // [Config.Version] of the worker that started it
	At      []string          // names of up to 20 steps at which it works or waits; of a parked or failed run, where it has stopped
	Steps   int               // number of the steps that it has started, while it is open or after it has failed

	Form      string // "call", "nested" (a call made by a method) or "tell"
	Step      int    // number of the step, from 1; each tail call begins a new one
	Caller    string // id of the invocation that waits for this one, if any
	Root      string // id of the outermost caller, if any
	Undoes    string // of an undo: its [UndoneID]
	Component string // name of the worker on which the actor is placed

	OpenUndos []string // of a run that has ended: ids of its undos that have not ended; see [Workflow.WaitUndos]

	Input json.RawMessage // argument; {"base64": "..."} if it is not JSON
	Value json.RawMessage // result, in the same form
	Err   error           // error with which it has ended or was parked
}

// Part is an event or a child that an invocation waits for. It has the Name, and for a child the id of its invocation
// in the field Delegate.
type Part = pawltype.Part

// narrow restricts a query to the runs of the workflow.
func (w Workflow[In, Out]) narrow(q Query) Query {
	q.Type, q.Method, q.onlyRuns = string(w), engine.WorkflowMethod, true
	return q
}

// originOfView is originOfUnrecorded for a read that neither waits nor has an effect, which an action may make too.
func originOfView(ctx context.Context) (origin, error) {
	return originOfQuery(ctx, "the list of runs and their steps can change between replays, so a workflow cannot read them directly: read them in an action")
}

// originOfUnrecorded is originOf for a request that a replay could not repeat. The code of a workflow gets the advice as an error.
func originOfUnrecorded(ctx context.Context, advice string) (origin, error) {
	if runOf(ctx) != nil {
		return origin{}, misuse.New(ErrBadMethod, errors.New(advice))
	}
	return originOf(ctx)
}

// setValues decodes the input and the outcome, and returns their recorded size.
func (r *ListedRun[In, Out]) setValues(c Codec, in *engine.Info) (size int) {
	input, o := args.AsValue(in.Request.Payload), cmp.Or(in.Outcome, &engine.Outcome{})
	var badInput, badResult error
	r.Input, badInput = decodeOrZero[In](c, "input", input)
	r.Result, badResult = decodeOrZero[Out](c, "result", o.Value)
	if _, none := any(r.Input).(None); !none && len(input) == 0 && in.Status.Over() {
		badInput = errors.New("the history has no input of this run")
	}
	if err := errors.Join(badInput, badResult); err != nil {
		r.Unreadable = err.Error()
	}
	if f := o.Failure; f != nil {
		r.Err, size = errorOf(f), len(f.Message)+len(f.Detail)
	}
	return size + len(input) + len(o.Value)
}

// decodeOrZero is valuecodec.DecodeAs without the parts that were decoded before an error.
func decodeOrZero[T any](c Codec, what string, b []byte) (zero T, _ error) {
	if large.Is(b) {
		return zero, fmt.Errorf("the history no longer keeps the %s of this run, which had %d bytes", what, large.Size(b))
	}
	v, err := valuecodec.DecodeAs[T](c, b)
	if err != nil {
		return zero, fmt.Errorf("decode %s: %w", what, err)
	}
	return v, nil
}

// largestValue returns the size up to which a list of invocations reads their values.
func (q Query) largestValue() int {
	if q.Values {
		return large.Limit
	}
	return large.Inspected
}

func (q Query) forEngine(s engine.Session) (engine.Query, error) {
	eq := engine.Query{
		Type: q.Type, ID: q.ID, Method: q.Method, Status: q.Status,
		Key: q.Key, Since: q.Since, Until: q.Until, By: q.By, Limit: q.Limit, At: q.At, Release: q.Release, OnlyRuns: q.onlyRuns,
	}
	var badLabel, badRoot, badCursor error
	eq.Labels, badLabel = engine.ParseLabelFilter(q.Label)
	eq.Behind, badCursor = view.ParseCursor(q.Cursor, s)
	if q.Root != "" {
		eq.Root, badRoot = parseID(q.Root)
	}
	return eq, cmp.Or(badLabel, badRoot, badCursor, view.CheckBy(q.By))
}

func invocationOf(info *engine.Info) Invocation {
	inv := Invocation(view.InUTC(view.Of(info)))
	if o := info.Outcome; o != nil && o.Failure != nil {
		inv.Err = errorOf(o.Failure)
	}
	return inv
}
