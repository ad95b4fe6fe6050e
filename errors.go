package pawl

import (
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/pawltype"
)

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
	// two actions or waits, and from [Future.Wait] if [Workflow.Start] found a run with a different input.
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

// AppError is the form in which a caller receives the error of a workflow, a method or an action. The error may have
// crossed processes, so it is a copy. errors.Is and errors.As still find registered errors in it ([RegisterError],
// [RegisterErrorType]), even if they were wrapped or joined. Other errors keep only their message, unless an action of
// a workflow returned them ([AppError.As]).
//
// Your code may also create and return an AppError. Its code and detail reach all callers, including those of the HTTP
// API.
type AppError struct {
	Code    string          `json:"code,omitempty"` // code of the registered error that it was or wrapped, if any
	Message string          `json:"message"`
	Detail  json.RawMessage `json:"detail,omitempty"` // JSON value of an error with a registered type

	known  error   // the registered error that Code and Detail represent
	causes []error // wrapped or joined errors that are registered or of type *Error
	// The place of the error, if it is not that of the callee.
	invocation, actor, method string

	flags  engine.Flags
	reason engine.Reason
}

// Error returns the message.
func (e *AppError) Error() string { return e.Message }

// Unwrap returns the registered errors that the original error was, wrapped or joined.
func (e *AppError) Unwrap() []error {
	if e.known == nil {
		return e.causes
	}
	return append([]error{e.known}, e.causes...)
}

// PanicError is the error that a caller gets if the method panicked. Pawl discarded the method's writes, and dropped
// the actor from memory. If the method has undos, Pawl parks it instead, and the caller gets [ErrParked].
type PanicError struct {
	Value string // text of the panic's value
	Stack string // stack of the goroutine that panicked
}

// Error returns "panic: " and the value, without the stack.
func (e *PanicError) Error() string { return "panic: " + e.Value }

// RegisterError declares an error as an expected business outcome, such as "sold out":
//
//	var ErrSoldOut = errors.New("sold out")
//
//	func init() { pawl.RegisterError("shop.sold_out", ErrSoldOut) }
//
// That has three effects, also if you wrap the error:
//
//   - If an action returns it, Pawl does not retry the action. So register only errors which prove that the action had
//     no effect.
//   - If a workflow returns it, the run fails and Pawl runs its undos. An unregistered error parks the run instead.
//   - errors.Is finds it in errors from other processes.
//
// The code is stored, so choose one that will not change. Register it during package initialization, in every program
// that returns or examines the error. RegisterError panics if the code or the error is already registered, or if the
// error is not comparable. It is safe for concurrent use.
func RegisterError(code string, sentinel error) {
	if sentinel == nil || !reflect.TypeOf(sentinel).Comparable() {
		panic(fmt.Sprintf("pawl: register error %q: the sentinel is nil or cannot be compared", code))
	}
	errcodec.Register(&errcodec.Registered{Code: code, Sentinel: sentinel})
}

// RegisterErrorType is [RegisterError] for an error type with fields. errors.As then finds values of type E in errors
// from other processes. The values are encoded as JSON.
//
//	func init() { pawl.RegisterErrorType[*LimitError]("bank.limit") }
//
// It panics if the code or the type is already registered, or if JSON would lose a field of E. Tag the fields that may
// be lost with `json:"-"`. Call it during package initialization. It is safe for concurrent use.
func RegisterErrorType[E error](code string) {
	t := reflect.TypeFor[E]()
	if t.Kind() == reflect.Interface {
		panic(fmt.Sprintf("pawl: register error type %q: %v is an interface", code, t))
	}
	if drops := exactjson.Mistakes(t); len(drops) > 0 {
		panic(fmt.Sprintf("pawl: register error type %q: %v", code, drops[0]))
	}
	errcodec.Register(&errcodec.Registered{Code: code, Type: t, Decode: func(detail []byte) (error, error) {
		var e E
		err := exactjson.Unmarshal(detail, &e)
		return e, err
	}})
}

// Is lets errors.Is find an unregistered error that an action of a workflow returned, such as sql.ErrNoRows. It
// compares the type and the message, so the result is the same in a replay.
func (e *AppError) Is(target error) bool { return e.returned().Has(target) }

// As lets errors.As find an unregistered error that an action of a workflow returned. That works only if the exported
// fields of the error are enough to rebuild it with the same message.
func (e *AppError) As(target any) bool { return e.returned().Restore(target) }

func failureOf(err error) *engine.Failure { return errorCodec.FailureOf(err) }

// errorOf returns a new error, for which errcodec.StepsOf returns the steps of f.
func errorOf(f *engine.Failure) error {
	err := errorCodec.ErrorOf(f)
	switch e := err.(type) { //nolint:errorlint // the code gets the outermost error
	case *AppError:
		errcodec.NoteSource(e, f.Source)
	case *PanicError:
		errcodec.NoteSource(e, f.Source)
	case *Error:
		errcodec.NoteSource(e, f.Source)
	}
	return err
}

var errorCodec = errcodec.Codec{
	Encode: func(err error) (*engine.Failure, []error) {
		switch e := err.(type) { //nolint:errorlint // one level at a time is the point
		case *AppError:
			return &engine.Failure{
				Code: e.Code, Message: e.Message, Flags: e.flags, Reason: e.reason, Detail: e.Detail,
				Invocation: e.invocation, Actor: e.actor, Method: e.method,
			}, e.causes
		case *PanicError:
			return &engine.Failure{Kind: engine.FailurePanic, Message: e.Value, Detail: []byte(e.Stack)}, nil
		}
		return nil, nil
	},
	Marked: func(err error) (error, bool) {
		switch e := err.(type) { //nolint:errorlint // likewise
		case *retryError:
			return e.err, false
		case *finalError:
			return e.err, true
		}
		return nil, false
	},
	AppError: func(f *engine.Failure, known error, causes []error) error {
		return &AppError{
			Code: f.Code, Message: f.Message, Detail: f.Detail, known: known, causes: causes,
			invocation: f.Invocation, actor: f.Actor, method: f.Method, flags: f.Flags, reason: f.Reason,
		}
	},
	PanicError: func(f *engine.Failure) error { return &PanicError{Value: f.Message, Stack: string(f.Detail)} },
}

func (e *AppError) returned() errcodec.Returned {
	return errcodec.ReturnedIn(e.reason, e.Detail)
}

// failureWithoutValues is failureOf without the values in a decoder's error that err wraps.
func failureWithoutValues(err error) *engine.Failure {
	f := failureOf(err)
	valuecodec.HideValues(f, err)
	return f
}

// faultOfDecoding returns ErrBadPayload without values for a decoder's error, and any other error as it is.
func faultOfDecoding(err error) error {
	if valuecodec.IsRefusal(err) {
		return errorOf(failureWithoutValues(err))
	}
	return err
}
