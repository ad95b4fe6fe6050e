package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// Workflow is the name of a workflow: a function that may wait for months, with the argument In and the result Out.
//
//	const Trial pawl.Workflow[string, string] = "trial"
//
//	pawl.RegisterWorkflow(app, Trial, func(ctx context.Context, email string) (string, error) {
//		if err := pawl.Sleep(ctx, "trial", 72*time.Hour); err != nil {
//			return "", err
//		}
//		...
//	})
//	plan, err := Trial.Start(ctx, "ann", "ann@example.org").Wait(ctx)
//
// Each run has an id, which is its idempotency key: while the run is open, and for 7 days after its end ([Keep]), a start
// with that id finds the run, whatever its argument. With [NewRun] an ended run gives way.
//
// A run goes to disk for a wait of more than two minutes (the variable PAWL_SUSPEND_AFTER): its function ends in the wait, and
// runs its deferred functions. When the wait is over, the function runs again from its top, and gets the recorded results in
// the recorded order. So it must touch the outside only in actions ([ActOn]), use [Now], [Random] and [UUID], start goroutines
// with [Branches], and keep no state but its local variables. A replay repeats no call, not even a read-only one, and no tell.
// A tell is sent immediately. A name may come again, so loops and branches need no names of their own.
//
// A wait for a sleep or a question refuses a context with a deadline: use [Within]. A workflow cannot [Call] another workflow:
// use [Workflow.Delegate].
//
// A run has at most 10,000 actions, calls, tells and waits. An endless loop continues with
// TailSelf(ctx, Trial.Run, in).
type Workflow[In, Out any] string

// Ref returns the actor of the run with an id, for [Offer], [Answer] and [Cancel]. With [Workflow.Run] it is the target of
// [Call], [Tell], [Delegate], [Schedule] and [Undo]. Each firing of a repeating schedule starts a run whose id is this id, the
// name of the schedule and the due time: "ann@monthly@2026-05-01T09:00:00Z".
func (w Workflow[In, Out]) Ref(id string) Ref[Workflow[In, Out]] {
	return Ref[Workflow[In, Out]]{Type: string(w), ID: id}
}

// Run stands for the workflow's function where Pawl takes a method. Calling it directly returns [ErrBadMethod].
//
//	err := pawl.Schedule(ctx, Report.Ref("sales"), "nightly", Report.Run, "EUR", pawl.Cron("@daily", ""))
func (w Workflow[In, Out]) Run(Workflow[In, Out], context.Context, In) (out Out, err error) { //nolint:revive // the form of a method expression
	return out, misuse(ErrBadMethod, fmt.Errorf("the workflow %s is not called directly: use its Start", w))
}

// isWorkflow marks the types whose methods all stand for engine.WorkflowMethod.
func (Workflow[In, Out]) isWorkflow() {}

var workflowType = reflect.TypeFor[interface{ isWorkflow() }]()

// Start starts the run with an id, unless there is one. Outside of methods it returns when that is committed, or with an
// error in [Future.Err]. In a method the start is a tell, which is sent with the method's outcome, or else when the method waits
// for the result. That method holds its actor meanwhile, so the run must not call the actor. The options are
// [NewRun], [Within], [After] and [At]. [Future.Began] says whether the start has begun a run. A client's future belongs to the run
// that the start has begun or found, and gives [ErrNotFound] once a later run has the id.
//
// If the function returns an error, Pawl sends the run's undos, and the run has failed. Register each error with which you end a run on
// purpose ([RegisterError]): after any other error a run that has no undos is parked, so that an operator sees the error.
func (w Workflow[In, Out]) Start(ctx context.Context, id string, in In, opts ...TellOption) *Future[Out] {
	r, err := prepare(ctx, w.Ref(id), w.Run)
	if r.call.Tracked = true; err == nil {
		err = cmp.Or(r.encode(in), r.applyTell(opts))
	}
	var started dispatch.Started
	if err == nil {
		started, err = r.start(ctx)
	}
	if err != nil {
		return &Future[Out]{err: err}
	}
	f := w.Attach(ctx, id)
	if f.later != nil {
		f.later.started, f.later.undecided = started, r.call.NewRun && r.try != nil
		f.later.isHeld = r.try != nil && r.run() == nil
		if f.later.start = r.run().LastStart(f.later.id); f.later.start != nil {
			f.later.ask = func() (bool, error) { return askWhetherBegan(ctx, f.app, f.later.start) }
		}
	}
	return f
}

