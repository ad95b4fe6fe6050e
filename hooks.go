package pawl

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"reflect"

	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/methods"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/internal/worker/testengine"
)

// WithLabel returns a context whose requests carry a label, such as a trace id or a tenant. An empty value removes the
// label. Pawl records labels with the request, and passes them on to everything that the request causes: calls, tells,
// tail calls, undos, reminders and the code after a wait, across retries and processes. Put data that your code works
// with into its argument instead.
//
// [App.Middleware] and the HTTP API turn the headers traceparent and tracestate, and each entry of the header baggage,
// into labels, except for the entry "priority". A request with more than 8 KiB of labels fails with [ErrTooLarge].
func WithLabel(ctx context.Context, key, value string) context.Context {
	return dispatch.WithLabels(ctx, dispatch.LabelsOf(ctx).With(key, value))
}

// Label returns the value of a label of ctx ([WithLabel]), or "" if it has none.
func Label(ctx context.Context, key string) string { return dispatch.LabelsOf(ctx).Get(key) }

// Labels iterates over the keys and values of the labels of ctx.
func Labels(ctx context.Context) iter.Seq2[string, string] { return dispatch.LabelsOf(ctx).All }

// Hook is middleware that observes methods, actions and calls, for example for tracing. Add it with [App.Around]. It
// must call next exactly once, on the same goroutine, with ctx or a context derived from it. next returns the error of
// the operation, which the hook cannot change. A tail call does not count as an error.
type Hook func(ctx context.Context, op Op, next func(context.Context) error)

// OpForm is the kind of an [Op].
type OpForm string

// The forms of operations.
const (
	OpMethod OpForm = "method" // an attempt of a method
	OpAction OpForm = "action" // an attempt of an action; none if its result is recorded
	OpCall   OpForm = "call"   // Call and CallRaw, until the result is there
	OpSend   OpForm = "send"   // Tell, Go and Schedule, until the request is handed over
)

// Op is the operation around which a [Hook] runs.
type Op struct {
	Form  OpForm
	Actor Ref[any] // on which it runs, or to which it is sent
	Name  string   // of the method or action

	// The following fields are set for methods and actions.
	Invocation string
	Step       int
	Attempt    int // of the method or of the action; from 1
}

// Around adds a hook around each method, action and request of this worker. Hooks that were added earlier run outside
// of it. Call it before [App.Start], or it panics.
func (a *App) Around(h Hook) {
	if a.reg.closed {
		panic("pawl: Around after Start: add hooks before the app starts")
	}
	a.hooks = append(a.hooks, h)
}

func opOf(form OpForm, attempt *dispatch.Attempt) Op {
	return Op{form, Ref[any](attempt.Self()), attempt.Method(), attempt.ID().String(), int(attempt.Step()), attempt.Number()}
}

// around runs f inside hooks.
func around[T any](ctx context.Context, hooks []Hook, op Op, f func(context.Context) (T, error)) (out T, err error) {
	if len(hooks) == 0 {
		return f(ctx)
	}
	calls, returned := 0, false
	hooks[0](ctx, op, func(ctx context.Context) error {
		if calls++; calls == 1 {
			out, err = around(ctx, hooks[1:], op, f)
			returned = true
		}
		if o, ok := any(out).(*engine.Outcome); ok && o != nil && o.Failure != nil {
			return errorOf(o.Failure)
		}
		if errors.Is(err, ErrTailCall) {
			return nil
		}
		return err
	})
	if calls != 1 || !returned {
		panic(fmt.Sprintf("pawl: a hook around %v.%s must call next once, and must not recover its panic", op.Actor, op.Name))
	}
	return out, err
}

// hooked runs a method of a request inside the app's hooks. It copies r, so that requests stay
// on the stack in apps without hooks.
func hooked[T any](ctx context.Context, r request, form OpForm, f func(*request, context.Context) (T, error)) (T, error) {
	hooks := r.hooks
	r.hooks = nil
	return around(ctx, hooks, Op{Form: form, Actor: Ref[any](r.call.To), Name: r.call.Method}, func(ctx context.Context) (T, error) { return f(&r, ctx) })
}

// run runs a method inside the app's hooks.
func (m typedMethod[A, In, Out]) run(app *App, actor any, attempt *dispatch.Attempt, in In) (Out, error) {
	if app.hooks == nil {
		return m(actor.(A), attempt, in) // adopt has checked the type
	}
	arg := in // a large argument moves to the heap here, and not before
	return around(attempt, app.hooks, opOf(OpMethod, attempt), func(ctx context.Context) (Out, error) { return m(actor.(A), ctx, arg) })
}

func init() {
	probe.MethodName = func(m any) (string, error) {
		ref := methods.OfAny(m, workflowType)
		if ref.Err != nil {
			return "", ref.Err
		}
		return ref.Name, nil
	}
	probe.TypeName = func(m any) string {
		recv := reflect.TypeOf(m).In(0)
		if recv.Kind() == reflect.Interface {
			return ""
		}
		return scan.TypeName(recv)
	}
	probe.FailureOf, probe.AppName, probe.Origin = failureOf, appName, dataOrigin
	probe.LacksRelay = func(ctx context.Context, relayType string) bool {
		o, err := originOf(ctx)
		if err != nil {
			return false
		}
		world, isInWorld := o.comp.Session().(interface{ RelaysOutbox() bool })
		if isInWorld && world.RelaysOutbox() || !isInWorld && !testengine.IsIsolated() {
			return false
		}
		return len(o.comp.Session().Members().Hosting(relayType)) == 0
	}
	probe.Worker = func(app any) *dispatch.Worker {
		o, _ := originOf(app.(*App).Context(context.Background())) // it fails only before the start
		return o.comp
	}
	probe.NewApp = func(eng engine.Engine, config any) (any, error) {
		cfg := config.(Config)
		if err := cfg.validate(); err != nil {
			return nil, err
		}
		return newApp(eng, cfg), nil
	}
}

func appName(ctx context.Context) string {
	app, _ := ctx.Value(appKey{}).(*App)
	if attempt := dispatch.From(ctx); app == nil && attempt != nil {
		app, _ = attempt.Worker().Owner().(*App)
	}
	if app == nil {
		return ""
	}
	return app.cfg.App
}

func dataOrigin(ctx context.Context) (engine.Origin, error) {
	o, err := originOf(ctx)
	if err != nil {
		return 0, err
	}
	return o.comp.Session().Origin(), nil
}

// probeOf returns the engine's probe, or nil. Only engines of tests have one.
func probeOf(eng engine.Engine) probe.Probe {
	if s, ok := eng.(probe.Source); ok {
		return s.Probe()
	}
	return nil
}

// probed reports to the probe that an attempt begins, and returns the code of the attempt.
func (a *action) probed(code func(context.Context) (any, error)) func(context.Context) (any, error) {
	a.app.probe.Acts(a.attempt, a.Name())
	losing, ok := a.app.probe.(probe.Losing)
	if !ok {
		return code
	}
	return func(ctx context.Context) (any, error) {
		return losing.Attempts(a.attempt, a.Action, func() (any, error) { return code(ctx) })
	}
}

// Made implements probe.Tail.
func (t *tailCall) Made() (to engine.Actor, method string, argument func(any) error) {
	app, _ := t.attempt.Worker().Owner().(*App)
	return t.call.To, t.call.Method, func(v any) error { return valuecodec.Decode(app.cfg.Codec, t.call.Payload, v) }
}
