package pawl

import (
	"context"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// Remind sets a reminder of an actor.
//
// Deprecated: Use [Schedule].
func Remind[A, In, Out any](
	ctx context.Context, to Ref[A], name string, m func(A, context.Context, In) (Out, error), in In, w When,
) error {
	return Schedule(ctx, to, name, m, in, anew{w})
}

// anew is a schedule that replaces an equal one too, whose next firing Schedule would keep.
type anew struct{ When }

func (w anew) schedule(r *engine.Reminder) error {
	err := w.When.schedule(r)
	r.Declared = 0
	return err
}

// Unremind removes a reminder.
//
// Deprecated: Use [Unschedule].
func Unremind[A any](ctx context.Context, to Ref[A], name string) error {
	return Unschedule(ctx, to, name)
}

// Reminders returns the reminders of an actor.
//
// Deprecated: Use [Schedules].
func Reminders[A any](ctx context.Context, of Ref[A]) ([]Reminder, error) { return Schedules(ctx, of) }

// Start begins an invocation of its own, and returns once the engine has stored the request. In
// a method the call is not nested.
//
// Deprecated: Use [Go] and [Future.Err]; in a method, with the context of [Detach].
func Start[A, In, Out any](
	ctx context.Context, to Ref[A], m func(A, context.Context, In) (Out, error), in In, opts ...TellOption,
) (*Future[Out], error) {
	r, err := prepare(ctx, to, m)
	if err == nil {
		err = r.encode(in)
	}
	if err == nil {
		r.call.Detached = r.try != nil
		err = r.applyTell(opts)
	}
	f := begin[Out](ctx, &r, err)
	if f.err != nil {
		return nil, f.err
	}
	return f, nil
}

// Kind is the name of an actor type, with an interface A of its methods.
//
// Deprecated: Use [Type].
type Kind[A any] = Type[A]

// WithOutcome holds a tell of a method until the outcome, also over [Sync] and [Immediately].
//
// Deprecated: Leave it out; [Tell] sends with the outcome.
func WithOutcome() TellOption {
	return callFunc(func(c dispatch.Call) dispatch.Call { c.WithOutcome, c.Immediately = true, false; return c })
}

// Immediately sends a tell of a method now, behind the tells that the method has made before. A
// retry of the method sends it again, unless it has [Once].
//
// Deprecated: Use [Go] with the context of [Detach].
func Immediately() TellOption {
	return callFunc(func(c dispatch.Call) dispatch.Call { c.WithOutcome, c.Immediately = false, true; return c })
}

// Sync records the method's writes, reminders and tells so far, and returns when they, and all
// that the method has seen, are committed. A retry of the method finds them. Outside of methods
// the error is [ErrNotInMethod], in a read-only one [ErrReadOnly].
//
// Deprecated: Touch the outside world in [Act], which waits for the commit. To record writes
// first, end the step with [TailSelf].
func Sync(ctx context.Context) error {
	o, err := stepOrigin(ctx, "Sync")
	if err != nil {
		return err
	}
	return o.try.SyncWithTells(ctx)
}

// Strict makes the methods of the type begin, and continue after a call, only when everything
// that they can see is committed.
//
// Deprecated: Touch the outside world in [Act], which waits for the commit.
func Strict() TypeOption {
	return typeFunc(func(r *registration) { r.t.rt.Strict = true })
}

// withFormerFields fills in the deprecated fields of an invocation.
func (inv Invocation) withFormerFields(r *engine.Request) Invocation {
	inv.Kind, inv.ActorID, inv.Host, inv.Output = inv.Type, inv.Actor, inv.Component, inv.Value
	inv.Depth, inv.NotBefore = int(r.Depth), inv.Due
	return inv
}

// withFormerNames translates the deprecated field and statuses of a query.
func (q Query) withFormerNames() Query {
	if q.Type == "" {
		q.Type = q.Kind
	}
	q.Status = q.Status.Current()
	return q
}

// Checked makes a bug park the runs of a workflow in edition 1. A run is then parked, with no undo run, if it panics,
// if a step has a different input than in the record, or if a replay does not reach a recorded effect. Deploy a fix and
// resume the run to continue it. Without Checked, a panic runs the undos, and the other two cases are listed in `pawl
// problems`.
//
// Deprecated: Declare edition 2 or later ([Edition]), which has this rule for all types.
func Checked() TypeOption {
	return typeFunc(func(r *registration) {
		if !r.t.isWorkflow() {
			r.mistake("Checked is for workflows: an actor type has ParkOnPanic")
		}
		r.t.rt.Checked = true
	})
}

// ParkOnPanic parks an invocation that has undos ([Undo]) after a bug, instead of running the undos. A bug is a panic,
// a mistake such as a value that cannot be encoded ([ErrBadPayload]), or such an error of a callee. An undo that was
// dropped, after a declared error or by [DropUndos], still counts as an undo here.
//
// The caller gets [ErrParked]. After you deploy a fix, an operator resumes the invocation, which finds its recorded
// results. Skipping it runs the undos.
//
// Deprecated: Declare edition 2 or later ([Edition]), which has this rule for all types.
func ParkOnPanic() TypeOption {
	return typeFunc(func(r *registration) { r.t.rt.ParkOnPanic = true })
}
