package pawl

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"log/slog"
	"runtime"
	"time"

	"github.com/pawl-go/pawl/internal/dispatch"
)

// runOf returns the run whose function has ctx. It is nil in an action, and outside of workflows.
func runOf(ctx context.Context) *dispatch.Run {
	if try := dispatch.From(ctx); try != nil && try.Run() != nil && actionOf(ctx) == nil {
		return try.Run()
	}
	return nil
}

// Now returns the time for the code of a [Workflow], which is the same in each replay: the time at which the run was started, or at
// which its last action, call or wait has ended. It has whole milliseconds, and is in UTC. In an action and outside of workflows
// it is the present time.
func Now(ctx context.Context) time.Time {
	now := time.Now()
	if run := runOf(ctx); run != nil {
		now, _ = run.Now()
	}
	return now.UTC()
}

// Random returns a number in [0, 1) that is the same in each replay of a [Workflow]. Each call returns another number. The
// name says what the number is for, so that a release can add a use without changing the others. Make secrets in an action instead.
func Random(ctx context.Context, name string) float64 {
	b := draw(ctx, name)
	return float64(binary.BigEndian.Uint64(b[:])>>11) / (1 << 53)
}

// UUID is [Random] for a UUID of version 4.
func UUID(ctx context.Context, name string) string {
	b := draw(ctx, name)
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:16])
}

func draw(ctx context.Context, name string) (b [32]byte) {
	if run := runOf(ctx); run != nil {
		return run.Draw(name)
	}
	_, _ = rand.Read(b[:]) // it never fails
	return b
}

// Patched lets a release change a [Workflow] only for the future of its open runs. It is false where the run has already
// passed without the change, and true from the run's present place on. Each replay gets the same answers.
//
//	if pawl.Patched(ctx, "audit") {
//		_, err = pawl.ActOn(ctx, "audit", audit, invoice)
//	}
//
// Each added or removed step has to be under Patched, also a sleep or a question. Otherwise the runs that have passed its place are parked.
//
// If the code asks for one name at several places, only the place that asks first can change the answer, and the others repeat it. A
// place is a call stack. So a patch can move a step across a wait, and a loop changes at its next round. Outside of workflows it is true.
func Patched(ctx context.Context, name string) bool {
	run := runOf(ctx)
	return run == nil || run.Patched(name, callStack())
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

// FormerStep declares that a step of a workflow had another name. A run that has recorded the step under the old name keeps that name, and
// its result. It is for actions, sleeps, delegates and calls with [Once]; a renamed method has [Formerly]. If the names of steps have ids,
// end both names with *, as in FormerStep("charge/*", "collect/*").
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

// Replaying reports whether an earlier attempt of a [Workflow]'s run has already run this code. It is for logs and metrics,
// and must not decide on a step.
func Replaying(ctx context.Context) (replaying bool) {
	if run := runOf(ctx); run != nil {
		_, replaying = run.Now()
	}
	return replaying
}

// SilentInReplay returns a handler that drops a record if [Replaying] is true for its context. Log with the methods that take
// a context, such as [slog.Logger.InfoContext].
func SilentInReplay(h slog.Handler) slog.Handler { return silentInReplay{h} }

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
