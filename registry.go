package pawl

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync/atomic"
	"unsafe"

	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/instance"
	"github.com/pawl-go/pawl/internal/worker/methods"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/internal/worker/topics"
)

// registry holds the types of an app, and the mistakes in them until Start.
type registry struct {
	list   []*actorType
	errs   []error
	closed bool
	policy Backoff // see DefaultPolicy
	byName map[string]*actorType
	byType map[reflect.Type]*actorType
}

// registration is the registration of one type.
type registration struct {
	t     *actorType
	where string // file and line of the call of Register
	errs  []error

	payloads     []payloadType
	startsAsZero bool // no constructor can have put configuration into its fields

	conversions  []instance.Conversion
	stateVersion int // 0 unless it is declared

	indexes []IndexOption
}

// mistake stores a mistake, with the place of the call of Register.
func (r *registration) mistake(format string, args ...any) {
	r.mistakeAt(r.where, format, args...)
}

// mistakeAt stores a mistake with a place. An empty place stands for that of the call of
// Register.
func (r *registration) mistakeAt(place, format string, args ...any) {
	if place == "" {
		place = r.where
	}
	r.errs = append(r.errs, misuse.At(place, fmt.Errorf("%s: %w", r.t.goName(), fmt.Errorf(format, args...))))
}

// begin returns the registration of a type that has no name and no methods yet.
func (g *registry) begin(app *App, p reflect.Type, newActor func(string) any) *registration {
	if g.closed {
		panic(misuse.New(ErrNoApp, fmt.Errorf("register %v: the app has started. Register all workflows and actors before app.Start", p)))
	}
	if g.byName == nil {
		g.byName, g.byType = map[string]*actorType{}, map[reflect.Type]*actorType{}
	}
	r := &registration{t: &actorType{app: app, goType: p, newActor: newActor}, where: misuse.CallerPlace()}
	r.t.state = instance.Type{
		Code: r.t, Codec: app.cfg.Codec,
		PayloadLimit: app.cfg.Limits.Payload, Logger: app.cfg.Logger, Probe: app.probe,
	}
	r.t.rt.Language = fate.Go
	if app.values.IsCustom() {
		r.t.rt.SameValue, r.t.rt.Codec = app.values.SameValue, app.values.ForReplay()
	}
	r.t.rt.Deactivates = instance.HasDeactivate(p)
	r.t.where, r.t.rt.Methods, r.t.rt.New = r.where, map[string]*dispatch.Method{}, r.t.state.New
	return r
}

func (g *registry) add(app *App, p reflect.Type, newActor func(string) any, startsAsZero bool, opts []TypeOption) {
	r := g.begin(app, p, newActor)
	r.startsAsZero = startsAsZero
	if p.Kind() != reflect.Pointer || p.Elem().Kind() != reflect.Struct {
		r.mistake("an actor must be a pointer to a struct, such as *Account")
		g.errs = append(g.errs, r.errs...)
		return
	}
	r.t.rt.Name = scan.TypeName(p)
	r.t.rt.Identity = scan.Identity(p)
	if other := g.byType[p]; other != nil {
		r.mistake("already registered at %s: remove one of the two registrations", other.where)
	} else {
		g.byType[p] = r.t
		g.claimName(r)
	}
	scan.Methods(p, r.addMethod, func(m reflect.Method, format string, args ...any) {
		r.mistakeAt(misuse.FuncPlace(m.Func.Pointer()), format, args...)
	})
	if len(r.t.rt.Methods) == 0 && len(r.errs) == 0 {
		r.mistake("the type has no callable method. Add an exported method of the form func(ctx context.Context, in In) (Out, error)")
	}
	g.complete(r, opts)
}

// complete applies the options of a type that has its methods, and adds the type with its mistakes.
func (g *registry) complete(r *registration, opts []TypeOption) {
	for _, o := range opts {
		o.typeOption(r)
	}
	r.checkPayloads(r.t.app.cfg.Codec)
	r.t.state.Name, r.t.state.IsWorkflow = r.t.rt.Name, r.t.isWorkflow()
	if !r.t.isWorkflow() {
		_, isJSON := r.t.state.Codec.(exactjson.Codec)
		fields := scan.Fields{TypeOf: fieldTypeOf, IsJSON: isJSON, Index: r.addIndex, Mistake: r.mistake}
		r.t.state.Fields, r.t.state.Keys = fields.Scan(r.t.goType.Elem(), r.t.goName())
		r.t.rt.HasFields = len(r.t.state.Fields) > 0
		if r.t.state.Plain = fields.Plain(r.t.goType.Elem(), r.t.goName()); r.startsAsZero {
			for _, p := range r.t.state.Plain {
				r.mistake("field %s", p.Advice())
			}
		}
		r.t.state.Describe(&r.t.rt)
	}
	r.addDeclaredIndexes()
	r.t.rt.Versions = r.t.state.Versions(r.stateVersion, r.conversions, r.mistake)
	g.list = append(g.list, r.t)
	g.errs = append(g.errs, r.errs...)
}

