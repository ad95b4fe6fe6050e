package kar

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// events has the notes of all components, and outlives them.
type events struct {
	mu    sync.Mutex
	lines []string
	after func(ctx context.Context, line string)
}

func (e *events) note(ctx context.Context, format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	e.mu.Lock()
	e.lines = append(e.lines, line)
	e.mu.Unlock()
	e.after(ctx, line)
}

func (e *events) all() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.lines)
}

// host starts a component with one actor type.
func (e *events) host(w *pawltest.World, register func(*pawl.App, Note)) *pawltest.Component {
	return w.Component(func(ctx context.Context, engine string) (*pawl.App, error) {
		return Open(ctx, engine, e.note, register)
	})
}

func TestEachSwapReturnsTheNumberBeforeIt(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		(&events{after: pawltest.MayFail}).host(w, RegisterLatch)
		for next := 1; next <= 3; next++ {
			if old, err := pawl.Call(w.Context(), pawl.Actor[*Latch]("x"), (*Latch).Swap, next); old != next-1 || err != nil {
				w.Errorf("Swap(%d) returned %d, %v", next, old, err)
			}
		}
	})
}

// The caller and the callee have their own components, so that each also fails alone.
func TestNoCallbackRunsBesideALaterAttempt(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		e := &events{after: pawltest.MayFail}
		e.host(w, RegisterCaller)
		e.host(w, RegisterCallee)
		result, err := pawl.Call(w.Context(), pawl.Actor[*Caller]("x"), (*Caller).Main, pawl.None{})
		w.Settle()
		current := ""
		for _, line := range e.all() {
			if attempt, ok := strings.CutPrefix(line, "Main begins attempt "); ok {
				current = attempt
			} else if !strings.HasSuffix(line, " for attempt "+current) {
				w.Errorf("%q follows the beginning of attempt %s: %q", line, current, e.all())
			}
		}
		if fmt.Sprint(result) != current || err != nil {
			w.Errorf("Main returned %d, %v; its last attempt is %s", result, err, current)
		}
	}, pawltest.Failures(1))
}

// Only the caller fails, while its call waits behind Busy.
func TestAWaitingCallOfAFailedCallerNeverRuns(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		reached, release := make(chan struct{}), make(chan struct{})
		e := &events{after: func(_ context.Context, line string) {
			if line == BusyNote {
				close(reached)
				<-release
			}
		}}
		caller := e.host(w, RegisterCaller)
		e.host(w, RegisterCallee)
		if err := pawl.Tell(w.Context(), pawl.Actor[*Callee]("x"), (*Callee).Busy, pawl.None{}); err != nil {
			w.Fatal(err)
		}
		<-reached
		main := pawl.Go(w.Context(), pawl.Actor[*Caller]("x"), (*Caller).Main, pawl.None{})
		w.Advance(time.Second) // of virtual time: Main has made its call
		caller.Kill()
		caller.Restart()
		w.Advance(time.Second)
		close(release)

		if attempt, err := main.Wait(w.Context()); attempt != 2 || err != nil {
			w.Errorf("Main returned %d, %v; want attempt 2", attempt, err)
		}
		w.Settle()
		want := []string{BusyNote, "Main begins attempt 1", "Main begins attempt 2", "Task runs for attempt 2", "Callback runs for attempt 2"}
		if lines := e.all(); !slices.Equal(lines, want) {
			w.Errorf("the methods have noted\n%q, want\n%q", lines, want)
		}
	})
}
