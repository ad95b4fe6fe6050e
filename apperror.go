package pawl

import (
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/contract/engine"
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
	flags                     engine.Flags
	reason                    engine.Reason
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

func failureOf(err error) *engine.Failure { return errorCodec.FailureOf(err) }

// errorOf returns a new error, for which errcodec.StepsOf returns the steps of f.
func errorOf(f *engine.Failure) error {
	err := errorCodec.ErrorOf(f)
	switch e := err.(type) { //nolint:errorlint // the code gets the outermost error
	case *AppError:
		errcodec.NoteSteps(e, f.Steps())
	case *PanicError:
		errcodec.NoteSteps(e, f.Steps())
	case *Error:
		errcodec.NoteSteps(e, f.Steps())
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
