package pawl

import (
	"context"
	"errors"
	"reflect"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
	"github.com/pawl-go/pawl/internal/exactjson"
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

// scanMethods finds the callable methods and the hooks, and reports methods that look like one
// but have a wrong signature.
func (r *registration) scanMethods() {
	t := r.t.goType
	for m := range t.Methods() {
		f := m.Func.Type()
		place := funcPlace(m.Func.Pointer())
		shapes, isHook := hooks[m.Name]
		switch {
		case isHook:
			if !fitsHook(f, shapes) {
				r.mistakeAt(place, "%s has the wrong signature: want %v", m.Name, shapes[0])
			}
		case f.NumIn() < 2 || f.In(1) != contextType:
			// The application's own method.
		case !callable(f):
			r.mistakeAt(place, "method %s has the wrong signature: want func(ctx context.Context, in In) (Out, error), "+
				"with pawl.None for a missing argument or result; other methods must not have a context as their first parameter", m.Name)
		case len(m.Name) > engine.NameLimit:
			r.mistakeAt(place, "%v", errors.Unwrap(engine.CheckName("method name", m.Name, engine.NameLimit)))
		default:
			r.addMethod(m, place)
		}
	}
	if len(r.t.rt.Methods) == 0 && len(r.errs) == 0 {
		r.mistake("the type has no callable method: func(ctx context.Context, in In) (Out, error)")
	}
}

func (r *registration) addMethod(m reflect.Method, place string) {
	f := m.Func.Type()
	host := &method{name: m.Name, recv: f.In(0), in: f.In(2), out: f.Out(0)}
	knowAnswerOf(host.in)
	fallback := reflectThunk(m.Func, host.in)
	host.thunk.Store(&fallback)
	r.t.rt.Methods[m.Name] = &dispatch.Method{Name: m.Name, Code: host}
	r.payloads = append(r.payloads,
		payloadType{place, "argument of " + m.Name, host.in},
		payloadType{place, "result of " + m.Name, host.out})
}

// payloadType is the type of an argument or a result, which is checked when the codec is known.
type payloadType struct {
	place, what string
	typ         reflect.Type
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

// checkPayloads reports parts of arguments and results that JSON would lose.
func (r *registration) checkPayloads(c Codec) {
	if _, ok := c.(exactjson.Codec); !ok {
		return // only JSON has these limits
	}
	for _, p := range r.payloads {
		for _, m := range exactjson.Mistakes(p.typ) {
			r.mistakeAt(p.place, "%s: %w", p.what, m)
		}
	}
}
