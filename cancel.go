package pawl

import (
	"context"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// Cancel cancels the invocation that currently holds an actor, and those that wait there for events, as [Future.Cancel]
// does. Requests that are still queued for the actor are not canceled.
//
// It returns nil if there is nothing to cancel; for a run, use [Workflow.Cancel], which tells you. A method cannot
// cancel itself or its callers in this way.
func Cancel[A any](ctx context.Context, of Ref[A], reason string) error {
	o, err := originOf(ctx)
	if err != nil {
		return err
	}
	_, err = dispatch.CancelActor(ctx, o.caller(), of.actor(), reason, false)
	return err
}

// Cancel cancels the run with the given id. The run's waits and actions end with [ErrCanceled], and if the workflow
// returns that error, Pawl runs its undos. [Future.Cancel] has the details.
//
//	found, err := Order.Cancel(ctx, "17", "the customer changed their mind")
//
// found reports whether there was an open run, or buffered events that were about to start the [NextRun]. If the
// cancellation may arrive before the run starts, pass [OrWait].
func (w Workflow[In, Out]) Cancel(ctx context.Context, id, reason string, opts ...CancelOption) (found bool, err error) {
	o, err := originOf(ctx)
	if err != nil {
		return false, err
	}
	ids, err := dispatch.CancelActor(ctx, o.caller(), w.Ref(id).actor(), reason, slices.Contains(opts, OrWait()))
	return len(ids) > 0 && err == nil, err
}

// CancelOption is an option of [Workflow.Cancel].
type CancelOption struct{ waits bool }

// OrWait makes [Workflow.Cancel] buffer the cancellation if the run has not started yet. When the run starts, it ends
// with [ErrCanceled] before its code runs. If the run has already ended, or does not start within 7 days, Pawl lists an
// unused_event in `pawl problems`.
func OrWait() CancelOption { return CancelOption{waits: true} }

// Cancel cancels the run or call, and returns when the cancellation is committed. It does not wait for the invocation
// to end, and does nothing if it has already ended or been canceled. The reason has at most 1 KiB, and becomes the
// message of [ErrCanceled].
//
// A cancellation interrupts only waits and actions, not other code. It also applies to all later steps and to nested
// calls, but not to tells, undos and deferred methods:
//
//   - An invocation that has not started ends at once. So does a method that is parked, or that waits for a retry that
//     it asked for. A [Workflow] in that state is replayed first, so that its [CleanUp] runs.
//   - The context of a running action ends. If the action still returns a value, Pawl records it. An action that has a
//     Timeout, and has an undo or is [AtMostOnce], usually finishes its attempt instead; see [Act].
//   - Otherwise [Act] returns ErrCanceled, unless the action has a recorded result.
//   - [Question.Wait], or the method that follows [OnAnswer], gets ErrCanceled.
//
// If your code returns that error or [Retry], the invocation ends as canceled, and Pawl runs its undos. If your code
// handles the error, it can still write, call, tell and return a value. Pawl then still undoes an action that the
// cancellation left in doubt.
//
// If a method calls Cancel, the cancellation is sent when the method succeeds, like a tell. Only the method's own
// nested calls are canceled at once.
//
// Only an operator can stop an undo, or a loop of tail calls that has no action or wait.
func (f *Future[Out]) Cancel(ctx context.Context, reason string) error {
	o, id, err := f.invocation(ctx)
	if err != nil {
		return err
	}
	return o.caller().Stop(ctx, []engine.ID{id}, reason)
}

// Status returns the current state of the run or call, without waiting for it to end. It returns [ErrNotFound] if Pawl
// no longer keeps the invocation.
func (f *Future[Out]) Status(ctx context.Context) (Invocation, error) {
	o, _, err := f.invocation(ctx)
	if err != nil {
		return Invocation{}, err
	}
	return o.app.Admin().Invocation(ctx, f.ID())
}

func (f *Future[Out]) invocation(ctx context.Context) (origin, engine.ID, error) {
	switch {
	case f.err != nil:
		return origin{}, engine.ID{}, f.err
	case f.id().IsZero():
		return origin{}, engine.ID{}, misuse.New(ErrNotFound, errors.New("the future has no invocation: it is a zero value, or its method is read-only"))
	}
	o, err := originOf(ctx)
	if err == nil && f.later != nil {
		err = o.comp.CheckHandle(ctx, f.id(), f.later.started.Token)
	}
	return o, f.id(), err
}

// Defer makes Pawl call m on the same actor once, when the current invocation ends. That holds across tail calls, and
// however the invocation ends, so use it to reset state such as a "busy" flag. Result.Err is the error of the
// invocation, or nil:
//
//	pawl.Defer(ctx, (*Chat).Ended)
//	c.busy.Set(ctx, true)
//	return pawl.TailSelf(ctx, (*Chat).Think, prompt)
//
// Pawl records the deferred method at once, and sends it after the undos. If the last step is on the same actor, m runs
// before that actor's next request. A cancellation does not reach m, so m can have actions. While the invocation is
// parked, m does not run. A tell that fails is not parked if it has a deferred method.
//
// Deferring the same method twice has no further effect. Defer panics outside of methods, in an action, and in a
// read-only method.
func Defer[A, Out any](ctx context.Context, m func(A, context.Context, Result[None]) (Out, error)) {
	r, err := prepare(ctx, Ref[A](misuse.InMethod(ctx, "Defer").Self()), m)
	if err == nil {
		err = r.inFlow()
	}
	if err == nil {
		err = dispatch.From(ctx).Defer(ctx, r.call.Method)
	}
	if err != nil && !slices.Contains(noLongerCounts, engine.CodeOf(err)) {
		panic(err)
	}
}

// noLongerCounts are the errors of an attempt whose outcome will not be recorded.
var noLongerCounts = []Code{ErrEnded, ErrFenced, ErrCanceled, ErrUnavailable}
