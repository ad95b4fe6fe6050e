package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/methods"
	"github.com/pawl-go/pawl/internal/worker/misuse"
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
// The undo of an action in doubt also runs if the invocation succeeds (see [Act]).
//
// Any other undo is dropped if the invocation succeeds, if its own call fails, or if its own action ends with a declared error
// and no earlier attempt may have taken effect.
//
// An undo also runs at once if the invocation continues without the step's effect. Examples are a child that succeeds
// after it has lost an [Any], and a second card after a [Retry] has let the first card pay.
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

// UndoneID tells an undo which step it is undoing. It returns the [StepID] (idempotency key) of the undone action, or
// the [InvocationID] of the undone call or child. Outside of undos it returns "".
func UndoneID(ctx context.Context) string {
	if attempt := dispatch.From(ctx); attempt != nil && attempt.Request().Undo != nil && attempt.Request().Undo.When != engine.UndoDeferred {
		return attempt.Request().Undo.Of.String()
	}
	return ""
}

// UndoFunc names a function that undoes (compensates) a step, such as a refund for a charge. In and Out are the input
// and the result of that step. Register the function, and attach it to the step. If the run later fails, Pawl calls it:
//
//	const Refund pawl.UndoFunc[int, string] = "refund"
//
//	pawl.RegisterUndo(app, Refund, func(ctx context.Context, cents int, key string, receipt *string) error {
//		return bank.Cancel(ctx, key)
//	})
//	receipt, err := pawl.ActOn(ctx, "charge", charge, cents, Refund.Undo())
//
// Use [None] for In or Out if the function does not need that value. Pawl stores the name, so later releases must keep
// it. [Undo] says when undos run.
type UndoFunc[In, Out any] string

// Undo returns the option that attaches this function to a step. Pawl calls the function if the invocation later fails;
// see [Undo].
func (f UndoFunc[In, Out]) Undo() *UndoOption {
	return &UndoOption{to: engine.Actor{Type: string(f)}, input: reflect.TypeFor[In](), result: reflect.TypeFor[Out]()}
}

// Finally returns the option that attaches this function to a step. Pawl calls the function when the invocation ends,
// even if it succeeds; see [Finally].
func (f UndoFunc[In, Out]) Finally() *UndoOption {
	u := f.Undo()
	u.finally = true
	return u
}

// RegisterUndo registers the code of an [UndoFunc]. Call it between [Open] and [App.Start].
//
// The code gets the input of the undone step, its idempotency key, and its result. The result is nil if the step may or
// may not have taken effect, so cancel by the key if your provider allows that.
//
// The code runs as an action ([Act]), and takes the same options, such as a [Backoff]. So it is retried after an error,
// has its own [StepID], and cannot call actors. After a declared error or its last attempt, the undo is parked. If In
// or Out lacks a field of the recorded value, the undo moves to another release, or is parked until one joins.
func RegisterUndo[In, Out any](app *App, name UndoFunc[In, Out], code func(ctx context.Context, in In, key string, result *Out) error, opts ...ActOption) {
	var run typedMethod[any, In, None] = func(_ any, ctx context.Context, in In) (None, error) {
		result, err := undoneResult[Out](ctx, app)
		if err != nil {
			return None{}, err
		}
		try := func(inner context.Context, step undoneStep[In, Out]) (None, error) {
			return None{}, code(inner, step.Input, UndoneID(ctx), step.Result)
		}
		return Act(ctx, string(name), withOwnInput(try, undoneStep[In, Out]{in, result}, nil), opts...)
	}
	decodes := run.thunk()
	var invoke thunk = func(t *actorType, actor any, attempt *dispatch.Attempt, payload []byte) dispatch.Result {
		return decodes(t, actor, attempt, unlessNone[In](payload))
	}
	host := &method{name: engine.UndoMethod, in: reflect.TypeFor[In](), out: reflect.TypeFor[None]()}
	host.thunk.Store(&invoke)
	host.typed.Store(true)
	app.reg.addUndoFunc(app, string(name), host, reflect.TypeFor[Out](), code == nil)
}

// WaitUndos waits until the run with the given id has ended, along with its undos and those of its children. Use it if
// you must know that a refund is done, because [Future.Wait] does not wait for the undos. It returns [ErrParked]
// if the run or an undo is parked, and [ErrNotFound] if there is no such run.
func (w Workflow[In, Out]) WaitUndos(ctx context.Context, id string) error {
	o, err := originOfUnrecorded(ctx, "the wait for the undos of a run is not recorded: call WaitUndos outside of workflows")
	if err != nil {
		return err
	}
	return o.comp.WaitUndos(ctx, w.Ref(id).actor())
}

