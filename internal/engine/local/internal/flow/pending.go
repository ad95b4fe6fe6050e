package flow

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Status is where an invocation stands.
type Status uint8

const (
	InFlow Status = iota
	Scheduled
	Parked
	Failed
	Asleep // see asleep.go
	Ended
	statuses
)

// Pending is an invocation that has not ended, or that is kept for an operator.
type Pending struct {
	// Request is the request of the present step.
	Request *engine.Request
	// At is the record that has last moved the invocation.
	At engine.Position
	// Asked is the record that contains Request.
	Asked engine.Position
	// Place is the invocation's position in the flow. A lower place has its turn first.
	Place uint64
	// Actor is the entry of the actor in whose line the invocation stands, or has stood last.
	Actor *ActorEntry
	// Worker is the worker to which the present step was delivered, or nil.
	Worker *Member
	// Status says where the invocation stands.
	Status Status
	// Paging says whether the request is about to leave for the backlog, or has to stay.
	Paging Paging
	// plain is true for a tell that stands alone, until any op changes it. Only a plain request may go to the backlog, so a
	// new feature need not exclude its own requests.
	plain bool
	// admission says whether a new run is in the intake of its workflow.
	admission admission

	// Begun is true if the beginning of an attempt is on record, and its end is not.
	Begun bool
	// cut is true if an attempt of the present step was cut off before it had announced its actions.
	cut bool
	// Announced says what the worker has promised to record.
	Announced announced
	// Retrying is true while the step waits for its next attempt.
	Retrying bool
	// called is true if the invocation has had callees. Their frames point to its request, so a replay must not reuse that
	// request.
	called bool
	// isLastFiring is true for the requests in Reminders.last.
	isLastFiring bool
	// Attempts counts the attempts of the step that are on record, and Lost those that have ended with their worker since
	// the last progress (deaths.go).
	Attempts, Lost uint32
	// rests counts the attempts that have ended in order to wait outside of memory.
	rests uint32
	// failures counts the attempts that have failed and were repeated.
	failures uint32
	// Fingerprint is that of the first step of a request with an idempotency key, or 0.
	Fingerprint uint64

	// lanes is the number of further lanes of the list in which the invocation stands.
	lanes uint8
	// idle says whether the newest attempt only waits for a time.
	idle engine.Idle
	// namedWaits counts the failures for which the method has named the wait.
	namedWaits uint16
	// nth orders the invocations that the record At has moved.
	nth uint32
	// near has the neighbours in the first lane of the list.
	near neighbours
	// far has the neighbours in the other lanes.
	far *[lanes - 1]neighbours

	// Parent is the invocation that waits for this one: its caller, or its Waiter.
	Parent *Pending
	// Child is the newest invocation of which this one is the parent. Older and next link siblings, or the requests beside
	// the flow of one actor.
	Child, Older, next *Pending

	// Setback is the last failed attempt of the present step or of its action, or nil.
	Setback *setback
	// Keeps has the outcomes of the step's actions, questions and calls made once.
	Keeps []Kept
	// index finds the entries of Keeps in a long step. It is nil in a short step.
	index *keptIndex
	// owed has the undos, the open questions and the known keys. It is nil if there has been none.
	owed *owed
	// waiter is a worker that waits for the outcome from outside of the flow.
	waiter *Member
	// waiters are further such workers.
	waiters []*Member

	// CancelMark is the cancel that was recorded for this invocation itself, or nil.
	CancelMark *cancelMark
	// Ending is an outcome that an operator has given. It takes the place of the outcome of the code.
	Ending *engine.Outcome
	// End says how a failed tell has ended, or why the invocation was parked.
	End *record.Ending
	// Gone is closed when the invocation leaves the flow. The first goroutine that waits for that creates the channel.
	Gone chan struct{}
	// heap has the places of a delayed tell in Flow.Due.
	heap duePlaces
	// Vigil is the present wait for a worker, or nil.
	Vigil *Vigil
	// row says how the invocation's row in the store differs from memory.
	row rowState

	// Timing has the times that reports need.
	Timing Timing
	// counted is the invocation's index in the last census that had it.
	counted int32
}

// announced says what the worker of a request has promised to record: see engine.Effects.Announces.
type announced uint8

const (
	_                announced = iota
	beginAnnounced             // no attempt has begun, and the first one will be recorded
	actionsAnnounced           // the record has every action that the running attempt has begun
)

// Link makes a pending an item of a chain.Line.
func (p *Pending) Link() *engine.Frame { return &p.Request.Frame }

// Nested reports whether a method has made the request as a nested call.
func (p *Pending) Nested() bool { return p.Request.Caller != nil }

// WritesTo is the actor of p's writes; nil for a client, which has none.
func (p *Pending) WritesTo() *ActorEntry {
	if p == nil {
		return nil
	}
	return p.Actor
}
