package pawl

import (
	"context"
	"reflect"

	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/methods"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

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
