package pawl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/methods"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// Call calls a method of an actor and waits for the result. Name the method by its method expression:
//
//	balance, err := pawl.Call(ctx, pawl.Actor[*Account]("alice"), (*Account).Deposit, Deposit{Amount: 5})
//
// In a client, such as an HTTP handler, get ctx from [App.Context], and add a [Key] if you may repeat the request. In a
// workflow, the call is a recorded step and happens once.
//
// In a method, pass the method's own context. The call is then nested: while the method waits, the callee may call back
// into its actor. The call is recorded too. If the method runs again, a call with the same actor, method and argument
// gets the earlier result. Only a call that changed nothing may be made again, so that a method can poll with [Retry].
//
// The error is an [AppError] or a [PanicError] from the called method, or an [Error] from Pawl. If ctx ends, the method
// keeps running, and Call returns [ErrOutcomeUnknown] with the id of the invocation. Pass that id to [Attach] to wait
// again.
//
// Call is safe for concurrent use in clients and workflows. In a method, only one goroutine may wait at a time.
func Call[A, In, Out any](
	ctx context.Context, to Ref[A], m func(A, context.Context, In) (Out, error), in In, opts ...CallOption,
) (out Out, err error) {
	r, err := prepareFor(ctx, originOfRead, to, m)
	if err != nil {
		return out, err
	}
	if err := r.encode(in); err != nil {
		return out, err
	}
	if err := cmp.Or(r.applyCall(ctx, opts), undoFits[In, Out](opts)); err != nil {
		return out, err
	}
	o, err := r.wait(ctx)
	if err != nil {
		return out, err
	}
	return stepResultOf[Out](ctx, r.app, o)
}

// Go starts a [Call] and returns a [Future] for its result. In a client it returns once the engine has stored the
// request; check [Future.Err]. Any process can then wait for the call with [Attach].
//
// In a method the call is nested, so the method does not end before the call has ended, even if you never wait for it.
// To start a call that may outlive the method, pass the context from [Detach]. Calls of read-only methods run until ctx
// ends, and do not delay the method.
func Go[A, In, Out any](
	ctx context.Context, to Ref[A], m func(A, context.Context, In) (Out, error), in In, opts ...CallOption,
) *Future[Out] {
	r, err := prepareFor(ctx, originOfRead, to, m)
	if err == nil {
		err = r.encode(in)
	}
	if err == nil {
		err = cmp.Or(r.applyCall(ctx, opts), undoFits[In, Out](opts))
	}
	if err == nil && r.readOnly {
		return &Future[Out]{app: r.app, read: r.read(ctx)}
	}
	return begin[Out](ctx, &r, err)
}

// Tell sends a request to an actor without waiting for the result. In a client it returns once the engine has stored
// the request, and in a workflow the request is sent at once.
//
//	err := pawl.Tell(ctx, pawl.Actor[*Account]("alice"), (*Account).Deposit, Deposit{Amount: 5})
//
// No caller sees an error of the method. So after any error, even a declared one, Pawl logs it and parks the invocation
// for an operator to resume. If the invocation has undos ([Undo]), Pawl runs those instead.
//
// In a method, tells are sent only when the method succeeds: all of them, once and in order. That way a retry cannot
// send an email twice. But a method must not wait for the effect of its own tell, and its later calls overtake its
// tells. To send a request at once, use [Go] with the context from [Detach]; a retry of the method then sends it again,
// unless it has a [Key].
//
// By the time a caller has the method's result, the method's tells are queued at their actors, unless they are delayed.
// So a call that the caller then makes to one of those actors runs after the tell. Read-only calls and calls back into
// a waiting actor skip the queue.
func Tell[A, In, Out any](
	ctx context.Context, to Ref[A], m func(A, context.Context, In) (Out, error), in In, opts ...TellOption,
) error {
	r, err := prepare(ctx, to, m)
	if err != nil {
		return err
	}
	if err := r.encode(in); err != nil {
		return err
	}
	if err := r.applyTell(opts); err != nil {
		return err
	}
	return r.tell(ctx)
}

