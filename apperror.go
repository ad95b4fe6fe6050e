package pawl

import (
	"encoding/json"
	"fmt"
	"reflect"
	"sync"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/exactjson"
)

// AppError is an error that a method has returned, as its callers receive it. errors.Is and
// errors.As find registered errors in it ([RegisterError], [RegisterErrorType]), even if they
// were wrapped or joined. Of other errors only the message is kept, unless the action of a workflow
// has returned them ([AppError.As]).
//
// A method may also create and return an AppError. Its code and detail reach all callers,
// including those of the HTTP API.
type AppError struct {
	Code    string          `json:"code,omitempty"` // code of the registered error that it was or wrapped, if any
	Message string          `json:"message"`
	Detail  json.RawMessage `json:"detail,omitempty"` // JSON value of an error with a registered type

	known  error   // the registered error that Code and Detail represent
	causes []error // wrapped or joined errors that are registered or of type *Error
	// The place of the error, if it is not that of the callee.
	invocation, actor, method string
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

// PanicError is the outcome of a method that has panicked. Its writes were discarded, and the
// instance of its actor was dropped.
type PanicError struct {
	Value string // text of the panic's value
	Stack string // stack of the goroutine that panicked
}

// Error returns "panic: " and the value, without the stack.
func (e *PanicError) Error() string { return "panic: " + e.Value }

// registered is an entry in the table of registered errors.
type registered struct {
	code     string
	sentinel error                              // of RegisterError
	typ      reflect.Type                       // of RegisterErrorType
	decode   func(detail []byte) (error, error) // of RegisterErrorType
}

var knownErrors struct {
	sync.RWMutex
	byCode    map[string]*registered
	sentinels map[error]*registered
	types     map[reflect.Type]*registered
}

// RegisterError registers an error value under a code, so that errors.Is finds it in errors
// from other processes. Choose a code that will not change, such as "shop.no_stock", and
// register it in every program that returns or examines the error. If an action returns a registered
// error, that is a refusal ([Act]): register only errors which say that nothing has happened.
//
// RegisterError panics if the code or the error is already registered, or if the error is not
// comparable. Call it during package initialization. It is safe for concurrent use.
func RegisterError(code string, sentinel error) {
	if sentinel == nil || !reflect.TypeOf(sentinel).Comparable() {
		panic(fmt.Sprintf("pawl: register error %q: the sentinel is nil or cannot be compared", code))
	}
	register(&registered{code: code, sentinel: sentinel})
}

// RegisterErrorType registers the error type E under a code, so that errors.As finds values of
// type E in errors from other processes. The values are encoded as JSON.
//
// RegisterErrorType panics if the code or the type is already registered, or if JSON would lose
// a field of E. Tag fields that may be lost with `json:"-"`. Call it during package
// initialization. It is safe for concurrent use.
func RegisterErrorType[E error](code string) {
	t := reflect.TypeFor[E]()
	if t.Kind() == reflect.Interface {
		panic(fmt.Sprintf("pawl: register error type %q: %v is an interface", code, t))
	}
	if drops := exactjson.Mistakes(t); len(drops) > 0 {
		panic(fmt.Sprintf("pawl: register error type %q: %v", code, drops[0]))
	}
	register(&registered{code: code, typ: t, decode: func(detail []byte) (error, error) {
		var e E
		err := exactjson.Unmarshal(detail, &e)
		return e, err
	}})
}

func register(r *registered) {
	knownErrors.Lock()
	defer knownErrors.Unlock()
	if knownErrors.byCode == nil {
		knownErrors.byCode = map[string]*registered{}
		knownErrors.sentinels = map[error]*registered{}
		knownErrors.types = map[reflect.Type]*registered{}
	}
	if r.code == "" || len(r.code) > engine.NameLimit {
		panic(fmt.Sprintf("pawl: register error %q: a code has 1 to %d bytes", r.code, engine.NameLimit))
	}
	if knownErrors.byCode[r.code] != nil {
		panic(fmt.Sprintf("pawl: register error %q: the code is taken", r.code))
	}
	if r.sentinel != nil {
		if knownErrors.sentinels[r.sentinel] != nil {
			panic(fmt.Sprintf("pawl: register error %q: the error %q is registered", r.code, r.sentinel))
		}
		knownErrors.sentinels[r.sentinel] = r
	} else {
		if knownErrors.types[r.typ] != nil {
			panic(fmt.Sprintf("pawl: register error type %q: %v is registered", r.code, r.typ))
		}
		knownErrors.types[r.typ] = r
	}
	knownErrors.byCode[r.code] = r
}

// registeredAs returns the entry for err itself, without looking at the errors that it wraps.
func registeredAs(err error) *registered {
	t := reflect.TypeOf(err)
	knownErrors.RLock()
	defer knownErrors.RUnlock()
	if r := knownErrors.types[t]; r != nil {
		return r
	}
	if t.Comparable() {
		return lookupSentinel(err)
	}
	return nil
}

// lookupSentinel returns the entry for an error value. It returns nil if comparing the error
// panics, which happens if an interface field of it holds a value that is not comparable.
func lookupSentinel(err error) (r *registered) {
	defer func() { _ = recover() }()
	return knownErrors.sentinels[err]
}

func registeredCode(code string) *registered {
	knownErrors.RLock()
	defer knownErrors.RUnlock()
	return knownErrors.byCode[code]
}

// where copies the place of a failure.
func (e *AppError) where(f *engine.Failure) {
	e.invocation, e.actor, e.method = f.Invocation, f.Actor, f.Method
}
