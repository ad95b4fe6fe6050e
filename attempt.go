package pawl

import (
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"reflect"
	"runtime/debug"
	"slices"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/codec/structcopy"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/rules/sqlstate"
	"github.com/pawl-go/pawl/internal/sys/mutant"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/instance"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

// InvocationID returns the id of the current invocation: the run of a workflow, or the request to an actor. The id is
// the same for all steps and attempts, and unique across applications. Outside of workflows and methods it is "".
func InvocationID(ctx context.Context) string {
	if attempt := dispatch.From(ctx); attempt != nil {
		return attempt.ID().String()
	}
	return ""
}

// StepID returns the idempotency key of the current action. Send it to the outside service, so that the service
// recognizes a retry and does not charge twice:
//
//	req.Header.Set("Idempotency-Key", pawl.StepID(ctx))
//
// The key has 26 letters and digits. It is the same for all attempts of the action, and unique across applications. It
// also stays the same if a restored backup runs the step again, or if a client repeats a request with its [Key]. If a
// client reuses a [Key] after Pawl has forgotten it, the new run's actions get new keys.
//
// Outside of an action, StepID returns the id of the current step, in the form "<invocation>/<step>". It panics outside
// of workflows and methods.
func StepID(ctx context.Context) string {
	if c := attemptOf(ctx); c != nil {
		c.isKeyRead.Store(true)
		return c.action.Key()
	}
	attempt := misuse.InMethod(ctx, "StepID")
	return attempt.ID().String() + "/" + strconv.FormatUint(uint64(attempt.Step()), 10)
}

// Attempt returns the number of the current attempt of the method or workflow, starting at 1. It does not count the
// attempts of an action. Outside of workflows and methods it returns 0.
func Attempt(ctx context.Context) int {
	if attempt := dispatch.From(ctx); attempt != nil {
		return attempt.Number()
	}
	return 0
}

// FenceToken returns a number that grows whenever the actor is placed on a worker, also across restarts, hosts and
// restored backups. Send it with your writes to an outside store, so that the store can reject a write from a worker
// that has lost the actor.
//
// All writes of one placement have the same number, so it does not stop a write that lands after its timeout. Use
// [TryToken] for that. FenceToken panics outside of methods.
//
// Tokens contain the wall-clock time. If you open a restored backup while the clock is set back, its tokens may be
// lower than those issued since the backup, until you restart the application after that time.
func FenceToken(ctx context.Context) uint64 { return misuse.InMethod(ctx, "FenceToken").Token() }

// TryToken returns a fencing token for the current attempt of an action ([Act]). Suppose a write times out, the retry
// succeeds, and the first write lands later and overwrites newer data. To prevent that, let the store reject a token
// that is less than that of its last write:
//
//	UPDATE counters SET value = $2, token = $3 WHERE id = $1 AND token <= $3
//
// The token is greater than that of every attempt that started earlier on the same actor or run, in any action, method
// or process. That also orders actions that run in parallel. Tokens of different actors have no useful order.
//
// A token has 36 characters. Store and compare it as a string. [FenceToken] describes the effect of a clock that is set
// back. TryToken panics outside of actions.
func TryToken(ctx context.Context) string {
	if _, err := runningAction(ctx, "TryToken"); err != nil {
		panic(err)
	}
	return attemptOf(ctx).token.String()
}

// CallerGone returns a channel that is closed when the caller of the current method has failed. A long method can then
// stop early, because only a retry of the caller could use its result. Outside of methods it returns nil.
func CallerGone(ctx context.Context) <-chan struct{} {
	if attempt := dispatch.From(ctx); attempt != nil {
		return attempt.CallerGone()
	}
	return nil
}

// SaveProgress records a checkpoint of a long action. If the action is retried, [SavedProgress] returns the last
// checkpoint, so that the retry need not start over:
//
//	next, err := pawl.SavedProgress[int](ctx)
//	for ; err == nil && next < pages; next++ {
//		if err = importPage(ctx, next); err == nil {
//			err = pawl.SaveProgress(ctx, next+1)
//		}
//	}
//
// Call it inside the action, with the action's context. It does not wait for a commit, so a crash can lose the newest
// values; [CommitProgress] does wait. Each call writes one record of at most 64 KiB. The timeline of a run shows the
// newest value.
//
// An action that has saved progress has had an effect. So even a declared error leaves it in doubt, and it keeps its
// undo, its key and its progress.
//
// If the attempt was canceled or has timed out, SaveProgress records the value and returns an error, so that your loop
// ends.
func SaveProgress(ctx context.Context, progress any) error {
	return saveProgress(ctx, "SaveProgress", progress, false)
}

// CommitProgress is like [SaveProgress], but waits until the value is committed, so that no crash can lose it.
func CommitProgress(ctx context.Context, progress any) error {
	return saveProgress(ctx, "CommitProgress", progress, true)
}

// SavedProgress returns the last value that an earlier attempt of this action saved with [SaveProgress], or the zero
// value. If the value does not decode as T, or would lose a field, Pawl parks the invocation.
func SavedProgress[T any](ctx context.Context) (progress T, _ error) {
	a, err := runningAction(ctx, "SavedProgress")
	if err != nil {
		return progress, err
	}
	return decodeProgress[T](a, "its saved progress", a.Saved())
}

// UndoneProgress lets an undo read the last value that the undone action saved with [SaveProgress], such as the id of a
// job to stop. It returns the zero value if that action saved nothing, or returned a result.
//
// Call it in an undo function, or in an action of the method that an [Undo] names. [SavedProgress] there returns the
// undo's own progress. If the value does not decode as T, or would lose a field, Pawl parks the undo.
func UndoneProgress[T any](ctx context.Context) (progress T, _ error) {
	a, err := runningAction(ctx, "UndoneProgress")
	if err != nil || a.attempt.Request().Undo == nil {
		return progress, err
	}
	return decodeProgress[T](a, "the progress of the undone action", a.attempt.Request().Undo.Progress)
}

func decodeProgress[T any](a *action, what string, saved []byte) (progress T, err error) {
	if saved == nil {
		return progress, nil
	}
	if progress, err = resultOf[T](a.app, &engine.Outcome{Value: saved}); err == nil {
		err = a.app.values.LosesField(saved, reflect.TypeFor[T]())
	}
	if err != nil {
		misfit := misuse.New(ErrBadMethod, fmt.Errorf("%s does not decode as the type that the code expects: %w", what, faultOfDecoding(err)))
		return progress, &dispatch.ActionFault{Err: a.attempt.Fault(a.Name(), misfit)}
	}
	return progress, nil
}

func saveProgress(ctx context.Context, what string, progress any, commit bool) error {
	a, err := runningAction(ctx, what)
	if err != nil {
		return err
	}
	value, err := valuecodec.Encode(a.app.cfg.Codec, progress)
	if err != nil {
		return valuecodec.BadPayload("encode", "progress", progress, err)
	}
	turn := attemptOf(ctx).turn
	if watched := a.watched.Load(); watched != nil && turn == a.Turn() {
		watched.progressed()
	}
	return cmp.Or(a.Save(context.WithoutCancel(ctx), turn, value, commit), context.Cause(ctx))
}

// runningAction is actionOf for a function that only the code of an action may call.
func runningAction(ctx context.Context, what string) (*action, error) {
	if a := actionOf(ctx); a != nil {
		return a, nil
	}
	return nil, misuse.New(ErrNotInMethod, fmt.Errorf("%s needs the context of an action: call it inside Act", what))
}

// attemptContext is the context of one attempt of an action. Code that outlives its attempt still finds that attempt here, and not the present one.
type attemptContext struct {
	context.Context
	action *action
	turn   int // see dispatch.Action.Turn
	token  dispatch.AttemptToken

	isKeyRead atomic.Bool // the code has called StepID
}

func (c *attemptContext) Value(key any) any {
	if key == (instance.ActionKey{}) {
		return c
	}
	return c.Context.Value(key)
}

// Instance implements instance.Action.
func (c *attemptContext) Instance() dispatch.Instance { return c.action.attempt.Instance() }

// Preview implements instance.Action.
func (c *attemptContext) Preview(log, text string) { c.action.Preview(c.turn, log, text) }

// RefuseChange implements instance.Action.
func (c *attemptContext) RefuseChange(state fmt.Stringer) error {
	return c.action.refuse("tried to change "+state.String(), "An action cannot change durable fields. Return the value, and move the write")
}

// attemptOf returns the attempt to which ctx belongs, or nil outside of actions.
func attemptOf(ctx context.Context) *attemptContext {
	c, _ := ctx.Value(instance.ActionKey{}).(*attemptContext)
	return c
}

// actionOf returns the action to which ctx belongs, or nil.
func actionOf(ctx context.Context) *action {
	if c := attemptOf(ctx); c != nil {
		return c.action
	}
	return nil
}

// once makes one attempt.
func (a *action) once(ctx context.Context, f func(context.Context) (any, error)) (any, error) {
	a.noticed.Store(false)
	f = a.guarded(f)
	if a.ClosesKey() {
		ctx = dispatch.WithClosing(ctx, isDeclared)
	}
	if mortal, ok := a.app.probe.(probe.Mortal); ok {
		var release context.CancelFunc
		ctx, release = mortal.UntilDeath(ctx, a.attempt)
		defer release()
	}
	if a.app.probe != nil {
		f = a.probed(f)
	}
	var op Op
	if len(a.app.hooks) > 0 {
		op = opOf(OpAction, a.attempt)
		op.Name, op.Attempt = a.Name(), a.AttemptNumber()
	}
	if a.backoff.Timeout <= 0 {
		return around(ctx, a.app.hooks, op, f)
	}
	late := fmt.Errorf("the attempt timed out after %v: %w", a.backoff.Timeout, context.DeadlineExceeded)
	ctx, cancel := context.WithTimeoutCause(ctx, a.backoff.Timeout, late)
	defer cancel()
	v, err := around(ctx, a.app.hooks, op, f)
	if errors.Is(context.Cause(ctx), late) && (a.noticed.Load() || mutant.Is(mutant.LateValueDropped)) {
		return nil, late
	}
	return v, err
}

// withOwnInput returns the code of an action whose attempts each get a copy of the input. The copies share unexported
// fields, so a later attempt parks the invocation if the input differs from its first encoding, which may be nil.
func withOwnInput[In, T any](f func(context.Context, In) (T, error), in In, encoded []byte) func(context.Context) (T, error) {
	return func(ctx context.Context) (T, error) {
		a := actionOf(ctx)
		if a == nil { // a hook has replaced the context
			return f(ctx, in)
		}
		if a.AttemptNumber() > 1 && encoded != nil {
			if now, err := valuecodec.Encode(a.app.cfg.Codec, in); err == nil && !a.app.values.SameValue(now, encoded) {
				var none T
				return none, &dispatch.ActionFault{Err: &Error{Code: ErrBadMethod, Err: errors.New(
					"its input has changed since its first attempt, so a retry would send different data with the same idempotency key. Change only a copy of the input")}}
			}
		}
		return f(ctx, structcopy.Of(in))
	}
}

// describe returns the ending of an attempt whose code has failed, and the error of that code. Package fate decides what follows.
func (a *action) describe(err error) (e fate.Ending, _ error) {
	if t, ok := errors.AsType[*dispatch.TransactionError](err); ok {
		if e = (fate.Ending{Place: fate.Transaction, RolledBack: t.RolledBack, ForKey: t.ForKey, KeyClosed: t.KeyClosed}); err == error(t) { //nolint:errorlint // a hook's wrapper stays
			err = t.Err
		}
	}
	e.Expired, e.Bug = errors.As(err, new(stallError)), errors.As(err, new(panicError))
	v, after := judge(err, errcodec.MaxCauses)
	if e.Selected = v == undecided && selects(&a.Backoff, err); v == undecided || e.Place == fate.Transaction {
		e.SQLState = sqlstate.Of(err)
	}
	switch metParked := a.MetParkedRun(); {
	case v == asked && isNotDone(err):
		e.Kind, e.RetryAfter = fate.NotDone, &after
	case v == again || v == asked:
		if e.Kind, e.TimedOut = fate.Retry, isOfNetwork(err); after >= 0 {
			e.Wait = &after
		}
	case isFinal(err):
		e.Kind, e.ForKey = fate.Refusal, e.ForKey || e.Place == "" && holdsForKey(err)
	case metParked && errors.Is(err, ErrParked):
		e.Kind = fate.Retry
	case v == undecided && isOfNetwork(err):
		e.Kind = fate.Network
	case isRegistered(err):
		e.Kind = fate.Refusal
	default:
		e.Kind = fate.Unknown
	}
	return e, err
}

func isFinal(err error) bool { return errors.As(err, new(*finalError)) }

func holdsForKey(err error) bool {
	final, ok := errors.AsType[*finalError](err)
	return ok && (final.forKey || holdsForKey(final.err))
}

func isDeclared(err error) bool { return isFinal(err) || isRegistered(err) }

// panicError has the value of a panic.
type panicError string

func (e panicError) Error() string { return "panic: " + string(e) }

// guarded wraps f so that it gets a watchedContext, and a panic becomes an undeclared error, like an exception in the other languages.
func (a *action) guarded(f func(context.Context) (any, error)) func(context.Context) (any, error) {
	return func(ctx context.Context) (v any, err error) {
		watched := &watchedContext{Context: ctx, noticed: &a.noticed, limit: max(a.backoff.ProgressTimeout, a.DefaultTimeout()), began: time.Now()}
		a.watched.Store(watched)
		defer func() {
			if stalled := watched.close(); stalled != nil {
				v, err = nil, stalled
			}
		}()
		defer func() {
			switch cause := recover().(type) {
			case nil:
			case *Error:
				err = cause
			default:
				if err = panicError(fmt.Sprint(cause)); a.AttemptNumber()&(a.AttemptNumber()-1) == 0 { // attempts 1, 2, 4, 8 and so on are enough in a log
					a.app.cfg.Logger.Error("an action has panicked", "actor", a.attempt.Request().Actor.String(), "action", a.Name(),
						"invocation", a.attempt.ID(), "panic", cause, "stack", string(debug.Stack()))
				}
			}
		}()
		return f(watched)
	}
}

func isRegistered(err error) bool {
	f := failureOf(err)
	return f.Kind == engine.FailureApp && f.Code != ""
}

// interruptions are errors of a connection that has ended before the answer.
var interruptions = []error{io.EOF, io.ErrUnexpectedEOF, context.Canceled, driver.ErrBadConn, syscall.ECONNRESET, syscall.ECONNREFUSED, syscall.EPIPE}

func isOfNetwork(err error) bool {
	if e, ok := errors.AsType[net.Error](err); ok {
		if _, bare := e.(syscall.Errno); !bare { // the error of any file is a net.Error by this cause
			return true
		}
	}
	return slices.ContainsFunc(interruptions, func(target error) bool { return errors.Is(err, target) })
}

// failureOf encodes the error of the action's code.
func (a *action) failureOf(err error) *engine.Failure {
	f := failureOf(err)
	if a.run() == nil || f.Kind != engine.FailureApp {
		return f
	}
	f.Causes = append(f.Causes, errcodec.ListReturned(err))
	return f
}
