package pawl

import (
	"context"
	"fmt"
	"iter"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
	"github.com/pawl-go/pawl/internal/exactjson"
	"github.com/pawl-go/pawl/internal/topics"
)

// Admin inspects and operates an application. Each change is committed before its method
// returns. Methods return [ErrNotFound] if the invocation does not exist, and [ErrNoApp] before
// [App.Start]. They are safe for concurrent use.
type Admin struct{ app *App }

// Admin returns an Admin for the whole application, including its other components.
func (a *App) Admin() *Admin { return &Admin{a} }

// Invocations iterates over the selected invocations, newest first. An error ends the
// iteration.
func (a *Admin) Invocations(ctx context.Context, q Query) iter.Seq2[Invocation, error] {
	return func(yield func(Invocation, error) bool) {
		comp, err := a.component()
		var eq engine.Query
		if err == nil {
			eq, err = q.forEngine(comp.Session())
		}
		if err != nil {
			yield(Invocation{}, err)
			return
		}
		for info, err := range comp.Invocations(ctx, eq) {
			if err != nil {
				yield(Invocation{}, fmt.Errorf("list invocations: %w", err))
				return
			}
			if !yield(invocationOf(&info), nil) {
				return
			}
		}
	}
}

// Invocation returns the invocation with the given id. It returns [ErrNotFound] if the id is
// unknown or the invocation is no longer kept.
func (a *Admin) Invocation(ctx context.Context, id string) (Invocation, error) {
	var inv Invocation
	err := a.on(id, "look up", func(op engine.Operator, id engine.ID) error {
		info, err := op.Invocation(ctx, id)
		if err == nil {
			inv = invocationOf(&info)
		}
		return err
	})
	return inv, err
}

// Cancel ends an invocation with [ErrCanceled]. If its method is running, its actions, waits and
// nested calls are cancelled as by [Future.Cancel]; the invocation ends when the method returns, and
// its writes and result are discarded. Otherwise it ends at once.
func (a *Admin) Cancel(ctx context.Context, id, reason string) error {
	return a.on(id, "cancel", func(op engine.Operator, id engine.ID) error {
		return op.Cancel(ctx, id, reason, false)
	})
}

// Resume runs a parked invocation again. It goes to the end of the flow, and a tell no longer has its deadline.
//
// In edition 2, a run that has passed on [ErrParked] and its parked callee continue together, whichever is resumed. The resume of a parked run
// repeats no refused step, unless a bug has parked the run again where its last resume has found it.
//
// Any other parked [Once] call succeeds once. If its caller has repeated the call, Resume only ends it; skip the call to send the undos that
// it holds. A repetition after the resume gets the result of the resumed call, or [ErrParked] if that call has not succeeded by then.
func (a *Admin) Resume(ctx context.Context, id string) error {
	return a.on(id, "resume", func(op engine.Operator, id engine.ID) error { return op.Resume(ctx, id) })
}

// Acceptance is a decision for [Admin.ResumeAccepting].
type Acceptance string

// With both decisions the run continues without the recorded effects that its code no longer reaches, and operators get a report of each.
const (
	AcceptRecorded Acceptance = "recorded" // a step with another input gets the recorded result
	AcceptNew      Acceptance = "new"      // such a step runs as a new step
)

// ResumeAccepting is [Admin.Resume] for the run of a workflow that is parked because its replay differs from its record. The
// decision covers the differences that the run's error names. Any other difference parks the run again.
func (a *Admin) ResumeAccepting(ctx context.Context, id string, accept Acceptance) error {
	return a.on(id, "resume", func(op engine.Operator, id engine.ID) error {
		return op.ResumeAccepting(ctx, id, engine.Acceptance(accept))
	})
}

// TryNow ends the wait of an invocation for its next attempt, or for the next tries of its actions. For a run
// that is not retrying it ends the sleep that is due first. Otherwise it returns [ErrNotFound].
func (a *Admin) TryNow(ctx context.Context, id string) error {
	return a.on(id, "try", func(op engine.Operator, id engine.ID) error { return op.TryNow(ctx, id) })
}

// Skip drops a parked step, and releases the actor if the step holds it.
func (a *Admin) Skip(ctx context.Context, id string) error {
	return a.on(id, "skip", func(op engine.Operator, id engine.ID) error { return op.Skip(ctx, id) })
}

// Answer ends an invocation with the result out, or with err if err is not nil. If its method
// is running, the invocation ends when the method returns, as for [Admin.Cancel].
func (a *Admin) Answer(ctx context.Context, id string, out any, err error) error {
	o := &engine.Outcome{}
	if err != nil {
		o.Failure = failureOf(err)
	} else if out != nil {
		if o.Value, err = encodeFor(exactjson.AnyCaller, a.app.cfg.Codec, out); err != nil {
			return badPayload("encode", "result", out, err)
		}
		if err := engine.CheckSize("the result", len(o.Value), a.app.cfg.Limits.Payload); err != nil {
			return err
		}
	}
	return a.on(id, "answer", func(op engine.Operator, id engine.ID) error { return op.Answer(ctx, id, o) })
}

