package pawl

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// actorType is a registered actor type.
type actorType struct {
	app      *App
	goType   reflect.Type // a pointer to a struct, or a Workflow
	where    string       // file and line of the call of Register
	newActor func(id string) any
	codec    Codec // encodes the state
	rt       dispatch.Type
	fields   []scan.Field
	keys     map[string]scan.KeyOwner // state keys of the durable fields, without maps

	retryErrors bool // whether RetryErrors was set

	tails   sync.Mutex // guards the tail calls of attempts, which other goroutines than that of the method may make too
	orphans sync.Map   // the state keys and durable fields whose misfits were logged already

	fieldReports dispatch.FieldReports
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

// instance returns an instance whose actor is created by Load.
func (t *actorType) instance(id string) dispatch.Instance { return &instance{t: t, id: id} }

func (t *actorType) actor(id string) engine.Actor { return engine.Actor{Type: t.rt.Name, ID: id} }

// orphan logs a recorded key that no durable field has, once for each key. The key is kept.
func (t *actorType) orphan(key, id string) {
	if _, known := t.orphans.LoadOrStore(key, true); !known {
		t.app.cfg.Logger.Warn("stored state has a key that matches no durable field of the actor. The value is kept. "+
			"If you renamed the field, tag it `pawl:\"new,was=old\"`", "type", t.rt.Name, "key", key, "first_seen_at", id)
	}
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
		return dispatch.Result{Failure: f.Declared()}
	}
	isOwn := !errors.As(err, new(*AppError)) && f.Causes == nil
	return dispatch.Result{Failure: f, IsPlain: isOwn && f.Kind == engine.FailureApp && f.Code == ""}
}

// failureIn encodes the error of an attempt. Runs and undos read values that another release may have recorded: see refusedValue.
func failureIn(attempt *dispatch.Attempt, err error) *engine.Failure {
	if attempt.Run() != nil || attempt.Request().Undo != nil {
		return failureWithoutValues(err)
	}
	return failureOf(err)
}

func badArgument(attempt *dispatch.Attempt, in any, err error) dispatch.Result {
	return dispatch.Result{Failure: failureIn(attempt, badPayload("decode", "argument", in, err))}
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
type thunk func(i *instance, attempt *dispatch.Attempt, payload []byte) dispatch.Result

// typedMethod is a method expression.
type typedMethod[A, In, Out any] func(A, context.Context, In) (Out, error)

// thunk returns a thunk that runs the method without reflection.
func (m typedMethod[A, In, Out]) thunk() thunk {
	return func(i *instance, attempt *dispatch.Attempt, payload []byte) dispatch.Result {
		if err := checkUndoValue(attempt, i.t.app, payload, reflect.TypeFor[In]()); err != nil {
			return i.fail(err)
		}
		in, err := argumentAs[In](i, attempt, payload)
		if err != nil {
			return badArgument(attempt, in, err)
		}
		out, err := m.run(i, attempt, in)
		if t := i.tailOf(attempt); t != nil {
			return t.end(err)
		}
		if err != nil {
			return i.t.result(attempt, err)
		}
		return returned(i, out)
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
	return func(i *instance, attempt *dispatch.Attempt, payload []byte) dispatch.Result {
		if err := checkUndoValue(attempt, i.t.app, payload, in); err != nil {
			return i.fail(err)
		}
		arg := reflect.New(in)
		if err := i.argument(attempt, payload, arg.Interface()); err != nil {
			return badArgument(attempt, arg.Elem().Interface(), err)
		}
		out, err := call.run(i, attempt, arg.Elem())
		if t := i.tailOf(attempt); t != nil {
			return t.end(err)
		}
		if err != nil {
			return i.t.result(attempt, err)
		}
		return returned(i, out)
	}
}

// returned returns the result of a method that has returned out.
func returned[Out any](i *instance, out Out) dispatch.Result {
	b, err := encodeFor(exactjson.AnyCaller, i.t.app.cfg.Codec, out)
	if err != nil {
		return i.fail(badPayload("encode", "result", out, err))
	}
	if err := engine.CheckSize("the result", len(b), i.t.app.cfg.Limits.Payload); err != nil {
		return i.fail(err)
	}
	return dispatch.Result{Value: b}
}

// fail returns the result of a method that could not run, or whose result cannot be encoded.
func (i *instance) fail(err error) dispatch.Result {
	return dispatch.Result{Failure: failureOf(err)}
}

// recovered returns the failure for a panic of a durable field. ok is false for other panics.
func recovered(v any) (dispatch.Result, bool) {
	e, ok := v.(*Error)
	if ok && (e.Code == ErrReadOnly || e.Code == ErrBadState) {
		return dispatch.Result{Failure: failureOf(e)}, true
	}
	return dispatch.Result{}, false
}

// badState returns the error for recorded state that cannot be decoded.
func (i *instance) badState(s *scan.Field, size int, err error) *Error {
	return &Error{
		Code: ErrBadState, Actor: i.t.actor(i.id).String(),
		Err: fmt.Errorf("decode %d bytes of %v: %w", size, s, err),
	}
}
