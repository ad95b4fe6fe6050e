package engine

import "time"

// Key names one piece of an actor's durable state: a flat durable field, or an entry
// of a map field. The two never collide. Every byte string is legal.
type Key struct {
	Field string `json:"Cell"`
	Entry string
	InMap bool // an entry of the map named Field
}

// Field is a recorded piece of state. Value is read-only and may be shared.
type Field struct {
	Key
	Value []byte
}

// WriteOp is the kind of a write.
type WriteOp uint8

// The kinds of writes.
const (
	Put    WriteOp = iota // set Key to Value
	Delete                // remove Key
	Clear                 // remove every entry of the map Key.Field
)

// Write is a change of an actor's state. The value is owned by the write.
type Write struct {
	Op WriteOp
	Key
	Value []byte
}

// Effects are the effects of a step that are recorded together. The order within a
// record is: writes, reminders, requests, and then the outcome if it has one.
type Effects struct {
	Writes    []Write // of the actor of the attempt
	Reminders []ReminderChange
	Requests  []*Request
	Stops     []Stop    // they come first
	Offers    []Offer   // at most OfferLimit
	Progress  *Progress // of an attempt; it comes first in the record. With an outcome it has only results that were sent lazily
	// Announces is true if the record has all that the attempt has begun so far, and the attempt will record
	// each further action before it begins. A crash then leaves only those actions in doubt that are on
	// record without an answer. With attempt number 0 it says that the first attempt has not begun, and
	// will be recorded by Session.Begin. It is for Send only.
	Announces bool
	// Unreached holds the actions and calls made once of earlier attempts that the attempt has not
	// reached. The engine undoes or reports those that may have had an effect. It is for Finish only.
	Unreached []ID
	// Unwanted holds those of Unreached for whose values the code has stopped waiting. The engine sends their undos.
	Unwanted []ID `cbor:",omitempty"`
	// Residue is what the step leaves behind. It is for Finish only, and counts only with Began.
	Residue Residue `cbor:",omitempty"`
	// Commits is true if the step has left something standing in a type with durable fields. It is for a tail call only.
	Commits bool `cbor:",omitempty"`
	// HasChanges is true if the code of a step has made a write, a tell or a reminder. It is for the tail call of a call made once only.
	HasChanges bool `cbor:",omitempty"`
	// Activated is nil unless the hook Activate has made some of Writes.
	Activated *ActivatedFields `cbor:",omitempty"`
	// Began is the time at which the attempt began, for operators; zero if it is not
	// known. In a record with an outcome the engine stores how long the attempt took.
	Began time.Time
	// Awaited is true if the sender does nothing after Send but wait for the outcome. An
	// engine in another process may then answer Send together with the outcome, or a few
	// milliseconds late.
	Awaited bool
	// Person is the name of the operator that sends from outside, for the events; or empty.
	Person string
	// Started and FoundToken are the only fields that the session sets. Send does so for a client, if the effects AsksStartAnswer.
	Started    StartAnswer `cbor:"-"`
	FoundToken uint64      // the Request.StartToken of the run that the start has found
}

// Empty reports whether there is nothing to record.
func (e *Effects) Empty() bool {
	return len(e.Writes) == 0 && len(e.Reminders) == 0 && len(e.Requests) == 0 && len(e.Stops) == 0 && len(e.Offers) == 0 && e.Progress == nil && !e.Announces
}

// Outcome is the end of a step: a value, an error, or a tail call. At most one of
// Failure and Tail is set; with neither, the outcome is Value.
type Outcome struct {
	Value   []byte // opaque; nil for none
	Failure *Failure
	Tail    *Request // made by Request.Tail
}

// Response is the final outcome of an invocation, sent to a worker that waits for
// it.
type Response struct {
	ID      ID
	Outcome *Outcome  // never a tail call
	At      Position  // the record of the outcome
	When    time.Time // see Made.When

	// LeavesEffect is true if a nested call made once has failed, and something below it stands.
	LeavesEffect bool
	// Residue is that of a nested call.
	Residue Residue
	// ForClients is true if the invocation is held, or waits for a held callee. Only clients get the outcome, and all others keep waiting.
	ForClients bool

	// StartToken is that of the run with the outcome. In the answer to a start it is that of the run which the start has begun or found.
	StartToken uint64
	// Input is the digest of the input that the key of an OfferStart has had first, or 0 if the key may come with any input.
	Input uint64
}
