package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/internal/worker/recorded"
)

// Workflow names a durable function with the input In and the result Out. The function survives crashes and
// deployments, and may wait for months. Declare the name, register the function, and start a run:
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
// The id of a run is its idempotency key. While the run is open, and for 7 days after it ends ([Keep]), starting the
// same id again returns the existing run, whatever the input. To reuse the id of an ended run, pass [NewRun].
//
// # The function must be deterministic
//
// After a crash or a long wait, Pawl replays the function: it runs again from the top, and each finished step returns
// its recorded result. No finished action, call or tell is repeated, not even a read-only call. So:
//
//   - put all side effects and outside reads into actions ([ActOn]);
//   - use [Now], [Random] and [UUID] instead of the clock and random numbers;
//   - use [Branches] instead of goroutines;
//   - use [Within] instead of a context deadline, which a sleep or a wait for an event rejects;
//   - keep state only in local variables.
//
// For a wait of more than two minutes (the variable PAWL_SUSPEND_AFTER), the run leaves memory. Its function then exits
// inside the wait, and its deferred functions run.
//
// # Other rules
//
// A tell is sent immediately. Steps may repeat a name, so loops and branches need no unique names. A workflow cannot
// [Call] another workflow; use [Workflow.Delegate].
//
// A run can have at most 10,000 actions, calls, tells and waits. For an endless loop, continue with TailSelf(ctx,
// Trial.Run, in).
type Workflow[In, Out any] string

// Ref returns the address of the run with the given id, for [Offer], [Answer] and [Cancel]. Together with
// [Workflow.Run], it is also a target for [Call], [Tell], [Delegate], [Schedule] and [Undo].
//
// Each firing of a repeating schedule starts its own run, whose id joins this id, the name of the schedule and the due
// time: "ann@monthly@2026-05-01T09:00:00Z".
func (w Workflow[In, Out]) Ref(id string) Ref[Workflow[In, Out]] {
	return Ref[Workflow[In, Out]]{Type: string(w), ID: id}
}

// Run stands for the workflow's function where Pawl takes a method. Calling it directly returns [ErrBadMethod].
//
//	err := pawl.Schedule(ctx, Report.Ref("sales"), "nightly", Report.Run, "EUR", pawl.Cron("@daily", ""))
func (w Workflow[In, Out]) Run(Workflow[In, Out], context.Context, In) (out Out, err error) { //nolint:revive // the form of a method expression
	return out, misuse.New(ErrBadMethod, fmt.Errorf("the workflow %s is not called directly: use its Start", w))
}

// isWorkflow marks the types whose methods all stand for engine.WorkflowMethod.
func (Workflow[In, Out]) isWorkflow() {}

var workflowType = reflect.TypeFor[interface{ isWorkflow() }]()

// Start starts a run with the given id and input, and returns without waiting for it to finish. If a run with that id
// exists, nothing starts and you get that run, so it is safe to repeat Start. [Future.Began] tells you which happened.
//
//	run := Order.Start(app.Context(ctx), "17", 2500)
//	if err := run.Err(); err != nil { ... } // the start may not be stored
//	parcel, err := run.Wait(ctx)            // optional
//
// The options are [NewRun], [Within], [After] and [At].
//
// If the workflow returns a declared error ([RegisterError], [Final]), the run fails and Pawl runs its undos. If it
// returns any other error of its own, or panics, Pawl parks the run and undoes nothing. Deploy a fix, and the run
// usually continues by itself.
//
// In a client, Start returns when the start is committed. The future belongs to that one run, and returns [ErrNotFound]
// once a later run has taken the id.
//
// In a method, the start is sent when the method succeeds, like a tell, or earlier if the method waits for the result.
// A waiting method keeps its actor locked, so the run must not call that actor.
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
		f.later.started, f.later.undecided = started, r.call.NewRun && r.attempt != nil
		f.later.isHeld = r.attempt != nil && r.run() == nil
		if f.later.start = r.run().LastStart(f.later.id); f.later.start != nil {
			f.later.ask = func() (bool, error) { return askWhetherBegan(ctx, f.app, f.later.start) }
		}
	}
	return f
}

// Delegate starts a child workflow with the given id. Wait for its result with [Question.Wait], [All] or [Any]:
//
//	visa, err := Visa.Delegate(ctx, id, city).Wait(ctx)
//
// The wait returns [ErrKeyReused] if a run with that id already exists; see [UniqueID]. The step is named after the
// child's workflow. The function [Delegate] describes the rules and options, and lets you choose another name for the
// step.
func (w Workflow[In, Out]) Delegate(ctx context.Context, id string, in In, opts ...TellOption) *Question[Out] {
	return Delegate(ctx, string(w), w.Ref(id), w.Run, in, opts...)
}

// Attach returns a [Future] for the existing run with the given id, so that any process can wait for its result. It
// does not start a run: [Future.Wait] returns [ErrNotFound] if there is none.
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
		return nil, misuse.New(ErrBadMethod, errors.New("a method or a workflow cannot wait for a start with NewRun: use Delegate, with a unique id for the child"))
	}
	if a.isHeld {
		if err := a.attempt.SendHeldStart(a.id); err != nil {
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

// RegisterWorkflow makes this app host the workflow w, with f as its code. Call it between [Open] and [App.Start],
// which returns any mistakes:
//
//	pawl.RegisterWorkflow(app, Order, order)
//
// f must be deterministic; see [Workflow]. The options include [Keep], [FormerStep], [LimitRuns], a [Backoff],
// [RetryErrors], and [Limited] for [Workflow.Run].
func RegisterWorkflow[In, Out any](app *App, w Workflow[In, Out], f func(context.Context, In) (Out, error), opts ...TypeOption) {
	code := typedMethod[any, In, Out](func(_ any, ctx context.Context, in In) (Out, error) { return runApart(ctx, app, f, in) }).thunk()
	host := &method{name: engine.WorkflowMethod, in: reflect.TypeFor[In](), out: reflect.TypeFor[Out]()}
	host.thunk.Store(&code)
	host.typed.Store(true)
	app.reg.addWorkflow(app, string(w), reflect.TypeOf(w), host, f == nil, opts)
}

// Keep sets how long Pawl keeps an ended run. During that time you can read its result, and starting its id again
// starts nothing. The default is 7 days.
func Keep(d time.Duration) TypeOption {
	return typeFunc(func(r *registration) {
		if d <= 0 || !r.t.isWorkflow() {
			r.mistake("Keep(%v): it is for workflows, and must be positive, because it sets how long an ended run is kept. Remove it from an actor", d)
		}
		r.t.rt.Keep = d
	})
}

// stateless is the actor of a workflow.
type stateless struct{}

func (g *registry) addWorkflow(app *App, name string, of reflect.Type, host *method, lacksCode bool, opts []TypeOption) {
	r := g.begin(app, of, func(string) any { return &stateless{} })
	r.t.rt.Name, r.t.rt.Identity, r.t.rt.Stateless = name, "workflow", true
	r.t.rt.Codec = app.values.ForReplay()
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
	attempt := dispatch.From(ctx)
	err = errExited
	attempt.Run().Main(func() {
		recorded.ParkIfInputLossy[In](attempt, app.values)
		recorded.NoteDecoded[In](attempt.Run(), app.values, nil, attempt.Request().Payload)
		out, err = f(ctx, in)
	})
	if attempt.Resting() {
		err = nil
	}
	return out, err
}
