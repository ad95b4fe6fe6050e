package pawl

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"log/slog"
	"runtime"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/recorded"
)

// Now replaces time.Now in a [Workflow] or a method, because it returns the same time in each replay and attempt. That
// is the time at which the run started or the request became due, or at which its last action, call or wait ended. It
// is in UTC, with whole milliseconds. In an action, a read-only method or a client, Now returns the current time.
func Now(ctx context.Context) time.Time {
	now := time.Now()
	if run := runOf(ctx); run != nil {
		now, _ = run.Now()
	} else if method := methodWithClock(ctx); method != nil {
		now = method.Now()
	}
	return now.UTC()
}

// Arrived returns the time at which the engine accepted the request that a method runs, by the engine's clock and in
// UTC. So an auction can count a bid that arrived in time, however long the bid then waited for its turn. In a
// [Workflow] it is the time of the start. Outside of both it is the zero time.
func Arrived(ctx context.Context) time.Time {
	if attempt := dispatch.From(ctx); attempt != nil {
		return time.UnixMilli(attempt.Request().Arrived().UnixMilli()).UTC()
	}
	return time.Time{}
}

// Random replaces math/rand in a [Workflow] or a method: it returns a number in [0, 1) that is the same in each replay and
// attempt. Each call
// returns a new number. The name says what the number is for, so that a release can add another use without changing
// these numbers. Do not use it for secrets; make those in an action.
func Random(ctx context.Context, name string) float64 {
	b := draw(ctx, name)
	return float64(binary.BigEndian.Uint64(b[:])>>11) / (1 << 53)
}

// UUID returns a version 4 UUID that is the same in each replay of a [Workflow] and each attempt of a method. The
// name is as for [Random].
func UUID(ctx context.Context, name string) string {
	b := draw(ctx, name)
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:16])
}

// Patched lets you change a [Workflow] while it has open runs. It returns false if the run already passed this point
// with the old code, and true otherwise. Each replay gets the same answer.
//
//	if pawl.Patched(ctx, "audit") {
//		_, err = pawl.ActOn(ctx, "audit", audit, invoice)
//	}
//
// Put every added or removed step under Patched, including sleeps and waits for events. Otherwise Pawl parks the runs
// that are already past that point, because the code does not match their recorded steps.
//
// If you use one name at several points in the code, only the point that asks first can change the answer, and the
// others repeat it. Points are told apart by their call stacks. So a patch can move a step across a wait, and a loop
// switches to the new code at its next iteration. Outside of workflows, Patched returns true.
func Patched(ctx context.Context, name string) bool {
	run := runOf(ctx)
	return run == nil || run.Patched(name, callStack())
}

// FormerStep declares that you renamed a step of a workflow. Without it, Pawl parks the open runs that recorded the
// step under its old name. With it, those runs keep the old name and the recorded result.
//
//	pawl.RegisterWorkflow(app, Order, order, pawl.FormerStep("charge", "collect"))
//
// It covers actions, sleeps, children and calls with [Once]. For a renamed method use [Formerly]. If the names contain
// ids, end both with *, as in FormerStep("charge/*", "collect/*").
func FormerStep(old, present string) TypeOption {
	return typeFunc(func(r *registration) {
		if !r.t.isWorkflow() || old == "" || present == "" {
			r.mistake("FormerStep(%q, %q): it is for workflows, and needs two names", old, present)
		}
		if r.t.rt.FormerSteps == nil {
			r.t.rt.FormerSteps = map[string]string{}
		}
		r.t.rt.FormerSteps[present] = old
	})
}

// Replaying reports whether the [Workflow] is replaying code that it has run before. Use it to avoid duplicate logs and
// metrics. Never use it to decide whether to take a step, because that makes the workflow nondeterministic.
func Replaying(ctx context.Context) (replaying bool) {
	if run := runOf(ctx); run != nil {
		_, replaying = run.Now()
	}
	return replaying
}

// SilentInReplay wraps a log handler so that a workflow does not log the same lines again in each replay. It works only
// with the log methods that take a context, such as [slog.Logger.InfoContext].
func SilentInReplay(h slog.Handler) slog.Handler { return silentInReplay{h} }

// runOf returns the run whose function has ctx. It is nil in an action, and outside of workflows.
func runOf(ctx context.Context) *dispatch.Run {
	if attempt := dispatch.From(ctx); attempt != nil && attempt.Run() != nil && actionOf(ctx) == nil {
		return attempt.Run()
	}
	return nil
}

func methodWithClock(ctx context.Context) *dispatch.Attempt {
	if attempt := dispatch.From(ctx); attempt != nil && attempt.HasClock() && actionOf(ctx) == nil {
		return attempt
	}
	return nil
}

func draw(ctx context.Context, name string) (b [32]byte) {
	if run := runOf(ctx); run != nil {
		return run.Draw(name)
	}
	if method := methodWithClock(ctx); method != nil {
		return method.Draw(name)
	}
	_, _ = rand.Read(b[:]) // it never fails
	return b
}

// callStack returns a text that is the same for all calls from one place in this process.
func callStack() string {
	var pcs [64]uintptr
	var text []byte
	for _, pc := range pcs[:runtime.Callers(2, pcs[:])] {
		text = binary.AppendUvarint(text, uint64(pc))
	}
	return string(text)
}

type silentInReplay struct{ slog.Handler }

func (h silentInReplay) Enabled(ctx context.Context, level slog.Level) bool {
	return h.Handler.Enabled(ctx, level) && !Replaying(ctx)
}

func (h silentInReplay) WithAttrs(attrs []slog.Attr) slog.Handler {
	return silentInReplay{h.Handler.WithAttrs(attrs)}
}

func (h silentInReplay) WithGroup(name string) slog.Handler {
	return silentInReplay{h.Handler.WithGroup(name)}
}

// stepResultOf is resultOf for a call or a child. Its type may be narrower than that of the callee, so only a
// renamed field counts as a loss.
func stepResultOf[T any](ctx context.Context, app *App, o *engine.Outcome) (out T, err error) {
	if out, is := recorded.PlaceholderFor[T](ctx, runOf(ctx), o); is {
		return out, nil
	}
	if run := runOf(ctx); run != nil && Replaying(ctx) {
		if err := recorded.ParkIfLossy[T](run, app.values, "a call or a child workflow", o.Value, true); err != nil {
			return out, err
		}
	}
	return resultOf[T](app, o)
}

// noteFormerEncoding lets a replay recognize the input or the subject of a step that was recorded with Go 1.26.
func noteFormerEncoding[T any](o *origin, value []byte, v T) {
	if run := o.run(); run != nil {
		if former := o.app.values.FormerEncoding(value, v); former != nil {
			run.NoteFormerEncoding(value, former)
		}
	}
}
