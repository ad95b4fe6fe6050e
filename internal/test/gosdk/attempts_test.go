package gosdk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const slowRefund pawl.UndoFunc[pawl.None, string] = "refund"

var errTokenExpired, errSlowDown = errors.New("token expired"), errors.New("status 429")

func init() { pawl.RegisterError("tries.token_expired", errTokenExpired) }

// sees notes a request, whatever its key.
func (o *outside) sees(what any) (count int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.done = append(o.done, fmt.Sprint(what))
	return len(o.done)
}

// slowly returns the code of an action whose request lands after a second, also if its client has gone.
func (o *outside) slowly(what string) func(context.Context) (string, error) {
	return func(ctx context.Context) (string, error) {
		landed := make(chan struct{})
		time.AfterFunc(time.Second, func() { o.sees(what); close(landed) })
		select {
		case <-landed:
			return "receipt", nil
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
}

// startAsTaught deploys a workflow with the tutorial's policy, and lets a run begin.
func startAsTaught(w *pawltest.World, o *outside, code flowCode, opts ...pawl.TypeOption) *pawl.Future[string] {
	deploy(w, "v1", func(app *pawl.App) {
		pawl.RegisterWorkflow(app, aFlow, code, opts...)
		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
		pawl.RegisterFunc(app, func(string) *herald { return &herald{o} })
		pawl.RegisterUndo(app, slowRefund, func(_ context.Context, _ pawl.None, _ string, receipt *string) error {
			o.sees(map[bool]string{true: "refund", false: "refund by key"}[receipt != nil])
			return nil
		})
	})
	defer w.Advance(time.Second / 2)
	return aFlow.Start(w.Context(), "a", 0)
}

func wantEnd(w *pawltest.World, run *pawl.Future[string], want pawl.Status) {
	w.Helper()
	w.Advance(time.Hour)
	if in, err := run.Status(w.Context()); err != nil || in.Status != want {
		w.Errorf("the run is %s: %q, %v; want %s", in.Status, in.Why, err, want)
	}
}

func TestAnUndoDoesNotOvertakeItsAction(t *testing.T) {
	for _, catches := range []bool{false, true} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outside{}
			run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
				receipt, err := pawl.Act(ctx, "charge", o.slowly("charge"), slowRefund.Undo())
				if catches && errors.Is(err, pawl.ErrCanceled) && !pawl.OutcomeUnknown(err) { // a replay has to get the cancel too
					return "", pawl.CleanUp(ctx, func(ctx context.Context) error { return pawl.Sleep(ctx, "nap", 20*time.Minute) })
				}
				return receipt, err
			})
			_, _ = aFlow.Cancel(w.Context(), "a", "withdrawn")
			wantEnd(w, run, map[bool]pawl.Status{true: pawl.StatusDone, false: pawl.StatusCanceled}[catches])
			o.want(w, "charge", "refund")
			wantReports(w)
		})
	}
}

func TestTheTimeoutOfAnAttemptWaitsForATry(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
			return pawl.Act(ctx, "charge", o.slowly("charge"), slowRefund.Undo())
		}, pawl.Backoff{Attempts: 1, Timeout: time.Second / 4})
		wantEnd(w, run, pawl.StatusFailed)
		o.want(w, "charge", "refund")
	})
}

func TestAfterACrashAnUndoWaitsOutTheAttempt(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
			return pawl.Act(ctx, "charge", o.slowly("charge"), slowRefund.Undo())
		})
		_, _ = aFlow.Cancel(w.Context(), "a", "withdrawn")
		w.Crash()
		wantEnd(w, run, pawl.StatusCanceled)
		o.want(w, "charge", "refund by key")
		wantReports(w, "an attempt of the action received no reply")
	})
}

func TestOnlyAnUndoAfterSilenceIsReported(t *testing.T) {
	for first, reports := range map[error][]string{errors.New("status 503"): nil, io.ErrUnexpectedEOF: {"no reply"}} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outside{}
			run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
				return pawl.Act(ctx, "charge", func(context.Context) (string, error) {
					return "", map[bool]error{true: first, false: errSlowDown}[o.sees("try") == 1]
				}, slowRefund.Undo())
			})
			w.Crash()
			_, _ = aFlow.Cancel(w.Context(), "a", "withdrawn")
			wantEnd(w, run, pawl.StatusCanceled)
			wantReports(w, reports...)
		})
	}
}

func TestALateValueCounts(t *testing.T) {
	for _, looks := range []bool{false, true} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outside{}
			run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
				return pawl.Act(ctx, "export", func(ctx context.Context) (string, error) {
					n := o.sees("send")
					if ctx.Err() == nil && n == 1 {
						<-time.After(11 * time.Second)
					}
					if looks && ctx.Err() != nil {
						return "half", nil //nolint:nilerr // the mistake under test
					}
					return fmt.Sprint("try ", n), nil
				})
			})
			wantResult(w, run, 1, map[bool]string{false: "try 1", true: "try 2"}[looks])
		})
	}
}

func TestEachAttemptHasItsOwnInput(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
			ctx, cancel := context.WithTimeout(ctx, time.Hour) // it keeps the run in memory
			defer cancel()
			return pawl.ActOn(ctx, "pay", func(_ context.Context, cents []int) (string, error) {
				if cents[0] -= 30; o.sees(cents[0]) < 3 {
					return "", errors.New("status 503")
				}
				return "", nil
			}, []int{1000})
		})
		wantResult(w, run, 1, "")
		o.want(w, "970", "970", "970")
	})
}

func TestNotDoneLeavesNoDoubtAndNoAge(t *testing.T) {
	for first, want := range map[error]pawl.Status{pawl.NotDone(errSlowDown): pawl.StatusDone, errSlowDown: pawl.StatusParked, errors.Join(pawl.NotDone(errSlowDown), io.EOF): pawl.StatusParked} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outside{}
			run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
				_, err := pawl.Act(ctx, "post", func(context.Context) (string, error) {
					return "", []error{first, pawl.NotDone(pawl.RetryAfter(errSlowDown, 3*day)), errTokenExpired}[o.sees("try")-1]
				})
				if errors.Is(err, errTokenExpired) {
					return "handled", nil
				}
				return "", err
			})
			w.Advance(day)
			w.Crash()
			w.Advance(3 * day)
			wantEnd(w, run, want)
		})
	}
}

func TestACrashInATryAfterNotDoneLeavesDoubt(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
			_, err := pawl.Act(ctx, "wire", func(ctx context.Context) (string, error) {
				switch o.sees("try") {
				case 1:
					return "", pawl.NotDone(errSlowDown)
				case 2:
					return o.slowly("wire")(ctx)
				}
				return "", errTokenExpired
			})
			return fmt.Sprint(pawl.OutcomeUnknown(err)), nil
		})
		w.Crash()
		wantResult(w, run, 1, "true")
	})
}
