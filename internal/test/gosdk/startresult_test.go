package gosdk

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// starter starts a run, whose id is free two days after its end, and waits for the result after the number of days in its input.
func starter(attaches bool) func(*pawl.App) {
	return func(app *pawl.App) {
		pawl.RegisterWorkflow(app, aChild, func(_ context.Context, n int) (string, error) { return fmt.Sprint(n), nil }, pawl.Keep(2*day))
		pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, days int) (string, error) {
			started := aChild.Start(ctx, "c", 1)
			if err := pawl.Sleep(ctx, "before", time.Duration(days)*day); err != nil {
				return "", err
			}
			if attaches {
				started = aChild.Attach(ctx, "c")
			}
			result, err := started.Wait(ctx)
			if err != nil {
				return "", err
			}
			return result, pawl.Sleep(ctx, "after", 3*day)
		})
	}
}

func TestAWaitForAStartGetsTheResultOfNoOtherRun(t *testing.T) {
	t.Parallel()
	for _, cancels := range []bool{false, true} {
		pawltest.Run(t, func(w *pawltest.World) {
			v1 := deploy(w, "v1", starter(false))
			run := aFlow.Start(w.Context(), "a", 4)
			w.Advance(3 * day)
			wantResult(w, aChild.Start(w.Context(), "c", 2), 1, "2")
			wantParkedFor(w, run, "a later run has its id")
			if cancels {
				wantNoError(w, run.Cancel(w.Context(), "the result is gone"))
				w.Advance(time.Minute)
				if in, err := run.Status(w.Context()); err != nil || in.Status != pawl.StatusCanceled {
					w.Errorf("the canceled run is %s: %q, %v", in.Status, in.Why, err)
				}
				return
			}
			v1.Drain()
			deploy(w, "v2", starter(true))
			resumeRun(w, run)
			wantResult(w, run, 4, "2")
		})
	}
}

func TestAWaitForAStartKeepsTheResultOfItsRun(t *testing.T) {
	t.Parallel()
	for _, finds := range []bool{false, true} {
		pawltest.Run(t, func(w *pawltest.World) {
			deploy(w, "v1", starter(false))
			aChild.Start(w.Context(), "c", 0)
			if w.Advance(3 * day); finds {
				aChild.Start(w.Context(), "c", 1)
				w.Advance(time.Hour)
			}
			run := aFlow.Start(w.Context(), "a", 1)
			w.Advance(3 * day)
			aChild.Start(w.Context(), "c", 2)
			wantResult(w, run, 2, "1")
		})
	}
}

func TestAReplayKeepsWhatAWaitForAStartHasGot(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		deploy(w, "v1", func(app *pawl.App) {
			pawl.RegisterWorkflow(app, aChild, func(_ context.Context, n int) (string, error) { return fmt.Sprint(n), nil })
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, n int) (string, error) {
				result, err := aChild.Start(ctx, "c", n).Wait(ctx)
				return fmt.Sprint(result, errors.Is(err, pawl.ErrKeyReused)), pawl.Sleep(ctx, "after", 3*day)
			})
		})
		wantResult(w, aChild.Start(w.Context(), "c", 1), 1, "1")
		same, other := aFlow.Start(w.Context(), "same", 1), aFlow.Start(w.Context(), "other", 2)
		w.Advance(day)
		wantResult(w, aChild.Start(w.Context(), "c", 2, pawl.NewRun("again")), 1, "2")
		wantResult(w, same, 3, "1false")
		wantResult(w, other, 3, "true")
	})
}
