package engine

import (
	"errors"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/wording"
)

// Code is one of a closed set of errors. A Code is itself an error, so it can be used
// as a sentinel: errors.Is(err, ErrParked). Go, /v1 and the logs use the same words.
type Code string

// prefix begins the text of every error with a code.
const prefix = "pawl: "

// Error returns the code as a message.
func (c Code) Error() string { return prefix + string(c) }

// Unprefixed returns the text of an error without the prefix "pawl: ", also where a wrapped
// error has it. Use it for a text that becomes part of another one.
func Unprefixed(text string) string {
	return strings.ReplaceAll(strings.TrimPrefix(text, prefix), ": "+prefix, ": ")
}

// explain returns "code: cause". It does not repeat a code with which the cause begins.
func (c Code) explain(cause string) string {
	cause = Unprefixed(cause)
	if cause == "" || cause == string(c) {
		return string(c)
	}
	return string(c) + ": " + strings.TrimPrefix(cause, string(c)+": ")
}

// The codes. Package pawl, which exports them under the same names, explains each.
const (
	ErrNoApp          Code = "no_app"
	ErrBadMethod      Code = "bad_method"
	ErrNoMethod       Code = "no_method"
	ErrNoHost         Code = "no_host"
	ErrTooLarge       Code = "too_large"
	ErrTooDeep        Code = "too_deep"
	ErrOverloaded     Code = "overloaded"
	ErrDeadlock       Code = "deadlock"
	ErrParked         Code = "parked"
	ErrCanceled       Code = "canceled"
	ErrOutcomeUnknown Code = "outcome_unknown"
	ErrUnavailable    Code = "unavailable"
	ErrFenced         Code = "fenced"
	ErrEnded          Code = "ended"
	ErrNotInMethod    Code = "not_in_method"
	ErrTailCall       Code = "tail_call"
	ErrTailMisuse     Code = "tail_misuse"
	ErrReadOnly       Code = "read_only"
	ErrBadState       Code = "bad_state"
	ErrBadPayload     Code = "bad_payload"
	ErrNotFound       Code = "not_found"
	ErrKeyReused      Code = "key_reused"
	ErrExpired        Code = "expired"
	ErrAnswered       Code = "answered"
	ErrNoReply        Code = "no_reply"
	ErrOtherGroup     Code = "other_group"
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

// CodeUnknownField is the code of the report of a durable field whose stored values have a field that the code lacks.
const CodeUnknownField = "unknown_field"

// CodeMachineClock is the code of the report of a workflow whose bundled code reads the machine's clock.
const CodeMachineClock = "machine_clock"

// Retryable reports whether a method that returns an error of this code, unwrapped, is
// run again: the error is not caused by the request itself.
func (c Code) Retryable() bool {
	switch c {
	case ErrNoHost, ErrOverloaded, ErrUnavailable, ErrOutcomeUnknown:
		return true
	}
	return false
}

// OutcomeUnknown reports whether the request may have had effects.
func (c Code) OutcomeUnknown() bool { return c == ErrOutcomeUnknown || c == ErrFenced }

// Error is an error with a code and its place. Fields that do not apply are empty.
type Error struct {
	Code       Code
	Invocation string // the id; for ErrOutcomeUnknown the one to attach to
	Actor      string // Type/ID
	Method     string
	Err        error // the detail or cause

	omitsMethod bool
}

// OmitMethod returns a copy of an error whose text does not name the method.
func OmitMethod(e *Error) *Error {
	short := *e
	short.omitsMethod = true
	return &short
}

// Error returns "pawl: code: cause (Type/ID.Method, invocation ID)". The text has one prefix,
// however many errors it wraps.
func (e *Error) Error() string {
	cause := ""
	if e.Err != nil {
		cause = e.Err.Error()
	}
	if name, _, found := strings.Cut(cause, wording.IsParked); found && e.isParked(name) {
		return prefix + cause // it has the code, the place, and a command with the id
	}
	var place []string
	switch {
	case e.Actor != "" && e.Method != "" && !e.omitsMethod:
		place = append(place, e.Actor+"."+e.Method)
	case e.Actor != "":
		place = append(place, e.Actor)
	}
	if e.Invocation != "" {
		place = append(place, "invocation "+e.Invocation)
	}
	text := prefix + e.Code.explain(cause)
	if place == nil {
		return text
	}
	return text + " (" + strings.Join(place, ", ") + ")"
}

// isParked reports whether e says that the invocation with a name is parked.
func (e *Error) isParked(name string) bool {
	return e.Code == ErrParked && e.Actor != "" && (name == e.Actor || name == e.Actor+"."+e.Method)
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// Is makes errors.Is(err, ErrParked) work for any Error of that code.
func (e *Error) Is(target error) bool {
	c, ok := target.(Code)
	return ok && c == e.Code
}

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
