package pawl

import (
	"cmp"
	"context"
	"reflect"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// UndoOption is the result of [Undo], [Finally] and the methods of an [UndoFunc]: an [ActOption], a [CallOption], and an option of [Delegate].
type UndoOption struct {
	to      engine.Actor
	method  *methodRef // nil for an undo function
	in      any
	finally bool
	// input and result are the types that an undo function takes.
	input, result reflect.Type
}

// Undo says how an action, a call with [Once] or a [Delegate] is taken back: by a tell to the method m. It is
// recorded before the action or call begins, and stays with the invocation over tail calls,
// questions and restarts. If the invocation ends with an error, each of its undos is sent once,
// the last one first. That includes an operator's cancel or skip. A panic parks the invocation
// and sends nothing. An undo is dropped if the invocation ends with a value, if its own call ends with an
// error, or if its own action is refused and no earlier try may have happened.
//
// An undo is also sent, at once, if the invocation continues without the effect: for a delegate that succeeds after [OnAny]
// has had its answer, and for a second card once a [Retry] has let the first card pay.
//
// The undos of a workflow run one after the other, and those of a method for different actors side by
// side. The caller does not wait for them: see [Workflow.WaitUndos]. Those for the actor on which a method
// has failed run before the next request there. An undo that returns an error is parked. An [UndoFunc] needs no actor.
//
// The undo of an action may find that the action has not happened, or not yet. So it should
// cancel the action's key, [UndoneID], rather than assume a result.
func Undo[A, In, Out any](to Ref[A], m func(A, context.Context, In) (Out, error), in In) *UndoOption {
	return &UndoOption{to: to.actor(), method: methodOf(m), in: in}
}

// Finally is an [Undo] that is also sent if the invocation succeeds, such as the release of a lock. Unlike a deferred [CleanUp], it is
// not sent while a run is parked or waits for a retry, and it needs no replay.
//
// In a [Workflow], [DropUndos] and a tail call send it too, and the run continues when it has ended. In a method it stays over tail calls.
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

// UndoneID returns, in an invocation that [Undo] has sent, the [StepID] that the action had, or the
// [InvocationID] of the call or delegate. Elsewhere it returns "".
func UndoneID(ctx context.Context) string {
	if try := dispatch.From(ctx); try != nil && try.Request().Undo != nil && try.Request().Undo.When != engine.UndoDeferred {
		return try.Request().Undo.Of.String()
	}
	return ""
}
