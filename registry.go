package pawl

import (
	"errors"
	"fmt"
	"reflect"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/scan"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/instance"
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

	payloads []payloadType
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

// warnOfIgnoredName logs a former name inside the value of a durable field that cannot work.
func (r *registration) warnOfIgnoredName(field, reason string) {
	r.t.app.cfg.Logger.Warn("a tag was= inside a value is ignored", "at", r.where, "field", field, "reason", reason)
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
		PayloadLimit: app.cfg.Limits.Payload, Logger: app.cfg.Logger, Probe: app.probe, Worker: app.comp.Load,
	}
	r.t.rt.Language = fate.Go
	if app.values.IsCustom() {
		r.t.rt.SameValue = app.values.SameValue
	}
	r.t.rt.Deactivates = instance.HasDeactivate(p)
	r.t.where, r.t.rt.Methods, r.t.rt.New = r.where, map[string]*dispatch.Method{}, r.t.state.New
	return r
}

func (g *registry) add(app *App, p reflect.Type, newActor func(string) any, opts []TypeOption) {
	r := g.begin(app, p, newActor)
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
		fields := scan.Fields{TypeOf: fieldTypeOf, IsJSON: isJSON, Index: r.addIndex, Mistake: r.mistake, Ignored: r.warnOfIgnoredName}
		r.t.state.Fields, r.t.state.Keys = fields.Scan(r.t.goType.Elem(), r.t.goName())
	}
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
