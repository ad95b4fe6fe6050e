package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"

	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/instance"
	"github.com/pawl-go/pawl/internal/worker/methods"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// request is a call that is about to be made.
type request struct {
	origin
	readOnly bool // whether the method is read-only
	call     dispatch.Call
	hooks    []Hook // that are still to run around it
}

// prepare returns the request for a method expression. The first call of a method also creates
// its typed thunk. Most of the work is in newRequest, to keep the generic part small.
func prepare[A, In, Out any](ctx context.Context, to Ref[A], m func(A, context.Context, In) (Out, error)) (request, error) {
	return prepareFor(ctx, originOf, to, m)
}

// originFunc is originOf, or originOfRead for a call.
type originFunc func(context.Context) (origin, error)

func prepareFor[A, In, Out any](ctx context.Context, from originFunc, to Ref[A], m func(A, context.Context, In) (Out, error)) (request, error) {
	ref := methodOf(m)
	r, h, err := newRequestFor(ctx, from, to.actor(), ref)
	if err == nil && h != nil {
		adopt(h, typedMethod[A, In, Out](m))
	}
	return r, err
}

func newRequest(ctx context.Context, to engine.Actor, ref *methods.Ref) (request, *methods.Callee, error) {
	return newRequestFor(ctx, originOf, to, ref)
}

func newRequestFor(ctx context.Context, from originFunc, to engine.Actor, ref *methods.Ref) (request, *methods.Callee, error) {
	if ref.Err != nil {
		return request{}, nil, ref.Err
	}
	o, err := from(ctx)
	if err != nil {
		return request{}, nil, err
	}
	r := request{origin: o, hooks: o.app.hooks, call: dispatch.Call{To: to, Method: ref.Name, Detached: o.detached}}
	if r.hooks != nil && Replaying(ctx) { // they have seen the request in an earlier attempt
		r.hooks = nil
	}
	if err := to.Check(); err != nil {
		if to.Type != "" && runOf(ctx) == nil { // a workflow may catch the bare error, and pass its text to a step
			err = fmt.Errorf("%w: the id that you passed is an empty string. Pass the id of the actor or the run that you mean", err)
		}
		return r, nil, misuse.New(ErrBadMethod, err)
	}
	if err := engine.CheckNames(to, ref.Name); err != nil {
		return r, nil, err
	}
	h := ref.Callee(to.Type, o.comp)
	if o.action != nil && h.Method != nil && !h.ReadOnly {
		return r, nil, o.action.refuseMethod(&r.call)
	}
	r.readOnly = h.ReadOnly || o.action != nil // for a method that is hosted elsewhere, the engine decides
	return r, h, nil
}

// encode sets the argument.
func (r *request) encode(in any) error {
	payload, err := valuecodec.Encode(r.app.cfg.Codec, in)
	if err != nil {
		return r.about(valuecodec.BadPayload("encode", "argument", in, err))
	}
	r.call.Payload = payload
	noteFormerEncoding(&r.origin, payload, in)
	return nil
}

// checkOptions returns an error for options that cannot be combined.
func (r *request) checkOptions() error {
	switch c := &r.call; {
	case c.NewRun && !c.Tracked:
		return r.about(misuse.New(ErrBadMethod, errors.New("NewRun is an option of Workflow.Start only: remove it from this call")))
	case c.Once != "" && r.attempt == nil:
		return r.about(misuse.New(ErrNotInMethod, errors.New("Once is only for calls that methods make. "+
			"Outside of a method, give the call an idempotency key with pawl.Key, so that a retry does not run it twice")))
	case c.Undo != nil && (r.attempt == nil || c.Detached || r.readOnly):
		return r.about(misuse.New(ErrBadMethod, errors.New("this call cannot have an Undo, because it is a client's, is detached, or goes to a read-only method. "+
			"Make the call in a workflow or a method, with its own context")))
	case c.Once != "" && c.Detached:
		return r.about(misuse.New(ErrBadMethod, errors.New("a detached call cannot have Once, because its method does not record it. "+
			`So that a retry does not repeat the call, write pawl.Key(pawl.StepID(ctx) + "/name")`)))
	case c.Within > 0 && r.readOnly:
		return r.about(misuse.New(ErrBadMethod, errors.New("a read-only method cannot have Within: give its context a deadline")))
	case c.Once != "" && c.Key != "":
		return r.about(misuse.New(ErrBadMethod, errors.New("a call cannot have both Key and Once: use Once inside a method, and Key elsewhere")))
	default:
		return r.about(cmp.Or(
			engine.CheckName("key", c.Key, engine.KeyLimit),
			engine.CheckName("name of a call made once", c.Once, engine.KeyLimit)))
	}
}

// wait makes the call and waits for its outcome.
func (r *request) wait(ctx context.Context) (*engine.Outcome, error) {
	if r.hooks != nil {
		return hooked(ctx, *r, OpCall, (*request).wait)
	}
	if r.readOnly {
		o, err := r.readNow(ctx)
		if !errors.Is(err, ErrNoMethod) {
			return o, r.about(err)
		} // the method is no longer read-only
	}
	o, err := r.caller().Call(ctx, r.call)
	return o, r.about(err)
}