// CallRaw is like [Call], but takes the type, id and method as strings, for code that does not know the Go types. The
// argument and the result are in the application's codec, normally JSON. nil stands for [None].
func CallRaw(
	ctx context.Context, typ, id, method string, in json.RawMessage, opts ...CallOption,
) (json.RawMessage, error) {
	r, _, err := newRequestFor(ctx, originOfRead, engine.Actor{Type: typ, ID: id}, &methods.Ref{Name: method})
	if err != nil {
		return nil, err
	}
	r.call.Payload = in
	if err := r.applyCall(ctx, opts); err != nil {
		return nil, err
	}
	o, err := r.wait(ctx)
	if err != nil {
		return nil, err
	}
	if o.Failure != nil {
		return nil, errorOf(o.Failure)
	}
	return o.Value, nil
}

// TellRaw is like [Tell], but takes names and an encoded argument, as [CallRaw] does.
func TellRaw(ctx context.Context, typ, id, method string, in json.RawMessage, opts ...TellOption) error {
	r, _, err := newRequest(ctx, engine.Actor{Type: typ, ID: id}, &methods.Ref{Name: method})
	if err != nil {
		return err
	}
	r.call.Payload = in
	if err := r.applyTell(opts); err != nil {
		return err
	}
	return r.tell(ctx)
}

// Raw returns the name of a method and its argument in the default codec, for a later [TellRaw]
// or [CallRaw].
func Raw[A, In, Out any](m func(A, context.Context, In) (Out, error), in In) (method string, argument json.RawMessage, err error) {
	ref := methodOf(m)
	if ref.Err != nil {
		return "", nil, ref.Err
	}
	if argument, err = valuecodec.Encode(exactjson.Codec{}, in); err != nil {
		return "", nil, valuecodec.BadPayload("encode", "argument", in, err)
	}
	return ref.Name, argument, nil
}

// Future is a handle for the result of a call or a run. [Go], [Attach], [Workflow.Start] and [Workflow.Attach] return
// one. In a client, any number of goroutines may wait for it, repeatedly. In a method, only one goroutine may wait at a
// time.
type Future[Out any] struct {
	app   *App
	p     *dispatch.Wait
	read  *reading    // used instead of p for a read-only method
	later *attachment // used instead of p for a run, and by a workflow's Attach
	err   error       // why the request was not sent
}

// Attach returns a [Future] for an invocation that already exists, so that you can wait for it in any process. The id
// comes from [Future.ID]. [Future.Wait] returns [ErrNotFound] if the id is unknown, or if Pawl no longer keeps the
// result.
func Attach[Out any](ctx context.Context, id string) *Future[Out] {
	o, err := originOf(ctx)
	if err != nil {
		return &Future[Out]{err: err}
	}
	parsed, err := engine.ParseID(id)
	if err != nil {
		return &Future[Out]{app: o.app, err: &Error{Code: ErrNotFound, Invocation: id, Err: err}}
	}
	if o.run() != nil {
		return &Future[Out]{app: o.app, later: &attachment{origin: o, id: parsed}}
	}
	return &Future[Out]{app: o.app, p: o.comp.Attach(parsed)}
}

// Err returns the error that prevented the request from being sent, or nil. It does not wait for the result. Check it
// if you do not call [Future.Wait].
func (f *Future[Out]) Err() error { return f.err }

// ID returns the id of the invocation, for use with [Attach]. It is "" if the request was not
// sent, or if the method is read-only.
func (f *Future[Out]) ID() string {
	if id := f.id(); !id.IsZero() {
		return id.String()
	}
	return ""
}

// Wait waits for the result, and returns the same errors as [Call]. If ctx ends, only the wait ends: the call or run
// continues.
func (f *Future[Out]) Wait(ctx context.Context) (out Out, err error) {
	var o *engine.Outcome
	switch {
	case f.err != nil:
		err = f.err
	case f.read != nil:
		o, err = f.read.wait(ctx)
	case f.later != nil:
		o, err = f.later.wait(ctx)
	case f.p != nil:
		o, err = f.p.Outcome(ctx)
	default:
		err = misuse.New(ErrNotFound, errors.New("the future is a zero value"))
	}
	if runOf(ctx).LeaveIfResting(); err == nil {
		out, err = stepResultOf[Out](ctx, f.app, o)
	}
	if err != nil {
		err = withoutRunMethod(runOf(ctx), err)
	}
	return out, err
}