// CleanUp runs f even if the workflow or method was canceled or is past its deadline. You need it because canceled
// code, and the code that it calls, can otherwise start no action:
//
//	defer pawl.CleanUp(ctx, func(ctx context.Context) error {
//		_, err := pawl.ActOn(ctx, "delete", cloud.Delete, server)
//		return err
//	})
//
// To release a lock or a server, prefer [Finally], because a deferred function also runs after a bug and before a
// retry. Deferred functions also run when a waiting run leaves memory, but CleanUp does not call f then.
//
// The actions, calls, sleeps, waits and children of f ignore cancellations and deadlines. Only a forced cancellation
// stops f, so give its waits a timeout. The context of f has the values of ctx, and ends only with the attempt. The
// protection does not cover a wait or a child that started outside of f, or the children of a method.
//
// CleanUp returns the error of f. Pawl also lists each failed step of f in `pawl problems`.
func CleanUp(ctx context.Context, f func(context.Context) error) error {
	o, err := stepOrigin(context.WithoutCancel(ctx), "CleanUp")
	if err != nil {
		return err
	}
	if err := canceledBranch(ctx, o.run()); err != nil && !o.run().CleansUpCanceledBranch() {
		return err
	}
	if err := o.attempt.Check(); err != nil {
		return err
	}
	inner, stop := context.WithCancelCause(context.WithoutCancel(ctx))
	defer stop(nil)
	defer context.AfterFunc(o.attempt, func() { stop(context.Cause(o.attempt)) })()
	return f(dispatch.Shield(inner))
}

// DropUndos makes the steps of a [Workflow] so far permanent: a later error or cancellation does not run their undos
// ([Undo]). For example, a monthly billing loop calls it after each month, so that a cancellation refunds only the
// current month.
//
// It covers all branches, and the undos from before a tail call. It runs each [Finally] among them, and returns when
// those have ended. A step keeps its undo if your code has not received its successful result.
func DropUndos(ctx context.Context) error {
	o, err := stepOrigin(ctx, "DropUndos")
	if err != nil {
		return err
	}
	run := o.attempt.Run()
	if run == nil {
		return misuse.New(ErrBadMethod, errors.New("only a workflow can drop its undos. A method drops its undos when it returns a value, "+
			"so return here, and send the remaining work to another method with pawl.Tell"))
	}
	err = run.DropUndos()
	run.LeaveIfResting()
	return o.app.placed(err)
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

func (g *registry) addUndoFunc(app *App, name string, host *method, result reflect.Type, lacksCode bool) {
	r := g.begin(app, reflect.TypeFor[*stateless](), func(string) any { return &stateless{} })
	r.t.rt.Name, r.t.rt.Identity, r.t.rt.Stateless = name, "undo function", true
	r.t.rt.Methods[host.name] = &dispatch.Method{Name: host.name, Code: host}
	r.payloads = []payloadType{{"", "input", host.in}, {"", "result", result}}
	if lacksCode {
		r.mistake("its function is nil")
	}
	g.claimName(r)
	g.complete(r, nil)
}

// undoneStep is the input of the attempts of an undo function.
type undoneStep[In, Out any] struct {
	Input  In
	Result *Out
}

// undoneResult decodes the result of the step that the running undo function undoes. It returns nil for a step in doubt.
func undoneResult[Out any](ctx context.Context, app *App) (*Out, error) {
	r := dispatch.From(ctx).Request()
	if r.Undo == nil {
		return nil, misuse.New(ErrBadMethod, fmt.Errorf("the undo function %s runs only as the undo of a step", r.Actor.Type))
	}
	if !r.Undo.HasResult {
		return nil, nil
	}
	if err := app.values.CheckUndoValue(dispatch.From(ctx), r.Undo.Result, reflect.TypeFor[Out]()); err != nil {
		return nil, err
	}
	out, err := resultOf[Out](app, &engine.Outcome{Value: unlessNone[Out](r.Undo.Result)})
	return &out, err
}

// unlessNone drops a recorded value that an undo function does not want.
func unlessNone[T any](value []byte) []byte {
	if reflect.TypeFor[T]() == reflect.TypeFor[None]() {
		return nil
	}
	return value
}

// fits returns an error if u, which may be nil, is an undo function for steps of other types. That must not wait until the undo runs.
func (u *UndoOption) fits(input, result reflect.Type) error {
	takes := func(declared, given reflect.Type) bool {
		return declared == given || declared == reflect.TypeFor[None]() || declared.Kind() == reflect.Interface
	}
	if u == nil || u.method != nil || takes(u.input, input) && takes(u.result, result) {
		return nil
	}
	return misuse.New(ErrBadMethod, fmt.Errorf("the undo function %s is declared for steps with the input %v and the result %v, but this step has %v and %v: "+
		"declare those types in its pawl.UndoFunc, or pawl.None for a value that the function does not need", u.to.Type, u.input, u.result, input, result))
}

// undoFits is UndoOption.fits for the options of a call.
func undoFits[In, Out any](opts []CallOption) error {
	for _, o := range opts {
		if u, ok := o.(*UndoOption); ok {
			return u.fits(reflect.TypeFor[In](), reflect.TypeFor[Out]())
		}
	}
	return nil
}
