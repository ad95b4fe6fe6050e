package pawl

import (
	"encoding/json"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/pawltype"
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

func invocationOf(info *engine.Info) Invocation {
	inv := Invocation(view.Of(info))
	if o := info.Outcome; o != nil && o.Failure != nil {
		inv.Err = errorOf(o.Failure)
	}
	return inv
}
