package pawl

import "github.com/pawl-go/pawl/pawltype"

// Code says which kind of [Error] occurred. The constants below are errors themselves, so you can write errors.Is(err,
// pawl.ErrExpired). The same codes appear in the HTTP API and in logs. [Code.Retryable] and [Code.OutcomeUnknown] tell
// you how to proceed.
type Code = pawltype.Code

// Error is an error of Pawl itself, as opposed to an error of your code ([AppError]). It names the invocation, the
// actor and the method, as far as they are known. errors.Is compares its [Code], and errors.As finds it in a wrapped
// error, even after it has passed through several actors. Its fields are:
//
//	Code       Code   // the kind of error
//	Invocation string // the id; for ErrOutcomeUnknown the one to attach to
//	Actor      string // as Type/ID
//	Method     string // of that actor
//	Err        error  // the detail or cause
type Error = pawltype.Error

// Programming errors. The message names the file and line. They are never retried.
const (
	// ErrNoApp (no_app) means that you passed a plain context, or that the app is not started. Call [App.Start], and
	// pass the result of [App.Context].
	ErrNoApp = pawltype.ErrNoApp
	// ErrBadMethod (bad_method) means that the API was used incorrectly, and the message says how. For example, the
	// actor has no id, or the method is a closure, a method value, a plain function, or was named inside generic code.
	// Write a method expression, (*T).Method.
	ErrBadMethod = pawltype.ErrBadMethod
	// ErrNotInMethod (not_in_method) means that a function for workflows and methods was called elsewhere. Pass the
	// context that Pawl gave your workflow or method.
	ErrNotInMethod = pawltype.ErrNotInMethod
	// ErrEnded (ended) means that a goroutine used the context of a method that has already ended. Wait for the
	// goroutine before the method returns.
	ErrEnded = pawltype.ErrEnded
	// ErrTailCall (tail_call) means that [TailCall] succeeded: this error value carries the tail call. Return it
	// unchanged.
	ErrTailCall = pawltype.ErrTailCall
	// ErrTailMisuse (tail_misuse) means that the error value of a tail call was dropped, wrapped, joined, made twice,
	// or returned by another attempt. Write "return pawl.TailCall(...)".
	ErrTailMisuse = pawltype.ErrTailMisuse
	// ErrReadOnly (read_only) means that an action or a read-only method tried to write state, send a request or start
	// an action. Move that code into the workflow, or into an ordinary method.
	ErrReadOnly = pawltype.ErrReadOnly
)

// The target cannot be called.
const (
	// ErrNoMethod (no_method) means that a client called a method that none of the type's workers has. Check the name,
	// or deploy the release that has the method. Other kinds of requests wait for such a worker.
	ErrNoMethod = pawltype.ErrNoMethod
	// ErrNoHost (no_host) means that a call did not start, because no worker hosted its type or method within
	// [Config.MissingTimeout]. Start such a worker and call again. A method that returns this error is retried.
	ErrNoHost = pawltype.ErrNoHost
	// ErrBadPayload (bad_payload) means that an argument or a result cannot be encoded or decoded. Check that the
	// caller and the method use the same types.
	ErrBadPayload = pawltype.ErrBadPayload
	// ErrBadState (bad_state) means that stored data is not compatible with the code, for example because a value does
	// not decode into its durable field. The invocation is parked and the data is unchanged. Fix the code or the data,
	// and resume the invocation.
	ErrBadState = pawltype.ErrBadState
)

// A limit was reached, or the invocation cannot continue.
const (
	// ErrTooLarge (too_large) means that a name, a value or the total writes of a method exceed a limit. The message
	// has both sizes. Split the data, or see [Limits].
	ErrTooLarge = pawltype.ErrTooLarge
	// ErrTooDeep (too_deep) means that calls are nested deeper than [Limits.Depth]. Use tail calls, which do not nest.
	ErrTooDeep = pawltype.ErrTooDeep
	// ErrOverloaded (overloaded) means that too many requests are queued for the actor or in the application. Nothing
	// was sent, so send the request again later. A method that returns this error is retried.
	ErrOverloaded = pawltype.ErrOverloaded
	// ErrDeadlock (deadlock) means that a call would wait for itself, or waited for its turn longer than the type's
	// busy timeout. The message names the cycle. Replace one of its calls by a tell or a tail call.
	ErrDeadlock = pawltype.ErrDeadlock
	// ErrParked (parked) means that the invocation is paused until a fix or an operator's command. The message has the
	// cause. Remove the cause and resume the invocation, or answer or cancel it. A calling method is not retried after
	// this error. A run that returns it is parked together with its callee.
	ErrParked = pawltype.ErrParked
	// ErrCanceled (canceled) means that the invocation was canceled: by code, by a deadline, by an operator, or because
	// its caller failed before it started. Completed steps are reverted only by their undos.
	ErrCanceled = pawltype.ErrCanceled
	// ErrNotFound (not_found) means that the invocation is unknown, or that Pawl no longer keeps its result. It may
	// still have run, so check the state of its actor.
	ErrNotFound = pawltype.ErrNotFound
	// ErrKeyReused (key_reused) means that an idempotency key was already used for a different method or argument of
	// the same actor. Nothing was sent: use a new key for a new request. You also get it if a method uses one name for
	// two actions or waits.
	ErrKeyReused = pawltype.ErrKeyReused
	// ErrExpired (expired) means that no event arrived within the time set by [Within]. Wait again, or return the
	// error, so that the run fails and Pawl runs its undos.
	ErrExpired = pawltype.ErrExpired
	// ErrAnswered (answered) means that the wait has already received a different event. The first event counts.
	ErrAnswered = pawltype.ErrAnswered
	// ErrNoReply (no_reply) means that a run received your [Request], but ended or made a tail call without replying.
	// The result of the run may show whether it handled the request.
	ErrNoReply = pawltype.ErrNoReply
	// ErrOtherGroup (other_group) means that the application has shards, and a method's call, tail call, child or undo
	// is for an actor whose id has a different prefix. Give both ids the same prefix, as in acme:17, or use
	// [Workflow.Start], [Tell] or [Offer], which can cross shards.
	ErrOtherGroup = pawltype.ErrOtherGroup
)

// The engine, the network or this worker has failed.
const (
	// ErrUnavailable (unavailable) means that the engine cannot be reached or cannot write. Nothing was sent, so send
	// the request again later. A method that returns this error is retried.
	ErrUnavailable = pawltype.ErrUnavailable
	// ErrOutcomeUnknown (outcome_unknown) means that your wait ended, but the work may still happen. Pass
	// Error.Invocation to [Attach], or repeat the request with the same [Key]. A method that returns this error is
	// retried.
	ErrOutcomeUnknown = pawltype.ErrOutcomeUnknown
	// ErrFenced (fenced) means that the engine declared this worker failed, and rejects its further writes. The request
	// may have been recorded before that, so proceed as for [ErrOutcomeUnknown].
	ErrFenced = pawltype.ErrFenced
)
