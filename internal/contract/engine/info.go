package engine

import (
	"time"

	"github.com/pawl-go/pawl/pawltype"
)

// Status is the state of an invocation.
type Status = pawltype.Status

// The statuses.
const (
	StatusScheduled = pawltype.StatusScheduled
	StatusQueued    = pawltype.StatusQueued
	StatusRunning   = pawltype.StatusRunning
	StatusWaiting   = pawltype.StatusWaiting
	StatusRetrying  = pawltype.StatusRetrying
	StatusParked    = pawltype.StatusParked
	StatusFailed    = pawltype.StatusFailed
	StatusDone      = pawltype.StatusDone
	StatusCanceled  = pawltype.StatusCanceled
)

// Statuses holds all statuses, in the order of an invocation's life.
var Statuses = []Status{
	StatusScheduled, StatusQueued, StatusRunning, StatusWaiting, StatusRetrying,
	StatusParked, StatusFailed, StatusDone, StatusCanceled,
}

// Info describes an invocation.
type Info struct {
	Request *Request // the current or last step
	Status  Status
	// Why explains why the invocation has not ended, or how it has ended if not with a
	// value: see Explain.
	Why string

	Attempts    uint32    // of the step, including the running one
	Lost        uint32    // number of attempts that ended by the death of their worker
	LastError   *Failure  // of the newest failed attempt, without its detail
	NextAttempt time.Time // when the next attempt is due, after a failed one
	// Action is the action that has failed and is tried again, and Tries the number of its failed action attempts.
	// LastError and NextAttempt are then those of its action attempts.
	Action         string
	ActionAttempts uint32        `json:"Tries"`
	Began          time.Time     // when the newest attempt began; zero if none has, or if it is not known
	Ran            time.Duration // duration of that attempt, until now if it is running
	Ended          time.Time
	Outcome        *Outcome // once it has ended or is parked
	// GivenUp is true for a parked invocation that has not ended, and false for a tell
	// that ended with an error.
	GivenUp bool
	Passed  Passed `cbor:",omitempty"`
	// CallOf is the outermost invocation with which a parked call continues, mostly a run.
	CallOf ID `cbor:",omitzero"`
	// Place orders the parked invocations of a shard as they have first stood in the flow, however often they were resumed.
	Place uint64 `cbor:",omitempty"`

	Worker   string `json:"Component"` // the one on which its actor is placed
	Callees  []ID   // callees in the flow now, the newest 100 at most
	WaitsFor []ID   // requests that hold its actor, at most 100
	Before   int    // number of requests before it on its actor, counted up to 100
	Paused   bool   // an operator has paused its actor
	// Missing is the actor type ("Order") or the method ("Order.GiveUp") for which the
	// invocation waits because no living worker has it. If Host is set, that
	// worker lacks the method, and cannot give the actor back before its running
	// code has ended.
	Missing string
	// Limit describes the limit for which the method or one of its actions waits:
	// "bank: 10 of 10 run, 143 queued".
	Limit string
	// Behind is a call ("Order/17.Ship") that waits for this invocation, which has run
	// for over a second in a worker that itself waits for that call. The method may
	// have made the call with another context than its own, and then waits for itself.
	Behind string
	// HeldBy is the last invocation in the chain of those for which this one waits; nil
	// if it waits for none.
	HeldBy *Holder
	// Canceled is the reason of the cancel that holds for an invocation that has not ended.
	Canceled string
	// Question is the open question for whose answer the next step waits; nil for none.
	Question *Ask
	Tally    *Tally  // nil unless the next step waits for several answers, or for a delegate
	Waits    []Wait  `cbor:",omitempty"` // of a run of a workflow
	Stalled  string  `cbor:",omitempty"` // see Stay
	Doubts   []Doubt `cbor:",omitempty"` // of a parked invocation, and any that are Unaccepted. Only Operator.Invocation sets it
	Cursor   Cursor
	// KeysInUse has the keys of the actions in doubt that may have a further attempt at any time. Only Operator.Invocation sets it.
	KeysInUse []ID `cbor:",omitempty"`

	// The remaining fields belong to the runs of workflows.

	Labels  Labels `cbor:",omitempty"` // that the run has set
	Release string `cbor:",omitempty"` // the version of the worker that has begun the run, or its present tail call
	// Fingerprint is that of the start that has begun the run: see package fingerprint. A list may lack it.
	Fingerprint uint64 `cbor:",omitempty" json:"-"`
	// At names the first 20 steps that have begun and not ended. A parked or failed run is at the step that has stopped it.
	At      []string  `cbor:",omitempty"`
	AtSince time.Time `cbor:",omitzero"`  // the beginning of the first of them
	Steps   int       `cbor:",omitempty"` // counts the steps that have begun; 0 once the run is done or canceled
	// OpenUndos lists the undos of an ended run and of its children that have not ended, and the children that still run. The
	// undo that runs last is first. Only Operator.Invocation sets it.
	OpenUndos []ID `cbor:",omitempty"`
}

// Holder is an invocation for which others wait.
type Holder struct {
	ID     ID
	Actor  Actor
	Method string
	Status Status
	Why    string
}
