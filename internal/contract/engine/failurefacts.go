package engine

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/wording"
)

// A failure's message is for people. The facts on which Pawl decides are its code, its flags and its reason.

// Flags are facts that a failure carries from the code to the engine, and from a callee to its callers. The bits are stored.
type Flags uint16

// The flags.
const (
	// FlagUndeclared is on the error of an action that the code may catch, and that is a bug if it escapes.
	FlagUndeclared Flags = 1 << iota
	// FlagUnconfirmed is on the undeclared error of an action in doubt that happens at most once.
	FlagUnconfirmed
	// FlagPlain is on an error that Go code has returned without declaring it. It parks only runs.
	FlagPlain
	// FlagFitsWithBug is on the reason of a replay that differs, if the release that fits the run has parked it for a bug.
	FlagFitsWithBug
	// FlagAtFrontier is on the reason of a replay that has reached all due records, and differs only from a step that a redo has kept.
	FlagAtFrontier
	// FlagAbandoned is on the error of an action whose branch has stopped waiting, mostly for the error of another branch. It parks a run.
	FlagAbandoned
	// FlagSpent is on the last error of an action or an invocation whose attempts are used up.
	FlagSpent
	// FlagBeforeCancel is on the reason to park a run whose code has stopped while no cancel held. The engine removes the flag.
	FlagBeforeCancel
	// FlagFixable is on the bug that has ended a firing of a reminder, if another attempt would repeat nothing.
	FlagFixable
	// FlagUnrecorded is on the reason to park an invocation whose action has happened without a record of its result, and would happen again.
	FlagUnrecorded
	// FlagOldAnswer is on the reason to park a run at a question that was asked before a late step returned a new result.
	FlagOldAnswer
	// FlagMayNeedResume is on the reason to park a run that has recorded a value which fixed code cannot produce again: see [Hint].
	FlagMayNeedResume
	// FlagWritesKept is on the error of a method whose writes an operator has kept. A repetition of that call runs no code, and gets this error.
	FlagWritesKept
	// FlagUnsettled is on the error of a callee or of an agent's tool, if an action in doubt has neither an undo nor a mark. A wrapper does not inherit it.
	FlagUnsettled
)

// Put returns a copy of f with the flags.
func (flags Flags) Put(f *Failure) *Failure {
	flagged := *f
	flagged.Flags |= flags
	return &flagged
}

// IsOn reports whether f has one of the flags, or wraps such an error without declaring a code of its own.
func (flags Flags) IsOn(f *Failure) bool {
	return f.Flags&flags != 0 || f.Code == "" && slices.ContainsFunc(f.Causes, flags.IsOn)
}

// Strip returns f, or a copy of it, for which IsOn is false.
func (flags Flags) Strip(f *Failure) *Failure {
	if !flags.IsOn(f) {
		return f
	}
	stripped := *f
	stripped.Flags, stripped.Causes = f.Flags&^flags, nil
	for _, c := range f.Causes {
		stripped.Causes = append(stripped.Causes, flags.Strip(c))
	}
	return &stripped
}

// ParksRun reports whether f has a flag with which it must not end a run.
func (f *Failure) ParksRun() bool { return (FlagUndeclared | FlagPlain).IsOn(f) }

// Declared returns f as a declared error, for which ParksRun is false.
func (f *Failure) Declared() *Failure { return (FlagUndeclared | FlagUnconfirmed | FlagPlain).Strip(f) }

// Reason tells the failures that Pawl itself makes, and later recognizes, from others with their code. The numbers are stored.
type Reason uint8

// The reasons. Most failures have none.
const (
	ReasonNondeterministic Reason = iota + 1 // the code of a run does not match its recorded steps
	ReasonFailedInReplay                     // the code of a run has failed before a recorded step
	ReasonActionGivenUp                      // an action has ended without an answer
	ReasonNotHappened                        // an operator has settled an action in that way
	ReasonSkipped                            // an operator has skipped the invocation
	ReasonBehindBackfill                     // a firing is skipped, because backfilled or redone runs hold up its schedule
	ReasonWorkerLost                         // the attempt has ended with its worker
	ReasonErased                             // it stands for the outcome of an erased invocation
	ReasonUndone                             // it stands for the result of a step whose undo was sent
	ReasonClosed                             // a run has closed its question

	// These are the reasons of causes that only carry a Detail.

	ReasonKeyInDoubt     // the idempotency key of an agent's step, in JSON
	ReasonReleasedKeys   // the keys that format 40 has given to the actions of a call made once
	ReasonThrown         // the exception of another language, from which its SDK makes the same one again
	ReasonLastThrown     // the same for the last attempt of an action
	ReasonReturnedErrors // the types and fields of the errors that an action in Go has returned
	ReasonHeld           // a [Hold] in JSON

	ReasonOrphaned   // the caller of a request has died before the request has begun
	ReasonUnreadable // the code has not run on a value that it would misread
	ReasonOpenDoubt  // the code was about to act on the error of a step in doubt, which is the source. For a callee, Detail has the id of the note that accepts it
)

// For returns a copy of f with a reason.
func (f *Failure) For(reason Reason) *Failure {
	known := *f
	known.Reason = reason
	return &known
}

// IsFor reports whether f, which may be nil, has a reason.
func (f *Failure) IsFor(reason Reason) bool { return f != nil && f.Reason == reason }

// CauseFor returns the first cause of f that has a reason, or nil.
func (f *Failure) CauseFor(reason Reason) *Failure {
	if i := slices.IndexFunc(f.Causes, func(c *Failure) bool { return c.Reason == reason }); i >= 0 {
		return f.Causes[i]
	}
	return nil
}

// Nondeterministic returns the reason to park a run whose code does not match its recorded steps.
func Nondeterministic(difference string) *Failure {
	return Fail(ErrBadState, wording.Nondeterministic+difference).For(ReasonNondeterministic)
}