// claimName reports a name that a type cannot have, or that another type has.
func (g *registry) claimName(r *registration) {
	t, advice := r.t, "set another one with ActorType() string"
	if t.rt.Stateless {
		advice = "choose another one"
	}
	if t.rt.Name == "" || len(t.rt.Name) > engine.NameLimit {
		r.mistake("the name %q of the type has %d bytes, want 1 to %d: %s", t.rt.Name, len(t.rt.Name), engine.NameLimit, advice)
	}
	if topics.IsReserved(t.rt.Name) {
		r.mistake("the name %q begins with %q, which is reserved: %s", t.rt.Name, topics.Reserved, advice)
	}
	if other := g.byName[t.rt.Name]; other != nil {
		r.mistake("the name %q is already used by %s, registered at %s: %s", t.rt.Name, other.goName(), other.where, advice)
		return
	}
	g.byName[t.rt.Name] = t
}

// types returns the registered types for the dispatcher, or all mistakes in them.
func (g *registry) types() ([]*dispatch.Type, error) {
	if len(g.errs) > 0 {
		return nil, errors.Join(g.errs...)
	}
	types := make([]*dispatch.Type, len(g.list))
	for i, t := range g.list {
		types[i] = &t.rt
	}
	return types, nil
}

func (r *registration) addMethod(m reflect.Method) {
	f, place := m.Func.Type(), misuse.FuncPlace(m.Func.Pointer())
	host := &method{name: m.Name, recv: f.In(0), in: f.In(2), out: f.Out(0)}
	knowAnswerOf(host.in)
	fallback := reflectThunk(m.Func, host.in)
	host.thunk.Store(&fallback)
	r.t.rt.Methods[m.Name] = &dispatch.Method{Name: m.Name, Code: host}
	r.payloads = append(r.payloads,
		payloadType{place, "argument of " + m.Name, host.in},
		payloadType{place, "result of " + m.Name, host.out})
}

// payloadType is the type of an argument or a result, which is checked when the codec is known.
type payloadType struct {
	place, what string
	typ         reflect.Type
}

// checkPayloads reports parts of arguments and results that JSON would lose.
func (r *registration) checkPayloads(c Codec) {
	if _, ok := c.(exactjson.Codec); !ok {
		return // only JSON has these limits
	}
	for _, p := range r.payloads {
		for _, m := range exactjson.Mistakes(p.typ) {
			r.mistakeAt(p.place, "%s: %w", p.what, m)
		}
	}
}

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

// IsField implements instance.Code.
func (*actorType) IsField(t reflect.Type) bool { return t.Implements(reflect.TypeFor[durable]()) }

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
		return dispatch.Result{Failure: f.Declared()}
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
		if err := t.app.values.CheckInput(attempt, payload, reflect.TypeFor[In]()); err != nil {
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
		if err := t.app.values.CheckInput(attempt, payload, in); err != nil {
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
	if err := engine.CheckValue("the result", len(b), app.cfg.Limits.Payload); err != nil {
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

// argument decodes the argument of an attempt into the value to which in points.
func (a *App) argument(attempt *dispatch.Attempt, payload []byte, in any) error {
	req := attempt.Request()
	if req.After == nil {
		return valuecodec.Decode(a.cfg.Codec, payload, in)
	}
	if j := req.After.Join; j != nil && j.All {
		return setAnswers(a, req, in)
	}
	r, ok := in.(answered)
	if !ok {
		return errors.New("the method continues after a wait for an event, so it must take a pawl.Result")
	}
	r.setAnswer(a, req.After.Name, &engine.Outcome{Value: req.Payload, Failure: req.After.Failure})
	return nil
}

// argumentAs is App.argument into a new value, which stays off the heap if it is plain.
func argumentAs[In any](app *App, attempt *dispatch.Attempt, payload []byte) (In, error) {
	if attempt.Request().After == nil {
		return valuecodec.DecodeAs[In](app.cfg.Codec, payload)
	}
	var in In
	err := app.argument(attempt, payload, &in)
	return in, err
}

// methodOf returns the name of a method expression.
func methodOf[A, In, Out any](m func(A, context.Context, In) (Out, error)) *methods.Ref {
	return methods.Of(m, workflowType)
}

// adopt replaces the reflective thunk of a method by a typed one, if this worker hosts the
// method with exactly these types.
func adopt[A, In, Out any](h *methods.Callee, m typedMethod[A, In, Out]) {
	if h.Method == nil {
		return
	}
	host, ok := h.Method.Code.(*method)
	if !ok || host.typed.Load() {
		return
	}
	fits := host.in == reflect.TypeFor[In]() && host.out == reflect.TypeFor[Out]() &&
		host.recv.AssignableTo(reflect.TypeFor[A]())
	if fits {
		t := m.thunk()
		host.thunk.Store(&t)
	}
	host.typed.Store(true) // examined; the next calls skip this
}
