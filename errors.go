package pawl

import "github.com/pawl-go/pawl/engine"

// Code identifies the reason of an [Error]. The constants below are errors themselves, for use
// with errors.Is. The same codes appear in the HTTP API and in logs. [Code.Retryable] and
// [Code.OutcomeUnknown] say how to proceed.
type Code = engine.Code

// Error is an error of Pawl itself. It contains the invocation, the actor and the method that
// it concerns, as far as they are known. errors.Is compares its code, and errors.As finds it in
// a wrapped error. An Error is preserved when it passes through several actors.
type Error = engine.Error

// Programming errors. The message names the place in the code. They are never retried.
const (
	// ErrNoApp (no_app) is chosen when the context comes neither from App.Context nor from a
	// method, or its app is not started. Call App.Start, and pass the result of App.Context.
	ErrNoApp = engine.ErrNoApp
	// ErrBadMethod (bad_method) is chosen when the actor has no id, or the method has no name
	// by which it could be called: it is a closure, a method value, a plain function, or was
	// written inside generic code. Write a method expression, (*T).Method.
	ErrBadMethod = engine.ErrBadMethod
	// ErrNotInMethod (not_in_method) is chosen when a function for methods is used outside of
	// one. Pass the method's context.
	ErrNotInMethod = engine.ErrNotInMethod
	// ErrEnded (ended) is chosen when a goroutine uses the context of an attempt that has
	// ended. Wait for the goroutine before the method returns.
	ErrEnded = engine.ErrEnded
	// ErrTailCall (tail_call) is chosen when TailCall succeeds: it marks the error value that
	// carries the tail call. Return that value unchanged.
	ErrTailCall = engine.ErrTailCall
	// ErrTailMisuse (tail_misuse) is chosen when a tail call was dropped, wrapped, joined,
	// made twice, or returned by another attempt. Write "return pawl.TailCall(...)".
	ErrTailMisuse = engine.ErrTailMisuse
	// ErrReadOnly (read_only) is chosen when a read-only method or an action writes or sends.
	// Move that to an ordinary method.
	ErrReadOnly = engine.ErrReadOnly
)

// The target cannot be called.
const (
	// ErrNoMethod (no_method) is chosen when a call from outside of methods names a method
	// that no component of a hosted type has; other requests wait for such a component. Check
	// the name, or deploy the release that has it.
	ErrNoMethod = engine.ErrNoMethod
	// ErrNoHost (no_host) is chosen when a call has not begun because no component has had its
	// type or method for Config.MissingTimeout. Start such a component and call again. A
	// method that returns this error is retried.
	ErrNoHost = engine.ErrNoHost
	// ErrBadPayload (bad_payload) is chosen when an argument or a result cannot be encoded or
	// decoded. Compare the types of caller and method.
	ErrBadPayload = engine.ErrBadPayload
	// ErrBadState (bad_state) is chosen when recorded state cannot be decoded into its cell.
	// The invocation is parked and the state is unchanged. Correct the code or the state, and
	// resume it.
	ErrBadState = engine.ErrBadState
)

// A limit was reached, or the invocation cannot continue.
const (
	// ErrTooLarge (too_large) is chosen when a name, payload, value or outcome exceeds its
	// limit; the message has both sizes. Split the data, or see Limits.
	ErrTooLarge = engine.ErrTooLarge
	// ErrTooDeep (too_deep) is chosen when calls are nested deeper than Limits.Depth. Use tail
	// calls, which do not nest.
	ErrTooDeep = engine.ErrTooDeep
	// ErrOverloaded (overloaded) is chosen when too many requests wait for the actor or in the
	// application. Nothing was sent: send it again later. A method that returns this error is
	// retried.
	ErrOverloaded = engine.ErrOverloaded
	// ErrDeadlock (deadlock) is chosen when a call would wait for itself, or has waited for
	// its turn longer than the type's busy timeout. The message names the cycle: replace one
	// of its calls by a tell or a tail call.
	ErrDeadlock = engine.ErrDeadlock
	// ErrParked (parked) is chosen when an invocation was given up; the message begins with
	// the cause. Remove the cause and resume it, or answer or cancel it. For a nested caller
	// the error is final, but a run of edition 2 that returns it is parked with its callee.
	ErrParked = engine.ErrParked
	// ErrCanceled (canceled) is chosen when an operator has ended the invocation, or its
	// caller failed before it began. Steps that were completed before remain so.
	ErrCanceled = engine.ErrCanceled
	// ErrNotFound (not_found) is chosen when the invocation is unknown, or its outcome is no
	// longer kept. It may have run: check the state of its actor.
	ErrNotFound = engine.ErrNotFound
	// ErrKeyReused (key_reused) is chosen when an idempotency key was used for another method
	// or argument of the same actor. Nothing was sent: use a new key for a new request.
	// It is also chosen when one name stands for two actions or questions.
	ErrKeyReused = engine.ErrKeyReused
	// ErrExpired (expired) is chosen when a question had no answer within its time. Ask again, or
	// return the error, so that the undos are sent.
	ErrExpired = engine.ErrExpired
	// ErrAnswered (answered) is chosen when a question has another answer already. The first
	// one counts.
	ErrAnswered = engine.ErrAnswered
	// ErrNoReply (no_reply) is chosen when a run has received a [Request], and has ended or made a tail call without a reply. The result
	// of the run may show whether the run has acted on the request.
	ErrNoReply = engine.ErrNoReply
	// ErrOtherGroup (other_group) is chosen when an application has shards, and a method's call, tail call, delegate or undo is for
	// an actor whose id has another prefix. Give both ids one prefix, as in acme:17, or use a start, a tell or an offer.
	ErrOtherGroup = engine.ErrOtherGroup
)

// The engine, the network or this component has failed.
const (
	// ErrUnavailable (unavailable) is chosen when the engine cannot be reached or cannot
	// record. Nothing was sent: send it again later. A method that returns this error is
	// retried.
	ErrUnavailable = engine.ErrUnavailable
	// ErrOutcomeUnknown (outcome_unknown) is chosen when the wait has ended, but not the
	// invocation. Attach to Error.Invocation, or repeat the request with the same Key. A
	// method that returns this error is retried.
	ErrOutcomeUnknown = engine.ErrOutcomeUnknown
	// ErrFenced (fenced) is chosen when this component was declared failed; its later records
	// are rejected. The request may have been recorded before: proceed as for
	// ErrOutcomeUnknown.
	ErrFenced = engine.ErrFenced
)

// misuse returns the error for a programming error, with the file and line of the caller
// outside of this package.
func misuse(code Code, cause error) *Error {
	return &Error{Code: code, Err: at(callerPlace(), cause)}
}
