package scan

import (
	"context"
	"errors"
	"reflect"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

var (
	contextType = reflect.TypeFor[context.Context]()
	errorType   = reflect.TypeFor[error]()
)

// hooks are the optional methods that Pawl calls, with their possible signatures.
var hooks = map[string][]reflect.Type{
	"Activate":   {reflect.TypeFor[func(context.Context) error]()},
	"Deactivate": {reflect.TypeFor[func()](), reflect.TypeFor[func(context.Context)]()},
}

// Methods calls found for each callable method of an actor type. It calls mistake for a method or a hook with a wrong signature.
func Methods(t reflect.Type, found func(reflect.Method), mistake func(m reflect.Method, format string, args ...any)) {
	for m := range t.Methods() {
		f := m.Func.Type()
		shapes, isHook := hooks[m.Name]
		switch {
		case isHook:
			if !fitsHook(f, shapes) {
				mistake(m, "%s has the wrong signature: want %v", m.Name, shapes[0])
			}
		case f.NumIn() < 2 || f.In(1) != contextType:
			// The application's own method.
		case !callable(f):
			mistake(m, "method %s has the wrong signature: want func(ctx context.Context, in In) (Out, error), "+
				"with pawl.None for a missing argument or result; other methods must not have a context as their first parameter", m.Name)
		case len(m.Name) > engine.NameLimit:
			mistake(m, "%v", errors.Unwrap(engine.CheckName("method name", m.Name, engine.NameLimit)))
		default:
			found(m)
		}
	}
}

// callable reports whether f has the signature func(recv, ctx, In) (Out, error).
func callable(f reflect.Type) bool {
	return f.NumIn() == 3 && !f.IsVariadic() && f.NumOut() == 2 && f.Out(1) == errorType
}

// fitsHook reports whether a method, with its receiver as the first parameter, has one of the
// signatures.
func fitsHook(f reflect.Type, shapes []reflect.Type) bool {
	for _, want := range shapes {
		if f.NumIn() != want.NumIn()+1 || f.NumOut() != want.NumOut() {
			continue
		}
		fits := true
		for i := range want.NumIn() {
			fits = fits && f.In(i+1) == want.In(i)
		}
		for i := range want.NumOut() {
			fits = fits && f.Out(i) == want.Out(i)
		}
		if fits {
			return true
		}
	}
	return false
}