// readNow calls the read-only method. A workflow's run records the result.
func (r *request) readNow(ctx context.Context) (*engine.Outcome, error) {
	if r.run() != nil {
		return r.read(ctx).wait(ctx)
	}
	return r.caller().Read(ctx, r.call)
}

// send makes the call without waiting for its outcome.
func (r *request) send(ctx context.Context) (*dispatch.Wait, error) {
	if r.hooks != nil {
		return hooked(ctx, *r, OpSend, (*request).send)
	}
	if err := r.inFlow(); err != nil {
		return nil, err
	}
	p, err := r.caller().Go(ctx, r.call)
	return p, r.about(err)
}

// tell sends the request as a tell.
func (r *request) tell(ctx context.Context) error {
	if r.hooks != nil {
		_, err := hooked(ctx, *r, OpSend, func(r *request, ctx context.Context) (None, error) { return None{}, r.tell(ctx) })
		return err
	}
	if err := r.inFlow(); err != nil {
		return err
	}
	_, err := r.caller().Tell(ctx, r.call)
	return r.about(err)
}

// inFlow returns an error for a read-only method, which cannot be used for tells, reminders and
// tail calls.
func (r *request) inFlow() error {
	if !r.readOnly {
		return nil
	}
	return r.about(misuse.New(ErrNoMethod, errors.New("the method is read-only, so it is only useful to a caller that gets its result: use pawl.Call or pawl.Go")))
}

// about adds the actor and the method of the request to an error, which may be nil. The code of a run that has left
// memory gets no error, but ends.
func (r *request) about(err error) error {
	if err == nil {
		return nil
	}
	r.run().LeaveIfResting()
	return r.describe(err)
}

// describe is about for a goroutine that must not end here.
func (r *request) describe(err error) error {
	e, ok := err.(*Error) //nolint:errorlint // only the outermost is ours to complete
	if !ok {
		e = &Error{Code: engine.CodeOf(err), Err: err}
		if e.Code == "" {
			return fmt.Errorf("call %s.%s: %w", r.call.To, r.call.Method, err)
		}
	}
	if e.Actor == "" {
		with := *e
		with.Actor, with.Method = r.call.To.String(), r.call.Method
		e = &with
	}
	return withoutRunMethod(r.run(), e)
}

// withoutRunMethod returns an error about a run without the reserved method in its text. The code of a workflow, whose run is
// not nil, gets the error unchanged: an open run may have recorded the text as the input of a step, which each replay compares.
func withoutRunMethod(run *dispatch.Run, err error) error {
	e, ok := err.(*Error) //nolint:errorlint // only the outermost is ours to change
	if !ok || run != nil || e.Method != engine.WorkflowMethod {
		return err
	}
	return e.WithoutMethod()
}

// resultOf decodes an outcome into the result or the error of a method.
func resultOf[Out any](app *App, o *engine.Outcome) (out Out, err error) {
	if o.Failure != nil {
		return out, errorOf(o.Failure)
	}
	if out, err = valuecodec.DecodeAs[Out](app.cfg.Codec, o.Value); err != nil {
		var none Out
		return none, valuecodec.BadPayload("decode", "result", out, err)
	}
	return out, nil
}

// reading is a call of a read-only method that runs beside its caller. Its goroutine ends with
// the context of the call at the latest.
type reading struct {
	of   request
	done chan struct{} // closed when the fields below are set
	o    *engine.Outcome
	err  error
	// called replaces o and err if the method turns out not to be read-only any more.
	called *dispatch.Wait
	step   *dispatch.Reading // nil outside of workflows
}

// read begins a reading. It copies r.
func (r request) read(ctx context.Context) *reading {
	g := &reading{of: r, done: make(chan struct{})}
	if run := r.run(); run != nil {
		step, err := run.Read(r.call)
		if g.err = r.about(err); err == nil {
			g.step = step
		}
		if err != nil || step.Recorded() {
			close(g.done)
			return g
		}
	}
	go func() {
		defer close(g.done)
		g.o, g.err = hooked(ctx, r, OpCall, func(_ *request, ctx context.Context) (*engine.Outcome, error) { return r.caller().Read(ctx, r.call) })
		if errors.Is(g.err, ErrNoMethod) && g.step == nil { // it is no longer read-only
			r.readOnly = false
			g.called, g.err = r.send(ctx)
		}
		g.err = r.about(g.err)
	}()
	return g
}

// wait returns the outcome. If ctx ends, only the wait ends.
func (g *reading) wait(ctx context.Context) (*engine.Outcome, error) {
	if g.step == nil {
		return g.result(ctx)
	}
	if g.called == nil {
		o, err := g.step.Await(g.result).Outcome(ctx)
		if !errors.Is(err, ErrNoMethod) {
			return o, err
		}
		g.of.readOnly = false
		if g.called, err = g.of.send(ctx); err != nil {
			return nil, err
		}
	}
	return g.called.Outcome(ctx)
}

