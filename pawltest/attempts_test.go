package pawltest_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const (
	oneAction pawl.Workflow[int, int]       = "job"
	takeBack  pawl.UndoFunc[pawl.None, int] = "take-back"
)

var tenSeconds = pawl.Backoff{Timeout: 10 * time.Second}

// hostAction hosts a workflow that returns the ending of its only action.
func hostAction(w *pawltest.World, code func(context.Context) (int, error), opts ...pawl.ActOption) {
	w.Host(func(app *pawl.App) {
		pawl.RegisterWorkflow(app, oneAction, func(ctx context.Context, _ int) (int, error) { return pawl.Act(ctx, "post", code, opts...) })
		pawl.RegisterUndo(app, takeBack, func(context.Context, pawl.None, string, *int) error { return nil })
	})
}

func TestADeathEndsTheContextOfAnAction(t *testing.T) {
	for _, opts := range [][]pawl.ActOption{nil, {takeBack.Undo(), tenSeconds}} {
		pawltest.Run(t, func(w *pawltest.World) {
			var posts atomic.Int32
			hostAction(w, func(ctx context.Context) (int, error) {
				select {
				case <-ctx.Done():
					return 0, ctx.Err()
				case <-time.After(2 * time.Second):
					return int(posts.Add(1)), nil
				}
			}, opts...)
			oneAction.Start(w.Context(), "ann", 0)
			w.Advance(time.Second)
			w.Crash()
			w.Advance(time.Minute)
			if n := posts.Load(); n != 1 {
				w.Errorf("%d posts, want 1", n)
			}
		})
	}
}

func TestHintForAnUnconfirmedAction(t *testing.T) {
	scenario := func(w *pawltest.World) {
		hostAction(w, func(context.Context) (int, error) { return 1, nil }, pawl.AtMostOnce, pawl.Backoff{Timeout: time.Minute})
		if _, err := oneAction.Start(w.Context(), "ann", 0).Wait(w.Context()); err != nil {
			w.Error(err)
		}
	}
	for _, opts := range [][]pawltest.Option{{pawltest.Failures(1)}, {pawltest.Failures(0), pawltest.LostAnswers(1)}} {
		text, _ := pawltest.Summary(t, scenario, opts...)
		if !strings.Contains(text, `learns that "post" is unconfirmed`) || !strings.Contains(text, "accept one effect or none") || strings.Contains(text, "StepID") {
			t.Error(text)
		}
	}
	if schedules := pawltest.SchedulesOf(t, "1", scenario, pawltest.Failures(0), pawltest.LostAnswers(1)); len(schedules) != 1 {
		t.Errorf("no try can be refused, and the schedules are %v", schedules)
	}
}

func TestAnExplorationOutlastsAttemptsThatAreNotDone(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		attempts := 0
		hostAction(w, func(context.Context) (int, error) {
			if attempts++; attempts <= 12 {
				return 0, pawl.NotDone(errors.New("429"))
			}
			return 1, nil
		}, pawl.AtMostOnce, pawl.Backoff{Timeout: time.Minute})
		oneAction.Start(w.Context(), "ann", 0)
		if w.Advance(time.Hour); attempts > 13 {
			w.Errorf("%d tries", attempts)
		}
	}, pawltest.Failures(1), pawltest.LostAnswers(1))
}

func TestAnUndoOvertakesOnlyLongWork(t *testing.T) {
	explore := func(opts ...pawl.ActOption) (string, bool) {
		return pawltest.Summary(t, func(w *pawltest.World) {
			hostAction(w, func(ctx context.Context) (int, error) {
				if pawltest.MayFail(ctx, "the request"); ctx.Err() != nil {
					w.Error("the client has left")
				}
				return 1, ctx.Err()
			}, opts...)
			oneAction.Start(w.Context(), "ann", 0)
			w.Advance(time.Hour)
		}, pawltest.Failures(0), pawltest.Cancels(1))
	}
	if text, _ := explore(takeBack.Undo(), pawl.Backoff{ProgressTimeout: time.Minute}); !strings.Contains(text, "hint: Pawl has left a report") {
		t.Error(text)
	}
	if text, failed := explore(takeBack.Undo()); failed {
		t.Error(text)
	}
}
