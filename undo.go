package pawl

import (
	"cmp"
	"context"
	"reflect"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/methods"
)

// UndoOption attaches an undo to an action, a call or a child. [Undo], [Finally] and the methods of an [UndoFunc]
// return one.
type UndoOption struct {
	to      engine.Actor
	method  *methods.Ref // nil for an undo function
	in      any
	finally bool
	// input and result are the types that an undo function takes.
	input, result reflect.Type
}

// Undo attaches an undo (compensation) to an action, a call or a child: if the invocation later fails, Pawl sends a
// tell to the method m. In a method, the call must have [Once]. To use a plain function instead of an actor, see
// [UndoFunc].
//
//	seat, err := pawl.Call(ctx, flight, (*Flight).Book, name, pawl.Undo(flight, (*Flight).Release, name))
//
// Pawl records the undo before the step starts, and keeps it across tail calls, waits and restarts. So the undo of an
// action may find that the action has not happened, or not yet. It should cancel the action's idempotency key,
// [UndoneID], and not assume a result.
//
// # When undos run
//
// If the invocation fails, or is canceled or skipped, each undo runs once, the last one first. A panic parks the
// invocation and runs no undo. So does an undeclared error of a workflow (see [RegisterError]).
//
// An undo is dropped if the invocation succeeds, if its own call fails, or if its own action ends with a declared error
// and no earlier attempt may have taken effect.
//
// An undo also runs at once if the invocation continues without the step's effect. Examples are a child that succeeds
// after it has lost [OnAny], and a second card after a [Retry] has let the first card pay.
//
// The undos of a workflow run one after the other. Those of a method run in parallel for different actors, and those
// for the actor on which the method failed run before its next request. The caller does not wait for undos; see
// [Workflow.WaitUndos]. An undo that returns an error is parked.
func Undo[A, In, Out any](to Ref[A], m func(A, context.Context, In) (Out, error), in In) *UndoOption {
	return &UndoOption{to: to.actor(), method: methodOf(m), in: in}
}

// Finally is an [Undo] that also runs if the invocation succeeds. Use it to release a lock or delete a temporary
// server. Unlike a deferred [CleanUp], it does not run while the run is parked or waits for a retry, and it needs no
// replay.
//
// In a [Workflow], [DropUndos] and a tail call also run it, and the run continues when it has ended. In a method it
// stays pending across tail calls.
func Finally[A, In, Out any](to Ref[A], m func(A, context.Context, In) (Out, error), in In) *UndoOption {
	u := Undo(to, m, in)
	u.finally = true
	return u
}

func (u *UndoOption) actOption(a *action) { a.undo = u }

// callOption changes nothing: request.applyCall makes the undo, which needs a context.
func (u *UndoOption) callOption(c dispatch.Call) dispatch.Call { return c }

// tellOption marks the request, which request.applyTell refuses. Delegate takes the option out before.
func (u *UndoOption) tellOption(c dispatch.Call) dispatch.Call {
	c.Undo = &dispatch.Call{}
	return c
}

// call returns the tell; nil for no undo.
func (u *UndoOption) call(ctx context.Context) (*dispatch.Call, error) {
	if u == nil {
		return nil, nil
	}
	if u.method == nil {
		return &dispatch.Call{To: u.to, Method: engine.UndoMethod, Finally: u.finally}, nil
	}
	r, _, err := newRequest(ctx, u.to, u.method)
	if err != nil {
		return nil, err
	}
	r.call.Finally = u.finally
	return &r.call, cmp.Or(r.inFlow(), r.encode(u.in))
}

// UndoneID tells an undo which step it is undoing. It returns the [StepID] (idempotency key) of the undone action, or
// the [InvocationID] of the undone call or child. Outside of undos it returns "".
func UndoneID(ctx context.Context) string {
	if attempt := dispatch.From(ctx); attempt != nil && attempt.Request().Undo != nil && attempt.Request().Undo.When != engine.UndoDeferred {
		return attempt.Request().Undo.Of.String()
	}
	return ""
}