func (g *reading) result(ctx context.Context) (*engine.Outcome, error) {
	select {
	case <-g.done:
	case <-ctx.Done():
		return nil, g.of.describe(context.Cause(ctx))
	}
	if g.called != nil {
		return g.called.Outcome(ctx)
	}
	return g.o, g.err
}

// tailCall is the error that TailCall returns. It is also stored with its attempt, to detect a
// method that does not return it.
type tailCall struct {
	attempt *dispatch.Attempt
	call    dispatch.Tail
	pc      uintptr   // program counter of the caller of TailCall
	also    *tailCall // an earlier tail call of the same attempt
}

// Error returns a message for code that examines the error instead of returning it.
func (t *tailCall) Error() string {
	return fmt.Sprintf("%v: to %s: return it as it is", ErrTailCall, wording.Call(t.call.To.Type, t.call.To.ID, t.call.Method))
}

// Is reports whether target is ErrTailCall.
func (t *tailCall) Is(target error) bool { return target == error(ErrTailCall) }

// tail makes the tail call and returns its error value.
func (r *request) tail(ctx context.Context, in any, opts []TailOption) error {
	if r.attempt == nil {
		return r.about(misuse.New(ErrNotInMethod, errors.New("a tail call is for methods and workflows: elsewhere, use Call")))
	}
	if err := r.attempt.Check(); err != nil {
		return err
	}
	if r.attempt.ReadOnly() {
		return r.about(misuse.New(ErrReadOnly, errors.New("a read-only method cannot make a tail call")))
	}
	if err := r.inFlow(); err != nil {
		return err
	}
	if err := r.encode(in); err != nil {
		return err
	}
	t := &tailCall{attempt: r.attempt, call: dispatch.Tail{To: r.call.To, Method: r.call.Method, Payload: r.call.Payload}}
	if ctx != context.Context(r.attempt) {
		t.call.Labels = new(dispatch.LabelsOf(ctx))
	}
	for _, o := range opts {
		t.call = o.tailOption(t.call)
	}
	var pcs [1]uintptr
	runtime.Callers(3, pcs[:]) // skips TailCall and this method
	t.pc = pcs[0]
	if _, ok := r.attempt.Instance().(*instance.Instance); ok {
		r.app.noteTail(t)
	}
	return t
}

// noteTail stores a tail call with its attempt.
func (a *App) noteTail(t *tailCall) {
	a.tails.Lock()
	defer a.tails.Unlock()
	t.also, _ = t.attempt.Local().(*tailCall)
	t.attempt.SetLocal(t)
}

// tailOf returns the last tail call of an attempt, or nil.
func (a *App) tailOf(attempt *dispatch.Attempt) *tailCall {
	if attempt.Local() == nil {
		return nil
	}
	a.tails.Lock()
	defer a.tails.Unlock()
	t, _ := attempt.Local().(*tailCall)
	return t
}

// end returns the result of the attempt that made the tail call and has returned err.
func (t *tailCall) end(err error) dispatch.Result {
	switch {
	case t.also != nil:
		return t.misused(fmt.Sprintf("made twice, first at %s", misuse.PCPlace(t.also.pc)))
	case err == error(t): //nolint:errorlint // exactly this value
		return dispatch.Result{Tail: &t.call}
	case err == nil:
		return t.misused("dropped: the method returned no error. Write: return pawl.TailCall(...)")
	case errors.Is(err, ErrTailCall):
		return t.misused("wrapped or joined: its error must be returned as it is. Write: return pawl.TailCall(...)")
	}
	return t.misused(fmt.Sprintf("dropped: the method returned the error %q", err))
}

func (t *tailCall) misused(how string) dispatch.Result {
	f := engine.Fail(ErrTailMisuse, fmt.Sprintf("%s: the tail call to %v.%s was %s",
		misuse.PCPlace(t.pc), t.call.To, t.call.Method, how))
	f.Invocation, f.Actor, f.Method = t.attempt.ID().String(), t.attempt.Self().String(), t.attempt.Method()
	return dispatch.Result{Failure: f}
}

// foreignTail returns a failure if err contains a tail call of another attempt, and nil
// otherwise.
func foreignTail(err error) *engine.Failure {
	t := findTail(err, errcodec.MaxCauses)
	if t == nil {
		return nil
	}
	return engine.Fail(ErrTailMisuse, fmt.Sprintf("%s: the tail call to %v.%s was made by another attempt or invocation (%v)",
		misuse.PCPlace(t.pc), t.call.To, t.call.Method, t.attempt.ID()))
}

// findTail returns the tail call in err or the errors that it wraps, or nil.
func findTail(err error, depth int) *tailCall {
	if t, ok := err.(*tailCall); ok || depth == 0 { //nolint:errorlint // one level at a time is the point
		return t
	}
	for _, below := range errcodec.Unwrap(err) {
		if t := findTail(below, depth-1); t != nil {
			return t
		}
	}
	return nil
}
