package engine

import (
	"errors"

	"github.com/pawl-go/pawl/pawltype"
)

// Code says which kind of [Error] occurred.
type Code = pawltype.Code

// Error is an error of Pawl itself.
type Error = pawltype.Error

// The codes.
const (
	ErrNoApp          = pawltype.ErrNoApp
	ErrBadMethod      = pawltype.ErrBadMethod
	ErrNoMethod       = pawltype.ErrNoMethod
	ErrNoHost         = pawltype.ErrNoHost
	ErrTooLarge       = pawltype.ErrTooLarge
	ErrTooDeep        = pawltype.ErrTooDeep
	ErrOverloaded     = pawltype.ErrOverloaded
	ErrDeadlock       = pawltype.ErrDeadlock
	ErrParked         = pawltype.ErrParked
	ErrCanceled       = pawltype.ErrCanceled
	ErrOutcomeUnknown = pawltype.ErrOutcomeUnknown
	ErrUnavailable    = pawltype.ErrUnavailable
	ErrFenced         = pawltype.ErrFenced
	ErrEnded          = pawltype.ErrEnded
	ErrNotInMethod    = pawltype.ErrNotInMethod
	ErrTailCall       = pawltype.ErrTailCall
	ErrTailMisuse     = pawltype.ErrTailMisuse
	ErrReadOnly       = pawltype.ErrReadOnly
	ErrBadState       = pawltype.ErrBadState
	ErrBadPayload     = pawltype.ErrBadPayload
	ErrNotFound       = pawltype.ErrNotFound
	ErrKeyReused      = pawltype.ErrKeyReused
	ErrExpired        = pawltype.ErrExpired
	ErrAnswered       = pawltype.ErrAnswered
	ErrNoReply        = pawltype.ErrNoReply
	ErrOtherGroup     = pawltype.ErrOtherGroup
)

// CodeUnusedEffect is the code of the failure of a report: see [Request.IsReport].
const CodeUnusedEffect = "unused_effect"

// CodeDroppedStart is the code of the report of a start that has begun no run, and whose Starter has not asked.
const CodeDroppedStart = "dropped_start"

// CodeFailedFiring is the code of the report of a scheduled run that has failed, and whose error nobody receives.
const CodeFailedFiring = "failed_firing"

// CodeSkippedFiring is the code of the report of a schedule that has skipped firings while it made up for earlier ones.
const CodeSkippedFiring = "skipped_firing"

// CodeNotCleanedUp is the code of the report of a clean-up that was refused or not reached, and of an action without an undo that
// a cancel has cut off.
const CodeNotCleanedUp = "not_cleaned_up"

// CodePartlyDone is the code of the report of a method that has failed, and has left a part of its work behind.
const CodePartlyDone = "partly_done"

// DetailsOfPartlyDone ends the part of that report's message which names its cause. The rest differs for each invocation.
const DetailsOfPartlyDone = ". Invocation "

// CodeUnusedEvent is the code of the report of an offer or an answer that no run of its workflow has received.
const CodeUnusedEvent = "unused_event"

// CodeReplacedRun is the code of the report of a failed run whose id the next run has taken: see [Offer.NextRun].
const CodeReplacedRun = "replaced_run"

// CodeInputDiffers is the code of the report of a run that has used the record of a step with another input.
const CodeInputDiffers = "input_differs"

// CodeOf returns the code of the outermost Error or Code in err's tree, or "".
func CodeOf(err error) Code {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Code
	}
	if c, ok := errors.AsType[Code](err); ok {
		return c
	}
	return ""
}
