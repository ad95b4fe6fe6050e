package engine

import "time"

// Stop is a cancel by the application: the rule stop. It puts a mark on an invocation, which holds
// for its later steps, its callees and its delegates, but not for tells and undos. The mark ends waits and actions,
// and no other code:
//
//   - An invocation that has not begun its first step, is scheduled or parked, or waits for its
//     next attempt, ends with ErrCanceled. So do such callees, except those
//     that are called after the cancel.
//   - Its questions get the failure ErrCanceled, also later ones.
//   - Its dispatcher ends its actions, and begins no others ([Handler.Interrupt]).
//
// The first mark stays. A Stop for an unknown or ended invocation, or for an undo, does nothing.
type Stop struct {
	ID     ID
	Reason string
}

// ReasonLimit bounds the reason of a Stop, in bytes.
const ReasonLimit = 1 << 10

// DeadlineReason is the reason of the cancel that a deadline makes.
const DeadlineReason = "its deadline has passed"

// Mark is the cancel that holds for an invocation.
type Mark struct {
	Reason string
	// Early is true for a first step that was requested before the cancel. It must not begin.
	Early bool
}

// Deadline returns the time at which the engine cancels the invocation, as a Stop does. It is zero
// for none.
func (r *Request) Deadline() time.Time {
	if r.Within == 0 {
		return time.Time{}
	}
	return r.Created.Add(r.Within)
}

// UndoWhen says which ends of an invocation send an undo.
type UndoWhen uint8

// The values of UndoWhen.
const (
	// UndoOnError: an end with an error.
	UndoOnError UndoWhen = iota
	// UndoAlways: every end, since a cancel has left its action in doubt (Progress.Abandoned).
	UndoAlways
	// UndoDeferred: every end, behind the other undos. It has no action, and its first step has After
	// with the failure of that end.
	UndoDeferred
	// UndoUnused: at once, since the invocation continues without the effect.
	UndoUnused
	// UndoHeld: when an operator resumes it. It is a report: see Request.IsReport.
	UndoHeld
	// UndoNone: never. It is the report of an effect that has no undo.
	UndoNone
)

// DeferredID returns Undo.Of for a deferred method of the invocation with a scope.
func DeferredID(scope ID, a Actor, method string) ID {
	return Derive("defer", scope.String(), a.Type, a.ID, method)
}
