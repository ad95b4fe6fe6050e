package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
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

// Start starts a run with the given id and input, and returns without waiting for it to finish. If a run with that id
// exists, nothing starts and you get that run, so it is safe to repeat Start. [Future.Began] tells you which happened.
// If that run was started with a different input, [Future.Wait] returns [ErrKeyReused], and the future's other methods
// still reach the run. Empty fields do not count as a difference.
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
		if f.later.isHeld = r.attempt != nil && r.run() == nil; f.later.isHeld {
			f.later.started.Handle = r.attempt.LastHandle(f.later.id)
		}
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

// NewRun lets [Workflow.Start] reuse an id whose last run has ended, for example when a former customer subscribes
// again. If a run with the id is still open, nothing starts, and you get that run.
//
//	began, err := Subscription.Start(ctx, "ann", "pro", pawl.NewRun(checkout.ID)).Began()
//
// The key is the idempotency key of this start, and must not be empty. Repeating the start with that key starts no
// further run and returns the first answer, or [ErrKeyReused] if the input is different. Pawl remembers the key for 7
// days (the engine's parameter offers), and for as long as the new run has the id.
//
// The new run replaces the last run and its result. If that run failed, Pawl lists a replaced_run in `pawl problems`.
//
// The new run starts only after a canceled run has ended, and after the last run's undos have ended. In a client, Start
// waits for that. If ctx ends first, the error is [ErrOutcomeUnknown], and a recorded start stays pending. A later
// cancellation withdraws the start, with [ErrCanceled]. In a method or a workflow, Start does not wait, and
// [Future.Wait] returns [ErrBadMethod].
func NewRun(key string) TellOption {
	return callFunc(func(c dispatch.Call) dispatch.Call { c.NewRun, c.Key = true, key; return c })
}

// Began reports whether your call of [Workflow.Start] created the run. It returns false if a run with that id already
// existed, in which case your input was ignored. Starts with the same [Key] or [NewRun] count as one start. A run that
// waits for its turn counts as created.
//
// In a workflow, Began is a recorded step. If a workflow does not call it, and its start finds an ended run or a run
// with a different input, Pawl lists a dropped_start in `pawl problems`, because that is often a mistake. The same
// holds for a method, which cannot call Began.
//
// The error is that of [Future.Err]. It is [ErrBadMethod] in a method, and for a future that does not come from Start.
func (f *Future[Out]) Began() (bool, error) {
	switch {
	case f.err != nil:
		return false, f.err
	case f.later != nil && f.later.ask != nil:
		return f.later.ask()
	case f.later == nil || f.later.started.Answer == engine.StartUnanswered:
		return false, dispatch.ErrNoAnswer
	}
	return f.later.started.Answer == engine.StartBegan, nil
}

// UniqueID returns an id that is unique to the current run, even among earlier and later runs with the same run id. Use
// it to name the runs and children that this run starts, so that they do not collide with those of an earlier run:
//
//	err := Delivery.Start(ctx, pawl.UniqueID(ctx), address).Err()
//
// It is the id of the run, such as "o-17", followed by a number if that id may have been used before: "o-17@2". It
// stays the same in a redo and after a tail call, so in a loop add the iteration to it. UniqueID panics outside of
// workflows.
func UniqueID(ctx context.Context) string {
	attempt := misuse.InMethod(ctx, "UniqueID")
	if attempt.Run() == nil {
		panic(misuse.New(ErrBadMethod, errors.New("UniqueID is for workflows: in a method, count the starts in the actor's state")))
	}
	return attempt.Request().UniqueID()
}

// Cancel cancels the invocation that currently holds an actor, and those that wait there for events, as [Future.Cancel]
// does. Requests that are still queued for the actor are not canceled.
//
// It returns nil if there is nothing to cancel; for a run, use [Workflow.Cancel], which tells you. A method cannot
// cancel itself or its callers in this way.
func Cancel[A any](ctx context.Context, of Ref[A], reason string) error {
	o, err := originOf(ctx)
	if err != nil {
		return err
	}
	_, err = dispatch.CancelActor(ctx, o.caller(), of.actor(), reason, false)
	return err
}

// Cancel cancels the run with the given id. The run's waits and actions end with [ErrCanceled], and if the workflow
// returns that error, Pawl runs its undos. [Future.Cancel] has the details.
//
//	found, err := Order.Cancel(ctx, "17", "the customer changed their mind")
//
// found reports whether there was an open run, or buffered events that were about to start the [NextRun]. If the
// cancellation may arrive before the run starts, pass [OrWait].
func (w Workflow[In, Out]) Cancel(ctx context.Context, id, reason string, opts ...CancelOption) (found bool, err error) {
	o, err := originOf(ctx)
	if err != nil {
		return false, err
	}
	ids, err := dispatch.CancelActor(ctx, o.caller(), w.Ref(id).actor(), reason, slices.Contains(opts, OrWait()))
	return len(ids) > 0 && err == nil, err
}

// CancelOption is an option of [Workflow.Cancel].
type CancelOption struct{ waits bool }

// OrWait makes [Workflow.Cancel] buffer the cancellation if the run has not started yet. When the run starts, it ends
// with [ErrCanceled] before its code runs. If the run has already ended, or does not start within 7 days, Pawl lists an
// unused_event in `pawl problems`.
func OrWait() CancelOption { return CancelOption{waits: true} }

