package pawltype

// Status is the state of an invocation.
type Status string

// The statuses of an invocation: the same words in Go, in the HTTP API and on the command line.
const (
	StatusScheduled Status = "scheduled" // a delayed tell whose time has not come
	StatusQueued    Status = "queued"    // its step has not begun
	StatusRunning   Status = "running"   // its method runs
	StatusWaiting   Status = "waiting"   // it has begun, and waits for the outcome of a call, an answer, a permit or the end of a sleep
	StatusRetrying  Status = "retrying"  // an attempt has failed; the next one is due, or running
	StatusParked    Status = "parked"    // an operator must act: it was given up, or is a tell that ended with an error
	StatusFailed    Status = "failed"    // ended with an error, which its caller has received
	StatusDone      Status = "done"      // ended with a value
	StatusCanceled  Status = "canceled"  // ended by a cancel, by an operator, or because its caller has failed
)

// Over reports whether an invocation of this status has its final outcome.
func (s Status) Over() bool {
	return s == StatusDone || s == StatusFailed || s == StatusCanceled
}

// InFlow reports whether an invocation of this status continues by itself.
func (s Status) InFlow() bool {
	return s == StatusQueued || s == StatusRunning || s == StatusWaiting || s == StatusRetrying
}

// TimeOf names a time of an invocation. Adjacent ranges of one such time have no invocation in common.
type TimeOf string

// The times.
const (
	TimeOfCreation TimeOf = "created"
	TimeOfEnd      TimeOf = "ended" // an invocation that is open or parked is in no range
)

// Part is an event or a child that an invocation waits for.
type Part struct {
	Name     string `json:"name"`
	Delegate string `json:"delegate,omitempty"` // the id of the child's invocation; empty for an event
}
