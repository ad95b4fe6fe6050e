package gosdk

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/pawltest"
)

// callBeforePark returns the option for a world that calls a function, once, between a worker's decision to park a run and the engine's record.
func callBeforePark(once *atomic.Pointer[func()]) pawltest.Option {
	return pawltest.Config(pawl.Config{Logger: slog.New(slog.NewTextHandler(lineFunc(func(line string) {
		if strings.Contains(line, "a run is parked") {
			if call := once.Swap(nil); call != nil {
				(*call)()
			}
		}
	}), nil))})
}

// The code has stopped before the cancel, so it has had no chance to clean up. The run must end as if the cancel had found it parked.
func TestACancelThatOvertakesAParkWakesTheRun(t *testing.T) {
	for _, by := range []string{"client", "operator"} {
		t.Run("by the "+by, func(t *testing.T) {
			var beforePark atomic.Pointer[func()]
			pawltest.Run(t, func(w *pawltest.World) {
				s := &site{}
				code := s.rentUntilCanceled(func(ctx context.Context) error {
					_, err := pawl.Act(ctx, "ship", func(context.Context) (string, error) { panic("a typo") })
					return err
				})
				w.Host(func(app *pawl.App) {
					pawl.RegisterUndo(app, takeBack, s.takeBack)
					pawl.RegisterWorkflow(app, aFlow, code)
				})
				run := aFlow.Start(w.Context(), "a", 0)
				beforePark.Store(new(func() {
					waysToCancel[by](w, run)
					time.Sleep(time.Second) //nolint:forbidigo // the clock of the test's world: the engine spreads the cancel meanwhile
				}))
				w.Advance(10 * day)
				wantCanceled(w, run, 1)
				s.want(w, "pay", "server", "delete", "-pay")
				wantReports(w, `the action "ship" may have taken effect`)
			}, callBeforePark(&beforePark))
		})
	}
}

// The engine refuses the park, and frees the actor. The check of the trace must know that the code has returned.
func TestAForcedCancelThatOvertakesAParkFreesTheActor(t *testing.T) {
	var beforePark atomic.Pointer[func()]
	pawltest.Run(t, func(w *pawltest.World) {
		host := w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, n int) (string, error) {
				if err := nap(ctx, 1); err == nil && n == 0 {
					return pawl.Act(ctx, "post", func(context.Context) (string, error) { return "", errBusy }, pawl.AtMostOnce, pawl.Backoff{Timeout: time.Minute})
				}
				return "done", nil
			})
		})
		run := aFlow.Start(w.Context(), "a", 0)
		beforePark.Store(new(func() {
			id, _ := engine.ParseID(run.ID())
			wantNoError(w, probe.Worker(host.App()).Session().Operator().Cancel(w.Context(), id, "enough", true))
		}))
		w.Advance(2 * day)
		wantResult(w, aFlow.Start(w.Context(), "a", 1, pawl.NewRun("second")), 2, "done")
	}, callBeforePark(&beforePark))
}