// Delegate starts the run with an id as a child of the calling workflow, and returns a question whose answer is the child's result:
//
//	visa, err := Visa.Delegate(ctx, id, city).Wait(ctx)
//
// The step has the name of the child's workflow. The answer is [ErrKeyReused] if the id has a run already. The function [Delegate]
// has the rules and the options, and takes another name for the step.
func (w Workflow[In, Out]) Delegate(ctx context.Context, id string, in In, opts ...TellOption) *Question[Out] {
	return Delegate(ctx, string(w), w.Ref(id), w.Run, in, opts...)
}

// Attach returns the run with an id, and does not start one. [Future.Wait] returns [ErrNotFound] if there is none.
func (w Workflow[In, Out]) Attach(ctx context.Context, id string) *Future[Out] {
	o, err := originOf(ctx)
	if err != nil {
		return &Future[Out]{err: err}
	}
	return &Future[Out]{app: o.app, later: &attachment{origin: o, id: o.comp.Session().Origin().RunID(w.Ref(id).actor())}}
}

// attachment is an invocation to which a Future attaches only while somebody waits.
type attachment struct {
	origin
	id    engine.ID
	start *dispatch.Start      // nil unless a run has started the invocation
	ask   func() (bool, error) // is Future.Began then

	started   dispatch.Started // by a client
	undecided bool             // a method has asked for a new run, and the id may still have the last run
	isHeld    bool             // a method has made the start, which waits for the method's outcome
}

// wait returns the outcome. A run records it.
func (a *attachment) wait(ctx context.Context) (*engine.Outcome, error) {
	if a.undecided {
		return nil, misuse(ErrBadMethod, errors.New("a method or a workflow cannot wait for a start with NewRun: use Delegate, with a unique id for the child"))
	}
	if a.isHeld {
		if err := a.try.SendHeldStart(a.id); err != nil {
			return nil, err
		}
	}
	if a.run() == nil {
		return a.comp.AwaitRun(ctx, a.id, a.started.Token)
	}
	step, err := a.run().Observe("attach " + a.id.String())
	if err != nil {
		return nil, err
	}
	step.ForgetParked()
	return step.Await(func(ctx context.Context) (*engine.Outcome, error) { return a.run().OutcomeOf(ctx, a.id, a.start) }).Outcome(ctx)
}

// RegisterWorkflow makes the app host a workflow, whose code is f. Call it as [Register]. Besides [Keep], it takes the
// options of a type, such as a [Backoff], [RetryErrors], and [Limited] for [Workflow.Run].
func RegisterWorkflow[In, Out any](app *App, w Workflow[In, Out], f func(context.Context, In) (Out, error), opts ...TypeOption) {
	code := typedMethod[any, In, Out](func(_ any, ctx context.Context, in In) (Out, error) { return runApart(ctx, app, f, in) }).thunk()
	host := &method{name: engine.WorkflowMethod, in: reflect.TypeFor[In](), out: reflect.TypeFor[Out]()}
	host.thunk.Store(&code)
	host.typed.Store(true)
	app.reg.addWorkflow(app, string(w), reflect.TypeOf(w), host, f == nil, opts)
}

// Keep sets the time for which an ended run of a workflow keeps its id and its result. The default is 7 days.
func Keep(d time.Duration) TypeOption {
	return typeFunc(func(r *registration) {
		if d <= 0 || !r.t.isWorkflow() {
			r.mistake("Keep(%v): it is for workflows, and must be positive", d)
		}
		r.t.rt.Keep = d
	})
}

// stateless is the actor of a workflow.
type stateless struct{}

func (g *registry) addWorkflow(app *App, name string, of reflect.Type, host *method, lacksCode bool, opts []TypeOption) {
	r := g.begin(app, of, func(string) any { return &stateless{} })
	r.t.rt.Name, r.t.rt.Identity, r.t.rt.Stateless = name, "workflow", true
	r.t.rt.OtherPlaceholders, r.t.rt.Codec = true, app.codec.forReplay()
	r.t.rt.Methods[host.name] = &dispatch.Method{Name: host.name, Code: host}
	r.payloads = []payloadType{{"", "argument", host.in}, {"", "result", host.out}}
	if lacksCode {
		r.mistake("its function is nil")
	}
	g.claimName(r)
	g.complete(r, opts)
}

// errExited is the result of code that has neither returned nor panicked.
var errExited = errors.New("the workflow has ended its goroutine (runtime.Goexit)")

// runApart runs the function of a workflow on a goroutine of its own, which a suspension ends. That is no error for hooks.
func runApart[In, Out any](ctx context.Context, app *App, f func(context.Context, In) (Out, error), in In) (out Out, err error) {
	try := dispatch.From(ctx)
	err = errExited
	try.Run().Main(func() {
		parkIfInputLossy[In](try, app)
		noteDecoded[In](try.Run(), app, nil, try.Request().Payload)
		out, err = f(ctx, in)
	})
	if try.Resting() {
		err = nil
	}
	return out, err
}
