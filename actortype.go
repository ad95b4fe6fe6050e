package pawl

import (
	"context"
	"errors"
	"reflect"
	"sync/atomic"
	"unsafe"

	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/errmark"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/instance"
)

// actorType is a registered actor type. It implements instance.Code.
type actorType struct {
	app      *App
	goType   reflect.Type // a pointer to a struct, or a Workflow
	where    string       // file and line of the call of Register
	newActor func(id string) any
	rt       dispatch.Type
	state    instance.Type

	retryErrors bool // whether RetryErrors was set
}

func (t *actorType) isWorkflow() bool { return t.rt.Methods[engine.WorkflowMethod] != nil }

func (t *actorType) goName() string {
	if t.isWorkflow() {
		return "workflow " + t.rt.Name
	}
	if t.rt.Methods[engine.UndoMethod] != nil {
		return "undo function " + t.rt.Name
	}
	if t.goType.Kind() == reflect.Pointer {
		return exactjson.TypeLabel(t.goType.Elem())
	}
	return exactjson.TypeLabel(t.goType)
}

// NewActor implements instance.Code.
func (t *actorType) NewActor(id string) any { return t.newActor(id) }

// FieldIn implements instance.Code.
func (*actorType) FieldIn(actor any, s *scan.Field) instance.Field {
	return reflect.NewAt(s.Type, unsafe.Add(reflect.ValueOf(actor).UnsafePointer(), s.Offset)).Interface().(durable).inner()
}

// Activated implements instance.Code.
func (t *actorType) Activated(attempt *dispatch.Attempt, err error) error {
	if tail := t.app.tailOf(attempt); tail != nil {
		return &dispatch.FailureError{Failure: tail.misused("made by Activate, which has no step to end").Failure}
	}
	if err != nil {
		return &dispatch.ResultError{Result: t.result(attempt, err)}
	}
	return nil
}

// Run implements instance.Code.
func (t *actorType) Run(actor any, attempt *dispatch.Attempt, m *dispatch.Method, payload []byte) dispatch.Result {
	host := m.Code.(*method) // made by addMethod
	return (*host.thunk.Load())(t, actor, attempt, payload)
}

// result returns the result of an attempt whose method has returned err.
func (t *actorType) result(attempt *dispatch.Attempt, err error) dispatch.Result {
	if f := foreignTail(err); f != nil {
		return dispatch.Result{Failure: f}
	}
	if !attempt.ReadOnly() {
		if r := t.retryOf(attempt, err); r != nil {
			return dispatch.Result{Retry: r}
		}
	}
	f := failureIn(attempt, err).From(errcodec.StepsOf(err)...)
	if isFinal(err) {
		return dispatch.Result{Failure: errmark.Declared(f)}
	}
	isOwn := !errors.As(err, new(*AppError)) && f.Causes == nil
	return dispatch.Result{Failure: f, IsPlain: isOwn && f.Kind == engine.FailureApp && f.Code == ""}
}

// failureIn encodes the error of an attempt. Runs and undos read values that another release may have recorded: see valuecodec.HideValues.
func failureIn(attempt *dispatch.Attempt, err error) *engine.Failure {
	if attempt.Run() != nil || attempt.Request().Undo != nil {
		return failureWithoutValues(err)
	}
	return failureOf(err)
}

func badArgument(attempt *dispatch.Attempt, in any, err error) dispatch.Result {
	return dispatch.Result{Failure: failureIn(attempt, valuecodec.BadPayload("decode", "argument", in, err))}
}

// retryOf returns the retry that err asks for, or nil.
func (t *actorType) retryOf(attempt *dispatch.Attempt, err error) *dispatch.Retry {
	v, after := judge(err, errcodec.MaxCauses)
	if v == undecided && (t.retryErrors || selects(attempt.Backoff(), err)) {
		v, after = asked, -1
	}
	if v != again && v != asked {
		return nil
	}
	return attempt.Retry(err, after, v == asked)
}

// method is a callable method, the value of dispatch.Method.Code.
type method struct {
	name          string
	recv, in, out reflect.Type
	thunk         atomic.Pointer[thunk]
	typed         atomic.Bool // whether adopt has examined thunk
}

// thunk decodes the argument, runs the method and encodes its result.
type thunk func(t *actorType, actor any, attempt *dispatch.Attempt, payload []byte) dispatch.Result

// typedMethod is a method expression.
type typedMethod[A, In, Out any] func(A, context.Context, In) (Out, error)

// thunk returns a thunk that runs the method without reflection.
func (m typedMethod[A, In, Out]) thunk() thunk {
	return func(t *actorType, actor any, attempt *dispatch.Attempt, payload []byte) dispatch.Result {
		if err := t.app.values.CheckUndoValue(attempt, payload, reflect.TypeFor[In]()); err != nil {
			return failedResult(err)
		}
		in, err := argumentAs[In](t.app, attempt, payload)
		if err != nil {
			return badArgument(attempt, in, err)
		}
		out, err := m.run(t.app, actor, attempt, in)
		if tail := t.app.tailOf(attempt); tail != nil {
			return tail.end(err)
		}
		if err != nil {
			return t.result(attempt, err)
		}
		return returned(t.app, out)
	}
}

// reflectThunk returns a thunk that uses reflection, for methods that no code in this process
// has called yet.
func reflectThunk(m reflect.Value, in reflect.Type) thunk {
	call := typedMethod[any, reflect.Value, any](func(actor any, ctx context.Context, arg reflect.Value) (any, error) {
		asContext := reflect.ValueOf(&ctx).Elem() // of the parameter's own type, so that Call compares no methods
		res := m.Call([]reflect.Value{reflect.ValueOf(actor), asContext, arg})
		err, _ := reflect.TypeAssert[error](res[1])
		return res[0].Interface(), err
	})
	return func(t *actorType, actor any, attempt *dispatch.Attempt, payload []byte) dispatch.Result {
		if err := t.app.values.CheckUndoValue(attempt, payload, in); err != nil {
			return failedResult(err)
		}
		arg := reflect.New(in)
		if err := t.app.argument(attempt, payload, arg.Interface()); err != nil {
			return badArgument(attempt, arg.Elem().Interface(), err)
		}
		out, err := call.run(t.app, actor, attempt, arg.Elem())
		if tail := t.app.tailOf(attempt); tail != nil {
			return tail.end(err)
		}
		if err != nil {
			return t.result(attempt, err)
		}
		return returned(t.app, out)
	}
}

// returned returns the result of a method that has returned out.
func returned[Out any](app *App, out Out) dispatch.Result {
	b, err := valuecodec.EncodeFor(exactjson.AnyCaller, app.cfg.Codec, out)
	if err != nil {
		return failedResult(valuecodec.BadPayload("encode", "result", out, err))
	}
	if err := engine.CheckSize("the result", len(b), app.cfg.Limits.Payload); err != nil {
		return failedResult(err)
	}
	return dispatch.Result{Value: b}
}

// failedResult returns the result of a method that could not run, or whose result cannot be encoded.
func failedResult(err error) dispatch.Result {
	return dispatch.Result{Failure: failureOf(err)}
}

// Recovered implements instance.Code.
func (*actorType) Recovered(v any) (dispatch.Result, bool) {
	e, ok := v.(*Error)
	if ok && (e.Code == ErrReadOnly || e.Code == ErrBadState) {
		return dispatch.Result{Failure: failureOf(e)}, true
	}
	return dispatch.Result{}, false
}
