package pawl

import (
	"context"
	"fmt"
	"reflect"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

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
