package engine

import (
	"fmt"
	"time"
)

// Progress is what an attempt records about its own invocation before its outcome, by
// Session.Send. The engine ignores the parts that it has already.
type Progress struct {
	Results []Result
	// Undo is a tell with Request.Undo set. It stays with the invocation over all steps, and is
	// sent in the record of an outcome that is an error. A failure of the action or call that
	// it takes back drops it, unless that is in doubt.
	Undo *Request
	// Abandoned is an action that a cancel has left in doubt. Its undo becomes UndoAlways.
	Abandoned ID
	// Ask opens a question. Its answer goes to Handler.Respond under the question's id, also
	// if it was there before. The end of the step withdraws the question, unless the next step
	// waits for it (Request.After).
	Ask *Ask
	// Waits is true if the attempt now waits for the answer to Ask, until Session.Detach. The
	// question then takes an [Offer].
	Waits bool
	// Idle is set if the attempt runs no code from now on, until an action of it may go on.
	Idle Idle
	// Lazy is true if the sender needs no answer: a Poster may return from Send at once, and
	// then reports no error.
	Lazy bool
}

// Limits of an invocation's progress.
const (
	ProgressLimit = 10_000  // actions and questions of a step; undos of an invocation
	UndoLimit     = 4 << 20 // bytes of all undos of an invocation
	OpenLimit     = 32      // open questions of a step, which its end withdraws at once
)

// Result is the end of one try of an action. The engine keeps the outcome while the
// invocation is at its step (Delivery.Made).
type Result struct {
	ID      ID // of ActionID
	Name    string
	Outcome Outcome // a value or a failure
	Ran     time.Duration
	// Next is the time of another try. If it is set, the failure is no outcome, and the action is in doubt.
	Next time.Time
	// Tries is the number of tries that have ended without an answer, if this is one of them. With Doubt
	// it is the last one, and its failure is the outcome.
	Tries uint32
	// Doubt is true if a try without an answer may have happened, so that the action keeps its undo
	// and its key. The outcome is the refusal of a later try, or empty. Next is set too, for engines
	// that do not know Doubt.
	Doubt bool
}

// ActionID returns the id of the action with a name in a step. It is the action's idempotency
// key.
func ActionID(of ID, step uint32, name string) ID {
	return Derive("action", of.String(), fmt.Sprint(step), name)
}

// Undo marks an invocation that takes back an action, or a call made once.
//
// If a component ends the failed invocation, no other request comes between the error and
// the undo where that could be observed: an undo for an actor on which a caller above waits is
// nested in that caller, and one for the failed step's own actor takes that step's place in
// the line. All other undos go to the end of the flow.
type Undo struct {
	Of       ID     // the action or call
	Replaces ID     // the invocation whose place it takes; zero for none
	Rank     uint32 // among the undos that take one place, from 1
	When     UndoWhen
}

// Replaces returns the invocation whose place in the line r takes, or the zero ID.
func (r *Request) Replaces() ID {
	if r.Undo == nil || r.Step > 1 {
		return ID{}
	}
	return r.Undo.Replaces
}

// After marks a step that begins with the answer to a question: its payload is the answer.
// Until then the invocation is on no actor.
type After struct {
	Question ID
	Failure  *Failure // the reason why there is no answer; set by the engine
	Name     string   // of the question or delegate that answers; for a Join the engine sets it
	Join     *Join    // nil if the step waits for one question; else Question is a new id
}
