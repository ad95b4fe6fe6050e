package pawl

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// NewRun lets [Workflow.Start] reuse an id whose last run has ended, for example when a former customer subscribes
// again. If a run with the id is still open, nothing starts, and you get that run.
//
//	began, err := Subscription.Start(ctx, "ann", "pro", pawl.NewRun(checkout.ID)).Began()
//
// The key is the idempotency key of this start, and must not be empty. Repeating the start with that key starts no
// further run and returns the first answer, or [ErrKeyReused] if the input is different. Pawl remembers the key for 7
// days (the engine's parameter offers), and for as long as the new run has the id.
//
// The new run replaces the last run and its result. If that run failed, Pawl lists a replaced_run in `pawl problems`.
//
// The new run starts only after a canceled run has ended, and after the last run's undos have ended. In a client, Start
// waits for that. If ctx ends first, the error is [ErrOutcomeUnknown], and a recorded start stays pending. A later
// cancellation withdraws the start, with [ErrCanceled]. In a method or a workflow, Start does not wait, and
// [Future.Wait] returns [ErrBadMethod].
func NewRun(key string) TellOption {
	return callFunc(func(c dispatch.Call) dispatch.Call { c.NewRun, c.Key = true, key; return c })
}

// Began reports whether your call of [Workflow.Start] created the run. It returns false if a run with that id already
// existed, in which case your input was ignored. Starts with the same [Key] or [NewRun] count as one start. A run that
// waits for its turn counts as created.
//
// In a workflow, Began is a recorded step. If a workflow does not call it, and its start finds an ended run or a run
// with a different input, Pawl lists a dropped_start in `pawl problems`, because that is often a mistake. The same
// holds for a method, which cannot call Began.
//
// The error is that of [Future.Err]. It is [ErrBadMethod] in a method, and for a future that does not come from Start.
func (f *Future[Out]) Began() (bool, error) {
	switch {
	case f.err != nil:
		return false, f.err
	case f.later != nil && f.later.ask != nil:
		return f.later.ask()
	case f.later == nil || f.later.started.Answer == engine.StartUnanswered:
		return false, dispatch.ErrNoAnswer
	}
	return f.later.started.Answer == engine.StartBegan, nil
}

// askWhetherBegan is Began in a workflow.
func askWhetherBegan(ctx context.Context, app *App, start *dispatch.Start) (bool, error) {
	var o *engine.Outcome
	step, err := start.Began()
	if err == nil {
		o, err = step.Outcome(ctx)
	}
	if runOf(ctx).LeaveIfResting(); err != nil {
		return false, err
	}
	if o.Failure != nil {
		return resultOf[bool](app, o)
	}
	return string(o.Value) == "true", nil // the app may have another codec than JSON
}

// UniqueID returns an id that is unique to the current run, even among earlier and later runs with the same run id. Use
// it to name the runs and children that this run starts, so that they do not collide with those of an earlier run:
//
//	err := Delivery.Start(ctx, pawl.UniqueID(ctx), address).Err()
//
// It is the id of the run, such as "o-17", followed by a number if that id may have been used before: "o-17@2". It
// stays the same in a redo and after a tail call, so in a loop add the iteration to it. UniqueID panics outside of
// workflows.
func UniqueID(ctx context.Context) string {
	attempt := misuse.InMethod(ctx, "UniqueID")
	if attempt.Run() == nil {
		panic(misuse.New(ErrBadMethod, errors.New("UniqueID is for workflows: in a method, count the starts in the actor's state")))
	}
	return attempt.Request().UniqueID()
}

// start is tell for the start of a run.
func (r *request) start(ctx context.Context) (dispatch.Started, error) {
	switch {
	case r.attempt != nil:
		return dispatch.Started{}, r.tell(ctx)
	case r.hooks != nil:
		return hooked(ctx, *r, OpSend, (*request).start)
	}
	started, err := r.comp.Start(ctx, r.call)
	return started, r.about(err)
}
