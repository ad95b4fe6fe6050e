package pawl

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/jsonstream"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/erasure"
	"github.com/pawl-go/pawl/internal/worker/topics"
	"github.com/pawl-go/pawl/pawltype"
)

// Admin lets a program do what an operator does with the pawl command: list, cancel, resume and repair invocations. Get
// it from [App.Admin].
//
// Each change is committed before the method returns. The methods return [ErrNotFound] if the invocation does not
// exist, and [ErrNoApp] before [App.Start]. They are safe for concurrent use.
type Admin struct{ app *App }

// Admin returns an [Admin] for the whole application, including the work of its other workers.
func (a *App) Admin() *Admin { return &Admin{a} }

// Invocations iterates over the runs and actor requests that match q, newest first. An error ends the iteration.
//
//	for inv, err := range app.Admin().Invocations(ctx, pawl.Query{Status: pawl.StatusParked}) { ... }
func (a *Admin) Invocations(ctx context.Context, q Query) iter.Seq2[Invocation, error] {
	return func(yield func(Invocation, error) bool) {
		comp, err := a.worker()
		var eq engine.Query
		if err == nil {
			eq, err = q.forEngine(comp.Session())
		}
		if err != nil {
			yield(Invocation{}, err)
			return
		}
		for info, err := range comp.Invocations(ctx, eq) {
			if err == nil {
				err = fetchValues(ctx, comp, &info, q.largestValue())
			}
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
// unknown or the invocation is no longer kept. Unlike a list, it reads an input or a result of any size.
func (a *Admin) Invocation(ctx context.Context, id string) (Invocation, error) {
	return a.invocation(ctx, id, large.Limit)
}

// invocation reads the values of up to some bytes.
func (a *Admin) invocation(ctx context.Context, id string, largestValue int) (Invocation, error) {
	var inv Invocation
	err := a.on(id, "look up", func(op engine.Operator, id engine.ID) error {
		info, err := op.Invocation(ctx, id)
		if err == nil {
			err = fetchValues(ctx, a.app.comp.Load(), &info, largestValue)
		}
		if err == nil {
			inv = invocationOf(&info)
		}
		return err
	})
	return inv, err
}

// fetchValues reads the values of an invocation that have up to most bytes, and are kept. The input of a report may have several.
func fetchValues(ctx context.Context, comp *dispatch.Worker, in *engine.Info, most int) error {
	input := in.Request.Payload
	if !in.Request.IsReport() || !jsonstream.HasParts(input) {
		return comp.Fetch(ctx, in.Request.Actor).WhileKept(most).Info(in)
	}
	in.Request = new(*in.Request)
	in.Request.Payload = nil
	if _, described := view.Show(input, 0); described.Size > most {
		return nil
	}
	var whole bytes.Buffer
	switch err := (jsonstream.Stored{Place: comp.Session()}).CopyParts(ctx, &whole, input); {
	case err == nil:
		in.Request.Payload = whole.Bytes()
	case !errors.Is(err, engine.ErrNotFound):
		return err
	}
	return nil
}

// Cancel ends an invocation with [ErrCanceled]. If its code is not running, it ends at once. Otherwise its actions,
// waits and nested calls are canceled as by [Future.Cancel], and it ends when the code returns. Its writes and its
// result are then discarded.
//
// A method with an effect that stands gets the cancel as from a client, and runs to its end. For a held method Cancel
// returns an error: use [Admin.Resume], [Admin.ResumeAccepting] or [Admin.Skip].
func (a *Admin) Cancel(ctx context.Context, id, reason string) error {
	return a.on(id, "cancel", func(op engine.Operator, id engine.ID) error {
		return op.Cancel(ctx, id, reason, false)
	})
}

// Resume runs a parked invocation again. Call it after you have removed the cause. The invocation joins the end of the
// queue, and a tell loses its deadline.
//
// If a run is parked because it returned the [ErrParked] of a callee, resuming either one continues both. Resuming a
// run does not repeat a step that ended with a declared error, unless a bug has parked the run again at the same point
// as before its last resume.
//
// Any other parked call with [Once] succeeds at most once. If its caller has already repeated the call, Resume only
// ends the parked call; use [Admin.Skip] to run its undos instead. If the caller repeats the call after the resume, it
// gets the result of the resumed call, or [ErrParked] if that call has not succeeded yet.
func (a *Admin) Resume(ctx context.Context, id string) error {
	return a.on(id, "resume", func(op engine.Operator, id engine.ID) error { return op.Resume(ctx, id) })
}

// Acceptance tells [Admin.ResumeAccepting] what to do with a step whose input no longer matches its record.
type Acceptance string

// With both values, the run also continues past recorded steps that its code no longer reaches. Pawl lists each such effect in `pawl problems`.
const (
	AcceptRecorded Acceptance = "recorded" // a step with a different input returns the recorded result
	AcceptNew      Acceptance = "new"      // a step with a different input runs again, as a new step
	// AcceptWrites ends a held method with its error, and keeps its writes. The method runs once more, with its recorded results.
	AcceptWrites Acceptance = "writes"
	// AcceptLoss lets a method run although its code lacks fields of its state or input. The values that its plan names are lost.
	AcceptLoss Acceptance = "loss"
)

// ResumeAccepting resumes a run that is parked because the code does not match the run's recorded steps. Use it if the
// change is intended and you do not want to deploy compatible code. It accepts only the differences that the run's
// error names. Any other difference parks the run again.
func (a *Admin) ResumeAccepting(ctx context.Context, id string, accept Acceptance) error {
	return a.on(id, "resume", func(op engine.Operator, id engine.ID) error {
		return op.ResumeAccepting(ctx, id, engine.Acceptance(accept))
	})
}

// TryNow retries a waiting invocation, or its waiting actions, at once instead of after the backoff. For a run that is
// not retrying, it ends the sleep that is due first. It returns [ErrNotFound] if there is no such wait.
func (a *Admin) TryNow(ctx context.Context, id string) error {
	return a.on(id, "try", func(op engine.Operator, id engine.ID) error { return op.TryNow(ctx, id) })
}

// Skip abandons a parked invocation instead of running it again. Pawl runs its undos, and unlocks the actor if the
// invocation holds it.
func (a *Admin) Skip(ctx context.Context, id string) error {
	return a.on(id, "skip", func(op engine.Operator, id engine.ID) error { return op.Skip(ctx, id) })
}

// Answer ends an invocation by hand: its caller gets out, or err if err is not nil. If the code is running, the
// invocation ends when the code returns, as with [Admin.Cancel]. To send an event to a run, use the function [Answer]
// or [Offer] instead.
func (a *Admin) Answer(ctx context.Context, id string, out any, err error) error {
	o := &engine.Outcome{}
	if err != nil {
		o.Failure = failureOf(err)
	} else if out != nil {
		if o.Value, err = valuecodec.EncodeFor(exactjson.AnyCaller, a.app.cfg.Codec, out); err != nil {
			return valuecodec.BadPayload("encode", "result", out, err)
		}
		if err := engine.CheckValue("the result", len(o.Value), a.app.cfg.Limits.Payload); err != nil {
			return err
		}
	}
	return a.on(id, "answer", func(op engine.Operator, id engine.ID) error { return op.Answer(ctx, id, o) })
}

// Pause stops new invocations from starting on an actor until you call [Admin.Unpause]. The pause survives restarts.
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

// Erase is [Admin.EraseMany] for one actor or run. It returns [Erased.FilesBy].
func (a *Admin) Erase(ctx context.Context, typ, id string) (filesBy time.Time, err error) {
	done, err := a.EraseMany(ctx, Erasure{Actors: []ActorName{{Type: typ, ID: id}}})
	return done.FilesBy, err
}

// Erasure selects the runs and actors that [Admin.EraseMany] erases.
type Erasure = pawltype.Erasure

// Erased is the result of [Admin.EraseMany].
type Erased = pawltype.Erased

// ActorName names an actor or a run in an [Erasure].
type ActorName = pawltype.ActorName

// EraseMany deletes a person's data, for example for a privacy request: the runs with some labels, and a list of actors.
//
//	app.Admin().EraseMany(ctx, pawl.Erasure{Labels: map[string]string{"customer": "ann"}})
//
// It cancels the open runs and waits for their undos. Then it removes the runs, with their children, calls and undos, from all lists,
// histories, events and later backups, and overwrites their results in the table of package database. It purges each actor
// as [Admin.Purge] does, and removes its invocations likewise. A repeated request with one of their keys fails with [ErrNotFound].
//
// It returns [ErrBadPayload] if x has neither a label nor an actor, or has an empty one. After any other error or a crash, call it
// again. docs/operate/erase.md lists the data that stays.
func (a *Admin) EraseMany(ctx context.Context, x Erasure) (Erased, error) {
	comp, err := a.worker()
	if err != nil {
		return Erased{}, err
	}
	done, err := erasure.Do(ctx, comp, &x)
	if err != nil {
		return Erased{}, fmt.Errorf("erase: %w", err)
	}
	return done, nil
}

// UseRelease makes the workers with the given [Config.Version] the current release, for example to roll back. They get
// all the work that they can do, and other releases get only the work that needs them. UseRelease also lifts an
// [Admin.Bar] of that version.
//
// The choice survives restarts. A release that joins for the first time afterwards shares the work with the chosen
// release. UseRelease returns [ErrNotFound] if no worker with that version has ever joined.
func (a *Admin) UseRelease(ctx context.Context, version string) error {
	op, err := a.operator()
	if err != nil {
		return err
	}
	return op.UseRelease(ctx, version)
}

// Bar stops a bad release: workers with the given version get no more runs, undos or actor requests, even if no other
// release can take that work. Runs and methods that are already executing there usually leave at their next wait;
// docs/reference/rare-cases.md lists the exceptions.
//
// The bar survives restarts. Bar returns [ErrNotFound] if no worker with that version has ever joined.
func (a *Admin) Bar(ctx context.Context, version string) error { return a.bar(ctx, version, true) }

// Unbar lets the workers with the given version get work again after [Admin.Bar].
func (a *Admin) Unbar(ctx context.Context, version string) error { return a.bar(ctx, version, false) }

// RedoPlan says what [Admin.Redo] will do with each step of a run, and with its children.
type RedoPlan = pawltype.RedoPlan

// RedoChoices says, for steps without an undo or a [Declaration], whether a redo keeps or repeats them. See
// [Admin.PlanRedoWith].
type RedoChoices = pawltype.RedoChoices

// PlanRedoWith is [Admin.PlanRedo] with your choice of the steps that keep their results, and of those that run again.
// Pass the plan to [Admin.Redo].
func (a *Admin) PlanRedoWith(ctx context.Context, id, from string, choices RedoChoices) (*RedoPlan, error) {
	return a.PlanRedo(engine.WithRedoOptions(ctx, engine.RedoOptions{RedoChoices: choices}), id, from)
}

// PlanRedo is a dry run of [Admin.Redo]. It returns what Redo would do with each step, or why Redo would fail. It
// changes nothing.
func (a *Admin) PlanRedo(ctx context.Context, id, from string) (plan *RedoPlan, err error) {
	err = a.on(id, "redo", func(op engine.Operator, id engine.ID) error {
		plan, err = op.PlanRedo(ctx, id, from)
		return err
	})
	return plan, err
}

// Redo rewinds a run to the step named from, and runs it again from there, for example after a bad release. The run may
// be waiting, parked or ended, but not canceled.
//
// Steps before from keep their results. If the end of the run has undone one of them, the redo starts at that step
// instead. Pawl first runs the undos of the later steps. A step without an undo follows its [Declaration]. If it has
// neither, you must choose for it, in a plan from [Admin.PlanRedoWith]. An action that may have taken effect keeps its
// idempotency key.
//
// If from is empty, Pawl replays the run on the current code, and it continues where it is. The plan may be nil. With a
// plan from [Admin.PlanRedo], Redo returns an error unless it would still do exactly that.
func (a *Admin) Redo(ctx context.Context, id, from string, plan *RedoPlan) error {
	digest := ""
	if plan != nil {
		digest, ctx = plan.Digest, engine.WithRedoOptions(ctx, engine.RedoOptions{RedoChoices: plan.Choices})
	}
	return a.on(id, "redo", func(op engine.Operator, id engine.ID) error { return op.Redo(ctx, id, from, digest) })
}

func (a *Admin) worker() (*dispatch.Worker, error) {
	comp := a.app.comp.Load()
	if comp == nil {
		return nil, &Error{Code: ErrNoApp, Err: fmt.Errorf("app %s is not started: call app.Start(ctx) first", a.app.cfg.App)}
	}
	return comp, nil
}

func (a *Admin) operator() (engine.Operator, error) {
	comp, err := a.worker()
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

func (a *Admin) bar(ctx context.Context, version string, on bool) error {
	op, err := a.operator()
	if err != nil {
		return err
	}
	return op.Bar(ctx, version, on)
}