// Cancel cancels the run or call, and returns when the cancellation is committed. It does not wait for the invocation
// to end, and does nothing if it has already ended or been canceled. The reason has at most 1 KiB, and becomes the
// message of [ErrCanceled].
//
// A cancellation interrupts only waits and actions, not other code. It also applies to all later steps and to nested
// calls, but not to tells, undos and deferred methods:
//
//   - An invocation that has not started ends at once. So does a method that is parked, or that waits for a retry that
//     it asked for. A [Workflow] in that state is replayed first, so that its [CleanUp] runs.
//   - The context of a running action ends. If the action still returns a value, Pawl records it. An action that has
//     an undo or is [AtMostOnce], usually finishes its attempt instead; see [Act].
//   - Otherwise [Act] returns ErrCanceled, unless the action has a recorded result.
//   - [Question.Wait] returns ErrCanceled.
//
// If your code returns that error or [Retry], the invocation ends as canceled, and Pawl runs its undos. If your code
// handles the error, it can still write, call, tell and return a value. Pawl then still undoes an action that the
// cancellation left in doubt.
//
// If a method calls Cancel, the cancellation is sent when the method succeeds, like a tell. Only the method's own
// nested calls are canceled at once.
//
// Only an operator can stop an undo, or a loop of tail calls that has no action or wait.
func (f *Future[Out]) Cancel(ctx context.Context, reason string) error {
	o, id, err := f.invocation(ctx)
	if err != nil {
		return err
	}
	return o.caller().Stop(ctx, []engine.ID{id}, reason)
}

// Status returns the current state of the run or call, without waiting for it to end. It returns [ErrNotFound] if Pawl
// no longer keeps the invocation. It does not read an input or a result above 4 MiB.
func (f *Future[Out]) Status(ctx context.Context) (Invocation, error) {
	o, _, err := f.invocation(ctx)
	if err != nil {
		return Invocation{}, err
	}
	return o.app.Admin().invocation(ctx, f.ID(), large.Inspected)
}

// Defer makes Pawl call m on the same actor once, when the current invocation ends. That holds across tail calls, and
// however the invocation ends, so use it to reset state such as a "busy" flag. Result.Err is the error of the
// invocation, or nil:
//
//	pawl.Defer(ctx, (*Chat).Ended)
//	c.busy.Set(ctx, true)
//	return pawl.TailSelf(ctx, (*Chat).Think, prompt)
//
// Pawl records the deferred method at once, and sends it after the undos. If the last step is on the same actor, m runs
// before that actor's next request. A cancellation does not reach m, so m can have actions. While the invocation is
// parked, m does not run. A tell that fails is not parked if it has a deferred method.
//
// Deferring the same method twice has no further effect. Defer panics outside of methods, in an action, and in a
// read-only method.
func Defer[A, Out any](ctx context.Context, m func(A, context.Context, Result[None]) (Out, error)) {
	r, err := prepare(ctx, Ref[A](misuse.InMethod(ctx, "Defer").Self()), m)
	if err == nil {
		err = r.inFlow()
	}
	if err == nil {
		err = dispatch.From(ctx).Defer(ctx, r.call.Method)
	}
	if err != nil && !slices.Contains(noLongerCounts, engine.CodeOf(err)) {
		panic(err)
	}
}

// isWorkflow marks the types whose methods all stand for engine.WorkflowMethod.
func (Workflow[In, Out]) isWorkflow() {}

var workflowType = reflect.TypeFor[interface{ isWorkflow() }]()

// attachment is an invocation to which a Future attaches only while somebody waits.
type attachment struct {
	origin
	id    engine.ID
	start *dispatch.Start      // nil unless a run has started the invocation
	ask   func() (bool, error) // is Future.Began then

	started   dispatch.Started // by a client. That of a method has only the handle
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
		return a.comp.AwaitRun(ctx, a.id, a.started.Handle)
	}
	step, err := a.run().Observe("attach " + a.id.String())
	if err != nil {
		return nil, err
	}
	step.ForgetParked()
	return step.Await(func(ctx context.Context) (*engine.Outcome, error) { return a.run().OutcomeOf(ctx, a.id, a.start) }).Outcome(ctx)
}

// stateless is the actor of a workflow.
type stateless struct{}

func (g *registry) addWorkflow(app *App, name string, of reflect.Type, host *method, lacksCode bool, opts []TypeOption) {
	r := g.begin(app, of, func(string) any { return &stateless{} })
	r.t.rt.Name, r.t.rt.Identity, r.t.rt.Stateless = name, "workflow", true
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

// askWhetherBegan is Began in a workflow.
func askWhetherBegan(ctx context.Context, app *App, start *dispatch.Start) (bool, error) {
	var o *engine.Outcome
	step, err := start.Began()
	if err == nil {
		o, err = step.Outcome(ctx)
	}
	if runOf(ctx).LeaveIfResting(); err != nil {
		return false, err
	}
	if o.Failure != nil {
		return resultOf[bool](app, o)
	}
	return string(o.Value) == "true", nil // the app may have another codec than JSON
}

// start is tell for the start of a run.
func (r *request) start(ctx context.Context) (dispatch.Started, error) {
	switch {
	case r.attempt != nil:
		return dispatch.Started{}, r.tell(ctx)
	case r.hooks != nil:
		return hooked(ctx, *r, OpSend, (*request).start)
	}
	started, err := r.comp.Start(ctx, r.call)
	return started, r.about(err)
}

func (f *Future[Out]) invocation(ctx context.Context) (origin, engine.ID, error) {
	switch {
	case f.err != nil:
		return origin{}, engine.ID{}, f.err
	case f.id().IsZero():
		return origin{}, engine.ID{}, misuse.New(ErrNotFound, errors.New("the future has no invocation: it is a zero value, or its method is read-only"))
	}
	o, err := originOf(ctx)
	if err == nil && f.later != nil {
		err = o.comp.CheckHandle(ctx, f.id(), f.later.started.Handle)
	}
	return o, f.id(), err
}

// noLongerCounts are the errors of an attempt whose outcome will not be recorded.
var noLongerCounts = []Code{ErrEnded, ErrFenced, ErrCanceled, ErrUnavailable}