// TailCall ends the current method and calls m next, atomically: after a crash either the current method runs again or
// m does, and Pawl never returns from m to the current method. Use it to split work into steps that are saved one by
// one. Return its results unchanged:
//
//	return pawl.TailCall(ctx, to, (*Account).Deposit, Deposit{Amount: n})
//
// The writes and tells of the current method are recorded together with the call. The invocation keeps its id, and the
// original caller gets the result of the last method in the chain.
//
// If you ignore, wrap or join the error of TailCall, or make two tail calls, the invocation fails with [ErrTailMisuse],
// and nothing is recorded.
//
// A tail call to the same actor keeps the actor locked, unless you pass [ReleaseLock]. TailCall returns
// [ErrNotInMethod] in a client, and [ErrReadOnly] in a read-only method.
func TailCall[A, In, Out any](
	ctx context.Context, to Ref[A], m func(A, context.Context, In) (Out, error), in In, opts ...TailOption,
) (out Out, err error) {
	r, err := prepare(ctx, to, m)
	if err == nil {
		err = r.tail(ctx, in, opts)
	}
	return out, err
}

// TailSelf is [TailCall] to the current actor. In a [Workflow], it restarts the function with a new input and an empty
// list of steps (continue-as-new), which an endless loop needs:
//
//	return pawl.TailSelf(ctx, Trial.Run, next)
func TailSelf[A, In, Out any](
	ctx context.Context, m func(A, context.Context, In) (Out, error), in In, opts ...TailOption,
) (out Out, err error) {
	attempt := dispatch.From(ctx)
	if attempt == nil {
		return out, misuse.New(ErrNotInMethod, errors.New("a tail call is for methods and workflows: elsewhere, use Call"))
	}
	self := attempt.Self()
	r, err := prepare(ctx, Ref[A]{Type: self.Type, ID: self.ID}, m)
	if err == nil {
		err = r.tail(ctx, in, opts)
	}
	return out, err
}

// CallOption is an option of [Call], [Go] and [CallRaw].
type CallOption interface {
	callOption(dispatch.Call) dispatch.Call
}

// TellOption is an option of [Tell], [Publish], [Offer], [Delegate] and [Workflow.Start]. Each of them says which
// options it takes.
type TellOption interface {
	tellOption(dispatch.Call) dispatch.Call
}

// TailOption is an option of [TailCall] and [TailSelf].
type TailOption interface {
	tailOption(dispatch.Tail) dispatch.Tail
}

// SendOption is both a [CallOption] and a [TellOption].
type SendOption interface {
	CallOption
	TellOption
}

// Key gives a request an idempotency key of at most 1 KiB, so that you can safely repeat it after a timeout. Requests
// to one actor with the same key run once, and all get the same result, for 7 days after its end (the engine's parameter keys):
//
//	balance, err := pawl.Call(ctx, account, (*Account).Deposit, 500, pawl.Key(paymentID))
//
// If the method or the argument differs from the first request, the error is [ErrKeyReused]. Empty fields do not
// count as a difference. An empty key has no effect.
//
// Keys are per actor. So if the request creates an actor, derive the actor's id from the key, and do not pick a new id
// for each attempt.
func Key(k string) SendOption {
	return callFunc(func(c dispatch.Call) dispatch.Call { c.Key = k; return c })
}

// Once names a call that a method makes. A retry of the method then finds the call's record by that name, and not by
// its actor, method and argument:
//
//	left, err := pawl.Call(ctx, stock, (*Stock).Reserve, item, pawl.Once("reserve"))
//
// A named call is not made again even if it changed nothing that Pawl can see. A call that failed is made again if the method returns [Retry], or if an operator resumes it.
//
// The name has at most 1 KiB, and must be unique within the method's step. Workflows do not need Once. In a client the
// error is [ErrNotInMethod]; use [Key] there, and for a call with the context of [Detach].
func Once(name string) SendOption {
	return callFunc(func(c dispatch.Call) dispatch.Call { c.Once = name; return c })
}

