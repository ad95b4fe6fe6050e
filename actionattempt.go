package pawl

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/codec/structcopy"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/sys/mutant"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/instance"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

// attemptContext is the context of one attempt of an action. Code that outlives its attempt still finds that attempt here, and not the present one.
type attemptContext struct {
	context.Context
	action *action
	turn   int // see dispatch.Action.Turn
	token  dispatch.AttemptToken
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
	if a.noticed.Store(false); a.backoff.Timeout+a.backoff.ProgressTimeout > 0 {
		f = a.watched(f)
	}
	f = a.withoutPanics(f)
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
	if a.backoff.ProgressTimeout > 0 {
		f = a.watchProgress(f)
	}
	var op Op
	if len(a.app.hooks) > 0 {
		op = opOf(OpAction, a.attempt)
		op.Name, op.Attempt = a.Name(), a.Try()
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

// watchedContext notes whether the code of an attempt may know of its time-out.
type watchedContext struct {
	context.Context
	noticed *atomic.Bool
}

func (c watchedContext) Done() <-chan struct{} {
	c.noticed.Store(true)
	return c.Context.Done()
}

func (c watchedContext) Deadline() (time.Time, bool) {
	c.noticed.Store(true)
	return c.Context.Deadline()
}

func (c watchedContext) Err() error {
	err := c.Context.Err()
	if err != nil {
		c.noticed.Store(true)
	}
	return err
}

func (a *action) watched(f func(context.Context) (any, error)) func(context.Context) (any, error) {
	return func(ctx context.Context) (any, error) { return f(watchedContext{ctx, &a.noticed}) }
}

// withOwnInput returns the code of an action whose attempts each get a copy of the input. The copies share unexported
// fields, so a later attempt warns if the input differs from its first encoding, which may be nil.
func withOwnInput[In, T any](f func(context.Context, In) (T, error), in In, encoded []byte) func(context.Context) (T, error) {
	return func(ctx context.Context) (T, error) {
		a := actionOf(ctx)
		if a == nil { // a hook has replaced the context
			return f(ctx, in)
		}
		if a.Try() > 1 && encoded != nil {
			if now, err := valuecodec.Encode(a.app.cfg.Codec, in); err == nil && !a.app.values.SameValue(now, encoded) {
				encoded = nil
				a.app.cfg.Logger.Warn("an action has changed its input, so its next attempt sends different data with the same idempotency key. Change only a copy of the input",
					"action", a.Name(), "invocation", a.attempt.ID())
			}
		}
		return f(ctx, structcopy.Of(in))
	}
}
