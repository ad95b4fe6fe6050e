package pawl

import (
	"context"
	"errors"
	"net/http"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/live"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// Context returns a context that carries the app. A client, such as main or an HTTP handler, needs it to start runs and
// call actors. With a plain context those calls fail with [ErrNoApp].
//
//	run := Order.Start(app.Context(ctx), "17", 2500)
//
// If ctx belongs to a method of the same app, calls are still nested in that method.
func (a *App) Context(ctx context.Context) context.Context {
	return &appContext{ctx, a}
}

// Middleware wraps h so that r.Context() carries the app, as with [App.Context]. Your handlers can then start runs and
// call actors with r.Context(). When the request ends, their calls stop waiting, but the work continues. W3C trace
// context and baggage become labels ([WithLabel]).
func (a *App) Middleware(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		live.WatchServer(r.Context()) // h may open a stream only after a shutdown has begun
		h.ServeHTTP(w, r.WithContext(a.Context(dispatch.WithHeader(r.Context(), r.Header))))
	})
}

// Detach returns a context with which a method can start a call ([Go]) that may outlive the method. Without it, the
// method ends only after its calls have ended. If the method does wait for a detached call, Pawl still detects
// deadlocks. Outside of methods, Detach has no effect.
func Detach(ctx context.Context) context.Context {
	return context.WithValue(ctx, detachedKey{}, true)
}

// appContext is a context that carries an App.
type appContext struct {
	context.Context
	app *App
}

type (
	appKey      struct{}
	detachedKey struct{}
)

// Value implements context.Context.
func (c *appContext) Value(key any) any {
	if key == (appKey{}) {
		return c.app
	}
	return c.Context.Value(key)
}

// origin describes the caller: a method, or a client outside of methods.
type origin struct {
	attempt  *dispatch.Attempt // nil outside of methods
	app      *App
	comp     *dispatch.Worker
	detached bool
	action   *action // whose code is that client, and may only read; see originOfRead
}

// caller makes requests: a worker outside of methods, an attempt in one.
type caller interface {
	Call(ctx context.Context, call dispatch.Call) (*engine.Outcome, error)
	Go(ctx context.Context, call dispatch.Call) (*dispatch.Wait, error)
	Tell(ctx context.Context, call dispatch.Call) (engine.ID, error)
	Read(ctx context.Context, call dispatch.Call) (*engine.Outcome, error)
	Remind(ctx context.Context, ch engine.ReminderChange) error
	Holders(ctx context.Context, a engine.Actor) ([]engine.ID, error)
	Stop(ctx context.Context, ids []engine.ID, reason string) error
	Offer(ctx context.Context, o dispatch.Offer) error
}

func (o *origin) caller() caller {
	if o.attempt != nil {
		return o.attempt
	}
	if o.action != nil {
		return actionCaller{o.comp, o.action}
	}
	return o.comp
}

// run returns the workflow's run that the caller is, or nil.
func (o *origin) run() *dispatch.Run {
	if o.attempt == nil {
		return nil
	}
	return o.attempt.Run()
}

// originOf returns the origin of calls with ctx. If ctx carries an app and belongs to a method
// of another app, the caller is a client of the former.
func originOf(ctx context.Context) (origin, error) { return originFor(ctx, "") }

// originFor is originOf with the name of the calling function, for the error inside an action.
func originFor(ctx context.Context, function string) (origin, error) {
	if attempt, ok := ctx.(*dispatch.Attempt); ok {
		return methodOrigin(attempt)
	}
	app, _ := ctx.Value(appKey{}).(*App)
	if attempt := dispatch.From(ctx); attempt != nil {
		o, err := methodOrigin(attempt)
		if err == nil && (app == nil || app == o.app) {
			if a := actionOf(ctx); a != nil {
				return origin{}, a.refuseCall(function)
			}
			o.detached, _ = ctx.Value(detachedKey{}).(bool)
			return o, canceledBranch(ctx, o.run())
		}
	}
	if app == nil {
		return origin{}, misuse.New(ErrNoApp, errors.New("the context comes neither from App.Context nor from a method. "+
			"Pass app.Context(ctx), or inside a workflow or an actor the ctx that Pawl gave you"))
	}
	comp := app.comp.Load()
	if comp == nil {
		return origin{}, misuse.New(ErrNoApp, errors.New("the app is not started: call app.Start(ctx) first"))
	}
	return origin{app: app, comp: comp}, nil
}

func methodOrigin(attempt *dispatch.Attempt) (origin, error) {
	attempt.Run().LeaveIfResting()
	app, ok := attempt.Worker().Owner().(*App)
	if !ok {
		return origin{}, misuse.New(ErrNoApp, errors.New("the method is not hosted by an App"))
	}
	return origin{attempt: attempt, app: app, comp: attempt.Worker()}, nil
}
