package pawl

import (
	"encoding/json"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/httpapi/view"
)

// Status is the state of an invocation.
type Status = engine.Status

// The values of Status.
const (
	StatusScheduled = engine.StatusScheduled // a delayed request whose time has not come
	StatusQueued    = engine.StatusQueued    // its step has not begun
	StatusRunning   = engine.StatusRunning   // its method runs
	StatusWaiting   = engine.StatusWaiting   // its method waits for the outcome of a call, its next step for an answer, or its workflow on disk
	StatusRetrying  = engine.StatusRetrying  // an attempt has failed; the next one is due, or runs
	StatusParked    = engine.StatusParked    // an operator has to act: its attempts were given up, or it is a tell that ended with an error
	StatusFailed    = engine.StatusFailed    // ended with an error, which its caller has received
	StatusDone      = engine.StatusDone      // ended with a value
	StatusCanceled  = engine.StatusCanceled  // ended by a cancel, by an operator, or because its caller has failed
)

// Invocation describes an invocation and its current or last step. The HTTP API and the command
// line show the same fields.
type Invocation struct {
	ID     string
	Type   string // type of the actor
	Actor  string // id of the actor
	Method string
	Status Status
	// Why explains in words why the invocation has not ended, or with which error it has: "try
	// 12 at 14:03:22: connection refused", "no component has Order.GiveUp".
	Why string

	Attempts    int       // attempts of the step, including the current one
	Lost        int       // attempts during which the process has died
	LastError   string    // error of the last failed attempt
	NextAttempt time.Time // time of the next attempt, after a failed one
	// Action is the action that has failed and is tried again, and Tries the number of its failed
	// tries. LastError and NextAttempt are then those of its tries.
	Action string
	Tries  int

	Created     time.Time     // time of the request
	Due         time.Time     // time for which a delayed request or a firing is scheduled
	Deadline    time.Time     // time at which it is cancelled, by [Within]
	SleepsUntil time.Time     // end of the first sleep for which the run of a workflow waits on disk
	Began       time.Time     // beginning of the last attempt
	Ran         time.Duration // duration of that attempt so far
	Ended       time.Time

	// HeldBy is the invocation for which this one waits, directly or through others, and which
	// itself waits for none.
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
	Missing  string   // type or method that no component has: "Order.GiveUp"

	// Progress is that of a wait for several answers or for a delegate; else Total is 0.
	Progress struct {
		All      bool // whether it waits for all answers, or for the first
		Total    int
		Answered int // with a value or an error
		Failed   int // those of them with an error
		// Open and Failures name the questions, and up to 20 delegates each. In a list of
		// invocations, Open has no delegates.
		Open, Failures []Part
	}
	DelegateOf   string // id of the invocation that waits for this delegate, if it is one
	DelegateName string

	// The next four fields belong to the run of a [Workflow].
	Labels  map[string]string // those of [SetLabel], and those of its start ([WithLabel]) without the trace context
	Release string            // [Config.Version] of the component that has begun it
	At      []string          // names of up to 20 steps at which it works or waits; of a parked or failed run, where it has stopped
	Steps   int               // number of the steps that it has begun, while it is open or after it has failed

	Form      string // "call", "nested" (a call made by a method) or "tell"
	Step      int    // number of the step, from 1; each tail call begins a new one
	Caller    string // id of the invocation that waits for this one, if any
	Root      string // id of the outermost caller, if any
	Undoes    string // of an undo: its [UndoneID]
	Component string // name of the component on which the actor is placed

	OpenUndos []string // of a run that has ended: ids of its undos that have not ended; see [Workflow.WaitUndos]

	Input json.RawMessage // argument; {"base64": "..."} if it is not JSON
	Value json.RawMessage // result, in the same form
	Err   error           // error with which it has ended or was parked

	// Deprecated: Use Type, Actor and Component.
	Kind, ActorID, Host string
	// Deprecated: Follow Caller.
	Depth int
	// Deprecated: Use Due.
	NotBefore time.Time
	// Deprecated: Use Value.
	Output json.RawMessage
}

// Part is a question or a delegate that a step waits for: its Name, and as Delegate the id of a
// delegate's invocation.
type Part = view.Part

func invocationOf(info *engine.Info) Invocation {
	inv := Invocation(view.Of(info)).withFormerFields(info.Request)
	if o := info.Outcome; o != nil && o.Failure != nil {
		inv.Err = errorOf(o.Failure)
	}
	return inv
}
