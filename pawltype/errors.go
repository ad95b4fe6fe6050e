package pawltype

import (
	"strings"

	"github.com/pawl-go/pawl/internal/contract/wording"
)

// Code says which kind of [Error] occurred. A Code is itself an error, so you can write errors.Is(err, pawl.ErrParked).
// Go, the HTTP API and the logs use the same words.
type Code string

// Error returns the code as a message.
func (c Code) Error() string { return wording.Prefix + string(c) }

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

// Error is an error of Pawl itself, with a code and its place. Fields that do not apply are empty.
type Error struct {
	Code       Code   // errors.Is compares it
	Invocation string // the id; for ErrOutcomeUnknown the one to attach to
	Actor      string // as Type/ID
	Method     string // of that actor
	Err        error  // the detail or cause

	omitsMethod bool
}

// WithoutMethod returns a copy of e whose text does not name the method. Pawl gives it to the clients of a workflow,
// since the method of a run has a reserved name.
func (e *Error) WithoutMethod() *Error {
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
		return wording.Prefix + cause // it has the code, the place, and a command with the id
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
	text := wording.Prefix + wording.Coded(string(e.Code), cause)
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