// Pause prevents invocations from beginning on an actor until [Admin.Unpause]. The pause
// survives restarts.
func (a *Admin) Pause(ctx context.Context, typ, id string) error {
	return a.onActor(typ, id, "pause", func(op engine.Operator, a engine.Actor) error { return op.Pause(ctx, a) })
}

// Unpause ends the pause of an actor.
func (a *Admin) Unpause(ctx context.Context, typ, id string) error {
	return a.onActor(typ, id, "unpause", func(op engine.Operator, a engine.Actor) error { return op.Unpause(ctx, a) })
}

// Purge deletes an actor's state, reminders and subscriptions, and cancels its invocations that
// have not ended, including delayed, parked and failed ones. It returns an error while a method
// runs on the actor.
func (a *Admin) Purge(ctx context.Context, typ, id string) error {
	return a.onActor(typ, id, "purge", func(_ engine.Operator, actor engine.Actor) error {
		return topics.Of(a.app.comp.Load()).Purge(ctx, actor)
	})
}

// Erase is [Admin.Purge] that also removes the actor's invocations, with their inputs, results and errors, from all
// lists, histories, events and later backups. A request with one of their keys does not run again, and ends with
// [ErrNotFound]. Values that the actor has passed on to other actors belong to those, and stay.
//
// It returns the time by which a running engine has removed the data from its files too, on all its hosts. That is zero for
// an engine on PostgreSQL or Kafka.
func (a *Admin) Erase(ctx context.Context, typ, id string) (filesBy time.Time, err error) {
	err = a.onActor(typ, id, "erase", func(_ engine.Operator, actor engine.Actor) error {
		done, err := topics.Of(a.app.comp.Load()).Erase(ctx, actor)
		filesBy = done.FilesBy
		return err
	})
	return filesBy, err
}

func (a *Admin) component() (*dispatch.Component, error) {
	comp := a.app.comp.Load()
	if comp == nil {
		return nil, &Error{Code: ErrNoApp, Err: fmt.Errorf("app %s is not started: call app.Start(ctx) first", a.app.cfg.App)}
	}
	return comp, nil
}

func (a *Admin) operator() (engine.Operator, error) {
	comp, err := a.component()
	if err != nil {
		return nil, err
	}
	return engine.Answering(comp.Session()), nil
}

func (a *Admin) on(id, doing string, act func(engine.Operator, engine.ID) error) error {
	op, err := a.operator()
	if err != nil {
		return err
	}
	parsed, err := parseID(id)
	if err != nil {
		return err
	}
	if err := act(op, parsed); err != nil {
		return fmt.Errorf("%s invocation %s: %w", doing, id, err)
	}
	return nil
}

func (a *Admin) onActor(typ, id, doing string, act func(engine.Operator, engine.Actor) error) error {
	op, err := a.operator()
	if err != nil {
		return err
	}
	actor := engine.Actor{Type: typ, ID: id}
	if err := act(op, actor); err != nil {
		return fmt.Errorf("%s actor %v: %w", doing, actor, err)
	}
	return nil
}

// parseID parses the id of an invocation. It returns [ErrNotFound] for a malformed one.
func parseID(id string) (engine.ID, error) {
	parsed, err := engine.ParseID(id)
	if err != nil {
		return engine.ID{}, &Error{Code: ErrNotFound, Invocation: id, Err: err}
	}
	return parsed, nil
}

// UseRelease makes the components with a version the current release, as for a roll-back, and ends their bar. They get all work that they can do, and the
// other releases of their types only the work that needs them. The choice outlasts restarts. A release that first joins later shares the work with
// the chosen release. UseRelease returns [ErrNotFound] for a version that has never joined.
func (a *Admin) UseRelease(ctx context.Context, version string) error {
	op, err := a.operator()
	if err != nil {
		return err
	}
	return op.UseRelease(ctx, version)
}

// Bar keeps the components with a version from getting runs, undos and requests to actors, even those that no other release fits. A run
// in their memory continues until it goes to disk, and an actor until its queue is empty. The bar outlasts restarts. Bar returns [ErrNotFound] for a version that has never joined.
func (a *Admin) Bar(ctx context.Context, version string) error { return a.bar(ctx, version, true) }

// Unbar ends [Admin.Bar].
func (a *Admin) Unbar(ctx context.Context, version string) error { return a.bar(ctx, version, false) }

func (a *Admin) bar(ctx context.Context, version string, on bool) error {
	op, err := a.operator()
	if err != nil {
		return err
	}
	return op.Bar(ctx, version, on)
}
