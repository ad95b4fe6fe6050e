package pawl

import (
	"context"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// Cancel cancels the invocation that holds an actor, and those that wait there for answers, as
// [Future.Cancel] does. It does nothing if there is none: for a run, [Workflow.Cancel] says so. Requests that are
// queued behind the holder still run. A method cannot cancel itself or its callers in this way.
func Cancel[A any](ctx context.Context, of Ref[A], reason string) error {
	o, err := originOf(ctx)
	if err != nil {
		return err
	}
	_, err = dispatch.CancelActor(ctx, o.caller(), of.actor(), reason, false)
	return err
}

// Cancel cancels the run with an id as [Future.Cancel] does, and reports whether it has found an open run, or in edition 2 offers
// that were about to start the [NextRun]. The option is [OrWait].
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

// OrWait lets a cancel that finds no open run wait for its run, as an [Offer] does. That run then ends with [ErrCanceled] before its
// code begins. If the run has ended already, or does not start within 7 days, operators get a report with the code unused_event.
func OrWait() CancelOption { return CancelOption{waits: true} }

// Cancel cancels the invocation, and returns when that is committed. It does not wait for the end of
// the invocation, and does nothing if that has ended. The reason has at most 1 KiB, and becomes the
// message of [ErrCanceled].
//
// A cancel ends waits and actions, and no other code. It holds for all later steps and for nested
// calls, but not for tells, undos and deferred methods:
//
//   - An invocation that has not begun ends, and so does a method that is parked or waits for a retry that it has asked for.
//     Such a run of a [Workflow] is replayed first, so that its [CleanUp] runs.
//   - The context of a running action ends. A value that the action still returns is recorded.
//   - Otherwise [Act] returns ErrCanceled, unless it finds a recorded result.
//   - [Question.Wait], or the method of [OnAnswer], gets ErrCanceled.
//
// A method that returns the error ends as canceled, and its undos are sent. One that catches it can
// still write, call, tell and return a value; the undo of an action that the cancel has left in doubt
// is then sent too. [Retry] ends a cancelled invocation.
//
// In a method, a cancel is recorded with the outcome, like a tell. Only one of the method's own
// nested calls is cancelled at once.
//
// Repeating a cancel changes nothing. Only an operator can end a loop of tail calls that has no action or wait, or an undo.
func (f *Future[Out]) Cancel(ctx context.Context, reason string) error {
	o, id, err := f.invocation(ctx)
	if err != nil {
		return err
	}
	return o.caller().Stop(ctx, []engine.ID{id}, reason)
}

// Status describes the invocation as it is now, without waiting for it. It returns [ErrNotFound] if
// the invocation is no longer kept.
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
		return origin{}, engine.ID{}, misuse(ErrNotFound, errors.New("the future has no invocation: it is a zero value, or its method is read-only"))
	}
	o, err := originOf(ctx)
	if err == nil && f.later != nil {
		err = o.comp.CheckHandle(ctx, f.id(), f.later.started.Token)
	}
	return o, f.id(), err
}

// Defer has a method of the same actor run once when the invocation ends, at whichever step and
// however it ends. Result.Err is the error of the invocation, or nil:
//
//	pawl.Defer(ctx, (*Chat).Ended)
//	c.busy.Set(ctx, true)
//	return pawl.TailSelf(ctx, (*Chat).Think, prompt)
//
// It is an [Undo] without an action: it is recorded at once, and sent behind the other undos. If
// the last step is on the same actor, m runs before the next request there. A cancel does not reach
// m, so it can have actions. While the invocation is parked, m waits. A tell that fails is not parked
// if it has sent m.
//
// Deferring a method again changes nothing. Defer panics outside of methods, in an action, and in a
// read-only method.
func Defer[A, Out any](ctx context.Context, m func(A, context.Context, Result[None]) (Out, error)) {
	r, err := prepare(ctx, Ref[A](inMethod(ctx, "Defer").Self()), m)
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
