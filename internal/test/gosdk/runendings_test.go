package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/pawltest"
)

func TestARunEndsAlikeWithAndWithoutUndos(t *testing.T) {
	returning := func(err error) func(context.Context) error { return func(context.Context) error { return err } }
	for name, c := range map[string]struct {
		end  func(context.Context) error
		want pawl.Status
	}{
		"registered": {returning(errTokenExpired), pawl.StatusFailed},
		"final":      {returning(pawl.Final(errSlowDown)), pawl.StatusFailed},
		"plain":      {returning(errSlowDown), pawl.StatusParked},
		"expired": {func(ctx context.Context) error {
			_, err := pawl.Ask[bool](ctx, "approve", nil, pawl.Within(time.Minute)).Wait(ctx)
			return fmt.Errorf("approve: %w", err)
		}, pawl.StatusFailed},
		"a refusal": {func(ctx context.Context) error {
			_, err := pawl.Act(ctx, "ship", func(context.Context) (int, error) { return 0, pawl.Final(errSlowDown) })
			return fmt.Errorf("ship: %w", err)
		}, pawl.StatusFailed},
		"a callee's plain error": {func(ctx context.Context) error {
			_, err := pawl.Call(ctx, aTally, (*tally).Add, 13)
			return err
		}, pawl.StatusParked},
	} {
		for _, undo := range [][]pawl.ActOption{nil, {slowRefund.Undo()}} {
			t.Run(name, func(t *testing.T) {
				pawltest.Run(t, func(w *pawltest.World) {
					o := &outside{}
					deploy(w, "v1", func(app *pawl.App) { pawl.Register[tally](app) })
					run := startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
						_ = o.act(ctx, "charge", undo...)
						return "", c.end(ctx)
					})
					wantNoError(w, pawl.Tell(w.Context(), aFlow.Ref("told"), aFlow.Run, 0))
					wantEnd(w, run, c.want)
					wantEnd(w, aFlow.Attach(w.Context(), "told"), c.want)
				})
			})
		}
	}
}

func TestTheFailedFiringsOfAScheduleShareAReport(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		startAsTaught(w, o, func(context.Context, int) (string, error) { return "", errTokenExpired })
		wantNoError(w, pawl.Schedule(w.Context(), aFlow.Ref("sales"), "hourly", aFlow.Run, 0, pawl.Every(time.Hour)))
		for range 2 {
			w.Advance(3 * time.Hour)
			open := parkedNow(w)
			if len(open) != 1 || !strings.Contains(open[0].Why, "a scheduled run failed") {
				w.Fatalf("parked: %+v", open)
			}
			wantNoError(w, w.Admin().Skip(w.Context(), open[0].ID))
		}
		wantNoError(w, pawl.Unschedule(w.Context(), aFlow.Ref("sales"), "hourly"))
	})
}

// A transaction is rolled back until the migration has come.
func TestAnUndeclaredErrorIsNoAnswer(t *testing.T) {
	for _, c := range []struct{ mails, releases bool }{{}, {releases: true}, {mails: true}, {mails: true, releases: true}} {
		pawltest.Run(t, func(w *pawltest.World) {
			o, migrated := &outside{}, new(atomic.Bool)
			code := func(ctx context.Context, _ int) (_ string, err error) {
				_ = o.act(ctx, "charge", slowRefund.Undo())
				_, err = pawl.Act(ctx, "insert", func(context.Context) (int, error) {
					if !migrated.Load() {
						return 0, &dispatch.TransactionError{Err: errors.New("no partition"), RolledBack: true}
					}
					return 0, nil
				})
				if c.mails {
					_ = o.act(ctx, "mail", pawl.KeepStep)
				}
				return "done", err
			}
			run := startAsTaught(w, o, code)
			wantParked(w, run, "no partition")
			if migrated.Store(true); c.releases {
				deploy(w, "v2", withCode(code))
			}
			if c.mails { // the code has acted on the error
				wantParked(w, run, "no partition")
				plan, err := w.Admin().PlanRedo(w.Context(), run.ID(), "insert")
				wantNoError(w, errors.Join(err, w.Admin().Redo(w.Context(), run.ID(), "insert", plan)))
			} else if !c.releases {
				resumeRun(w, run)
			}
			wantResult(w, run, 1, "done")
			o.want(w, strings.Fields(map[bool]string{false: "charge", true: "charge mail"}[c.mails])...)
		})
	}
}

func TestAReleaseMendsAPlainError(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		run := startAsTaught(w, &outside{}, func(context.Context, int) (string, error) { return "", errors.New("no such country") })
		wantParked(w, run, "no such country")
		deploy(w, "v2", withCode(func(context.Context, int) (string, error) { return "done", nil }))
		wantResult(w, run, 1, "done")
	})
}

// The error that parks a run has canceled its other branches. They continue with the run.
func TestTheSiblingsOfAParkingErrorGoOn(t *testing.T) {
	for _, way := range []string{"plain release", "plain resume", "insert release", "insert resume", "post settle"} {
		t.Run(way, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				o, mended := &outside{}, new(atomic.Bool)
				cause, repair, _ := strings.Cut(way, " ")
				code := withSiblings(o, cause, mended)
				run := startAsTaught(w, o, code)
				wantEnd(w, run, pawl.StatusParked)
				switch mended.Store(true); repair {
				case "release":
					deploy(w, "v2", withCode(code))
				case "resume":
					resumeRun(w, run)
				default:
					settlePost(w, run, nil)
				}
				wantResult(w, run, 1, "done")
				o.want(w, "charge")
				wantReports(w)
			})
		})
	}
}

func withSiblings(o *outside, cause string, mended *atomic.Bool) flowCode {
	failing := func(err error) func(context.Context) (string, error) {
		return func(context.Context) (string, error) { return "", map[bool]error{false: err}[mended.Load()] }
	}
	return func(ctx context.Context, _ int) (string, error) {
		g := pawl.Branches[string](ctx, 0)
		act := func(name string, code func(context.Context) (string, error), opts ...pawl.ActOption) {
			g.Go(func(ctx context.Context) (string, error) { return pawl.Act(ctx, name, code, opts...) })
		}
		act("charge", o.slowly("charge"), slowRefund.Undo())
		act("ship", new(outside).slowly("ship"))
		act("mail", failing(pawl.NotDone(errSlowDown)))
		g.Go(func(ctx context.Context) (string, error) { return "", pawl.Sleep(ctx, "nap", time.Minute) })
		g.Go(func(ctx context.Context) (string, error) {
			switch _ = pawl.Sleep(ctx, "first", time.Second/2); cause {
			case "insert":
				return pawl.Act(ctx, cause, failing(&dispatch.TransactionError{Err: errors.New("no partition"), RolledBack: true}))
			case "post":
				return pawl.Act(ctx, cause, failing(errSlowDown), pawl.AtMostOnce, pawl.Backoff{Timeout: time.Minute})
			}
			return failing(errSlowDown)(ctx)
		})
		_, err := g.Wait()
		return "done", err
	}
}
