package gosdk

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const (
	untimedOrder  pawl.Workflow[pawl.None, string] = "untimed"
	untimedRefund pawl.UndoFunc[pawl.None, string] = "untimed-refund"
)

// takeTime takes d, like a client that obeys its context.
func takeTime(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// hostUntimed hosts a workflow of one action, in a program without any policy.
func hostUntimed(w *pawltest.World, action func(context.Context) (string, error), undo func(context.Context) error, opts ...pawl.ActOption) *pawltest.Component {
	return w.Host(func(app *pawl.App) {
		pawl.RegisterUndo(app, untimedRefund, func(ctx context.Context, _ pawl.None, _ string, _ *string) error { return undo(ctx) })
		pawl.RegisterWorkflow(app, untimedOrder, func(ctx context.Context, _ pawl.None) (string, error) {
			return pawl.Act(ctx, "charge", action, opts...)
		})
	})
}

// stopwatch has the minutes for which each attempt has run.
type stopwatch []int

func (s *stopwatch) work(ctx context.Context, d time.Duration) error {
	began := pawl.Now(ctx)
	err := takeTime(ctx, d)
	*s = append(*s, int(pawl.Now(ctx).Sub(began)/time.Minute))
	return err
}

func (s *stopwatch) want(w *pawltest.World, minutes ...int) {
	w.Helper()
	if !slices.Equal(*s, minutes) {
		w.Errorf("the attempts took %v minutes, want %v", *s, minutes)
	}
}

func TestTheDefaultTimeoutDoublesAcrossRestarts(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		var took stopwatch
		hostUntimed(w, func(ctx context.Context) (string, error) {
			if len(took) == 0 {
				return "", took.work(ctx, 1000*time.Hour)
			}
			return "done", took.work(ctx, 30*time.Minute)
		}, nil)
		run := untimedOrder.Start(w.Context(), "a", pawl.None{})
		w.Advance(16 * time.Minute)
		w.Crash()
		w.Advance(2 * time.Hour)
		took.want(w, 5, 10, 0, 20, 30) // the crash has cut the third attempt off
		wantEnd(w, run, pawl.StatusDone)
	})
}

func TestExpiriesOfTheDefaultTimeoutUseNoAttempts(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		var took stopwatch
		hostUntimed(w, func(ctx context.Context) (string, error) {
			return "", errors.Join(took.work(ctx, 12*time.Minute), pawl.Retry(errors.New("busy")))
		}, nil, pawl.Backoff{Attempts: 2})
		run := untimedOrder.Start(w.Context(), "a", pawl.None{})
		w.Advance(2 * time.Hour)
		took.want(w, 5, 10, 12, 12)
		wantEnd(w, run, pawl.StatusParked) // its action is in doubt, and has no undo
	})
}

func TestAnUndoHasTheDefaultTimeout(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		var took stopwatch
		hostUntimed(w, func(context.Context) (string, error) { return "", pawl.Retry(errors.New("busy")) },
			func(ctx context.Context) error { return took.work(ctx, 7*time.Minute) }, untimedRefund.Undo(), pawl.Backoff{Attempts: 1})
		untimedOrder.Start(w.Context(), "a", pawl.None{})
		w.Advance(time.Hour)
		took.want(w, 5, 7)
	})
}

func TestSavedProgressRestartsTheDefaultTimeout(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		attempts := 0
		hostUntimed(w, func(ctx context.Context) (_ string, err error) {
			attempts++
			for page := 1; page <= 20 && err == nil; page++ {
				err = errors.Join(takeTime(ctx, 4*time.Minute), pawl.SaveProgress(ctx, page))
			}
			return "done", err
		}, nil)
		run := untimedOrder.Start(w.Context(), "a", pawl.None{})
		w.Advance(2 * time.Hour)
		if wantEnd(w, run, pawl.StatusDone); attempts != 1 {
			w.Errorf("the work took %d attempts", attempts)
		}
	})
}

func TestACanceledOrderWithoutAPolicyIsRefundedAfterItsCharge(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		isCharged := false
		hostUntimed(w, func(ctx context.Context) (string, error) {
			time.AfterFunc(2*time.Minute, func() { isCharged = true }) // the bank does not learn that its client has left
			return "receipt", takeTime(ctx, 2*time.Minute+time.Second)
		}, func(context.Context) error { isCharged = false; return nil }, untimedRefund.Undo())
		run := untimedOrder.Start(w.Context(), "a", pawl.None{})
		w.Advance(time.Second)
		wantNoError(w, w.Admin().Cancel(w.Context(), run.ID(), "not needed"))
		w.Advance(time.Hour)
		if wantEnd(w, run, pawl.StatusCanceled); isCharged {
			w.Error("the canceled order stays charged")
		}
	})
}

func TestACancelInterruptsWorkThatSavesProgress(t *testing.T) {
	for name, c := range map[string]struct {
		cancelAfter time.Duration
		want        int
	}{"before the first save": {time.Minute, 0}, "after it": {3 * time.Minute, 1}} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				var took stopwatch
				isUndone := false
				hostUntimed(w, func(ctx context.Context) (string, error) {
					_ = errors.Join(takeTime(ctx, 2*time.Minute), pawl.SaveProgress(ctx, "job"))
					return "", took.work(ctx, time.Hour)
				}, func(context.Context) error { isUndone = true; return nil }, untimedRefund.Undo())
				run := untimedOrder.Start(w.Context(), "a", pawl.None{})
				w.Advance(c.cancelAfter)
				wantNoError(w, w.Admin().Cancel(w.Context(), run.ID(), "not needed"))
				w.Advance(90 * time.Second)
				if took.want(w, c.want); !isUndone {
					w.Error("the job is not stopped yet")
				}
			})
		})
	}
}
