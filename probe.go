package pawl

import (
	"context"
	"reflect"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

func init() {
	probe.MethodName = func(m any) (string, error) {
		f := reflect.ValueOf(m)
		if f.Kind() != reflect.Func || f.IsNil() || f.Type().NumIn() == 0 {
			return "", nilMethod.err
		}
		ref := learnMethod(f.Pointer(), f.Type().In(0))
		if ref.err != nil {
			return "", ref.err
		}
		return ref.name, nil
	}
	probe.TypeName = func(m any) string {
		recv := reflect.TypeOf(m).In(0)
		if recv.Kind() == reflect.Interface {
			return ""
		}
		return typeName(recv)
	}
	probe.FailureOf, probe.AppName, probe.Origin = failureOf, appName, dataOrigin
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

// observe reports to the probe that a method begins, and returns a function that reports its
// end.
func (i *instance) observe(attempt *dispatch.Attempt) (ended func()) {
	outer := i.running
	i.running = attempt
	i.t.app.probe.Begins(attempt, i.actor)
	return func() {
		i.reportTouched()
		i.t.app.probe.Ended(attempt, i.actor)
		i.running = outer
	}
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

// reportTouched reports to the probe the decoded values that the running method has changed in
// place. It must be called before they are dropped.
func (i *instance) reportTouched() {
	if i.running == nil {
		return
	}
	for n := range i.t.fields {
		if i.at(n).touched() {
			i.t.app.probe.Touched(i.running, i.t.fields[n].Path)
		}
	}
}

// Made implements probe.Tail.
func (t *tailCall) Made() (to engine.Actor, method string, argument func(any) error) {
	app, _ := t.attempt.Worker().Owner().(*App)
	return t.call.To, t.call.Method, func(v any) error { return decode(app.cfg.Codec, t.call.Payload, v) }
}