// ReleaseLock makes a tail call to the same actor release the actor's lock, so that other
// requests may run before the next step. Tail calls to other actors always release it.
func ReleaseLock() TailOption {
	return tailFunc(func(t dispatch.Tail) dispatch.Tail { t.Release = true; return t })
}

// Delay is the time at which a request starts or a reminder fires. Create it with [After] or [At], and pass it as an
// option of a call or a tell, or to [Schedule] or [Timer]. A nested call, which a method or a workflow makes with
// its own context, cannot be delayed, even if you start it with [Go]. Use [Tell] there.
type Delay struct {
	after time.Duration
	at    time.Time // used if it is not zero
}

// After returns a [Delay] until d from now. A d of zero or less means now. If the wall clock is
// set back meanwhile, the request begins d after that at the latest.
func After(d time.Duration) Delay { return Delay{after: d} }

// At returns a [Delay] until t by the wall clock. A t in the past means now.
func At(t time.Time) Delay { return Delay{at: t} }

func (r *request) applyCall(ctx context.Context, opts []CallOption) (err error) {
	if len(opts) == 0 {
		return nil
	}
	for _, o := range opts {
		r.call = o.callOption(r.call)
		if u, ok := o.(*UndoOption); ok {
			if r.call.Undo, err = u.call(ctx); err != nil {
				return err
			}
		}
	}
	if r.attempt != nil && !r.call.Detached && !r.call.NotBefore.IsZero() {
		return r.about(misuse.New(ErrBadMethod, errors.New("a nested call cannot be delayed, because its caller waits for it. "+
			"Send a delayed one-way message with pawl.Tell, or give pawl.Go the context that pawl.Detach returns")))
	}
	return r.checkOptions()
}

func (r *request) applyTell(opts []TellOption) error {
	if len(opts) == 0 {
		return nil
	}
	for _, o := range opts {
		if own, ok := o.(offerOption); ok {
			return r.about(misuse.New(ErrBadMethod, errors.New(own.name+" is an option of Offer and Request only: remove it from this call")))
		}
		r.call = o.tellOption(r.call)
	}
	if r.call.Undo != nil {
		return r.about(misuse.New(ErrBadMethod, errors.New("a tell (one-way message) cannot have an undo, because Pawl does not wait for its result. "+
			"Remove the undo, or wait for the result: use pawl.Call, or pawl.Delegate in a workflow")))
	}
	return r.checkOptions()
}

func begin[Out any](ctx context.Context, r *request, err error) *Future[Out] {
	f := &Future[Out]{app: r.app, err: err}
	if err == nil {
		f.p, f.err = r.send(ctx)
	}
	return f
}

func (f *Future[Out]) id() engine.ID {
	switch {
	case f.p != nil:
		return f.p.ID()
	case f.later != nil:
		return f.later.id
	}
	return engine.ID{}
}

// callFunc implements SendOption.
type callFunc func(dispatch.Call) dispatch.Call

func (f callFunc) callOption(c dispatch.Call) dispatch.Call { return f(c) }
func (f callFunc) tellOption(c dispatch.Call) dispatch.Call { return f(c) }

type tailFunc func(dispatch.Tail) dispatch.Tail

func (f tailFunc) tailOption(t dispatch.Tail) dispatch.Tail { return f(t) }

func (d Delay) callOption(c dispatch.Call) dispatch.Call { return d.tellOption(c) }

func (d Delay) tellOption(c dispatch.Call) dispatch.Call {
	if d.at.IsZero() && d.after <= 0 {
		c.NotBefore = time.Time{}
		return c
	}
	c.NotBefore = d.moment()
	return c
}

func (d Delay) moment() time.Time {
	if d.at.IsZero() {
		return time.Now().Add(d.after)
	}
	return d.at
}
