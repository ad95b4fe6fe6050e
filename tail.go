package pawl

import (
	"context"
	"errors"
	"fmt"
	"runtime"

	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/instance"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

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
