package pawl

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// NewRun lets [Workflow.Start] begin a new run if the last run with its id has ended. An open run stays, and the start finds that run.
//
//	began, err := Subscription.Start(ctx, "ann", "pro", pawl.NewRun(checkout.ID)).Began()
//
// The key names the start, and must not be empty. A repetition with that key begins no further run, and gets the first answer; in edition 3 it gets
// [ErrKeyReused] if it has another input. Pawl knows the key
// for 7 days (the engine's parameter offers), and for as long as the run of that start has the id.
//
// The new run begins when a canceled run has ended, and when the undos of the last run have ended. Outside of methods Start waits for that. If ctx
// ends first, the error is [ErrOutcomeUnknown], and a recorded start continues waiting. A later cancel withdraws the start, with [ErrCanceled].
// The new run takes the place of the last run's result. If that run has failed, operators get a report with the code replaced_run.
//
// In a method or a workflow Start does not wait, and [Future.Wait] returns [ErrBadMethod].
func NewRun(key string) TellOption {
	return callFunc(func(c dispatch.Call) dispatch.Call { c.NewRun, c.Key = true, key; return c })
}

// Began reports whether [Workflow.Start] has begun a run. It returns false if the start has found the run of another start, and so has dropped
// its argument. Starts with the same [Key] or [NewRun] count as one start. A run that waits for its turn has begun.
//
// In a workflow of edition 3, Began is a step. If such a workflow does not ask, and its start finds an ended run or a run with another input,
// operators get a report with the code dropped_start. So they do for a method, which cannot ask.
//
// The error is that of [Future.Err]. It is [ErrBadMethod] if there is no answer: in a method, in a workflow of an older edition, for a future
// that does not come from Start, and with a server of Pawl 0.7 or older.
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

// UniqueID returns an id that no other run of the calling workflow has, not even an earlier or a later run with the same id. Use it for the runs and
// children that a run starts:
//
//	err := Delivery.Start(ctx, pawl.UniqueID(ctx), address).Err()
//
// It is the id of the run, such as "o-17", and has a number behind it if that id may have had a run before: "o-17@2". It stays the same
// in a redo and after a tail call, so in a loop add the round to it. UniqueID panics outside of workflows.
func UniqueID(ctx context.Context) string {
	try := inMethod(ctx, "UniqueID")
	if try.Run() == nil {
		panic(misuse(ErrBadMethod, errors.New("UniqueID is for workflows: in a method, count the starts in the actor's state")))
	}
	return try.Request().UniqueID()
}

// start is tell for the start of a run.
func (r *request) start(ctx context.Context) (dispatch.Started, error) {
	switch {
	case r.try != nil:
		return dispatch.Started{}, r.tell(ctx)
	case r.hooks != nil:
		return hooked(ctx, *r, OpSend, (*request).start)
	}
	started, err := r.comp.Start(ctx, r.call)
	return started, r.about(err)
}
