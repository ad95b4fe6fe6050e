package gosdk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func wantCanceled(w *pawltest.World, run *pawl.Future[string], days int) {
	w.Helper()
	w.Advance(time.Duration(days) * day)
	if _, err := run.Wait(w.Context()); !errors.Is(err, pawl.ErrCanceled) {
		w.Errorf("the run ends with %v, want a cancel", err)
	}
}

// rent sleeps for ten days, and then cleans up with a step of each kind.
func (f *family) rent(ctx context.Context, _ int) (_ string, err error) {
	defer func() {
		err = cmp.Or(pawl.CleanUp(ctx, func(ctx context.Context) error {
			drained := pawl.Ask[string](ctx, "drained", nil, pawl.Within(4*day))
			_, slept := napDays(ctx, 1)
			_, delegated := childRun(ctx, 1).Wait(ctx)
			_, called := pawl.Call(ctx, aDepot, (*depot).Do, "detach")
			if _, err := drained.Wait(ctx); !errors.Is(err, pawl.ErrExpired) {
				return fmt.Errorf("the question has not expired: %w", err)
			}
			if err := cmp.Or(slept, delegated, called); err != nil {
				return err
			}
			return f.act(ctx, "delete")
		}), err, f.act(ctx, "outside of the scope"))
	}()
	return napDays(ctx, 10)
}

func TestCleanUpActsAndWaitsAfterACancel(t *testing.T) {
	for name, after := range map[string]time.Duration{"before the scope": day, "in its sleep": 10*day + time.Hour, "in its delegate": 11*day + time.Hour} {
		for _, by := range []string{"client", "operator"} {
			t.Run(name+" by the "+by, func(t *testing.T) {
				exploreFamily(t, func(w *pawltest.World, f *family) {
					f.parent = f.rent
					run, _ := f.start(w)
					if w.Advance(after); by == "client" {
						wantNoError(w, run.Cancel(w.Context(), "enough"))
					} else {
						wantNoError(w, w.Admin().Cancel(w.Context(), run.ID(), "enough"))
					}
					wantCanceled(w, run, 5)
					f.want(w, "detach", "delete")
				})
			})
		}
	}
}

// billMonthly has an undo of each kind in each month, and makes a tail call after the first.
func (f *family) billMonthly(drops *bool) flowCode {
	return func(ctx context.Context, month int) (string, error) {
		for month++; ; month++ {
			_, called := pawl.Call(ctx, aTally, (*tally).Add, 1, pawl.Undo(aTally, (*tally).Add, -1))
			_, delegated := pawl.Delegate(ctx, "add", aTally, (*tally).Add, 100, pawl.Undo(aTally, (*tally).Add, -100)).Wait(ctx)
			err := cmp.Or(called, delegated, f.act(ctx, "charge", undoBy(fmt.Sprint("refund ", month))), pawl.Sleep(ctx, "month", 30*day))
			if err == nil && month == 1 {
				return pawl.TailSelf(ctx, aFlow.Run, month)
			}
			if err == nil && *drops {
				err = pawl.DropUndos(ctx)
			}
			if err != nil {
				return "", err
			}
		}
	}
}

func TestACancelTakesBackOnlyTheEffectsSinceDropUndos(t *testing.T) {
	exploreFamily(t, func(w *pawltest.World, f *family) {
		f.parent = f.billMonthly(new(true))
		run, _ := f.start(w)
		w.Advance(70 * day)
		wantNoError(w, run.Cancel(w.Context(), "enough"))
		wantCanceled(w, run, 1)
		f.want(w, "charge", "charge", "charge", "refund 3")
		wantSum(w, 202)
	})
}

func TestDropUndosThatAReleaseAddsSparesLaterSteps(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		f, drops := &family{}, false
		f.parent = f.billMonthly(&drops)
		run, _ := f.start(w)
		w.Advance(70 * day)
		drops = true
		wantNoError(w, run.Cancel(w.Context(), "enough"))
		wantCanceled(w, run, 1)
		f.want(w, "charge", "charge", "charge", "refund 3")
		wantSum(w, 202)
	})
}

// The second round works under the lock of the first, so the added DropUndos must not free that lock.
func TestDropUndosThatAReleaseAddsLeavesAFinallyToTheNext(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		drops := false
		s.slow = map[string]time.Duration{"lock": 20 * time.Second}
		s.parent = func(ctx context.Context, _ int) (string, error) {
			err := cmp.Or(s.do(ctx, "lock", takeBack.Finally()), s.do(ctx, "pay0", takeBack.Undo()))
			if drops {
				err = cmp.Or(err, pawl.DropUndos(ctx))
			}
			err = cmp.Or(err, s.do(ctx, "pay1", takeBack.Undo()), nap(ctx, 2), s.do(ctx, "work"), nap(ctx, 2), pawl.DropUndos(ctx), s.do(ctx, "pay2", takeBack.Undo()))
			return "", cmp.Or(err, errNoRoom)
		}
		run := s.start(w)
		w.Advance(day)
		drops = true
		w.Advance(day)
		acceptRelease(w, run)
		w.Advance(10 * day)
		s.want(w, "lock", "pay0", "pay1", "work", "-lock", "pay2", "-pay2")
	})
}

func TestDropUndosBehindAStepThatACancelPassesOverDropsNothing(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		ships := false
		s.parent = func(ctx context.Context, _ int) (string, error) {
			err := s.do(ctx, "pay", takeBack.Undo())
			if ships {
				err = cmp.Or(err, s.do(ctx, "ship"), pawl.DropUndos(ctx))
			}
			return "", cmp.Or(err, s.do(ctx, "mail"), nap(ctx, 2))
		}
		run := s.start(w)
		w.Advance(day)
		ships = true
		wantNoError(w, run.Cancel(w.Context(), "enough"))
		wantCanceled(w, run, 1)
		s.want(w, "pay", "mail", "-pay")
	})
}

func TestDropUndosSparesAChildWhoseResultIsNotTaken(t *testing.T) {
	exploreFamily(t, func(w *pawltest.World, f *family) {
		f.parent = func(ctx context.Context, _ int) (string, error) {
			childRun(ctx, 1, undoBy("release"))
			return "", cmp.Or(pawl.Sleep(ctx, "nap", 2*day), pawl.DropUndos(ctx), pawl.Final(errors.New("no")))
		}
		f.start(w)
		w.Advance(3 * day)
		f.want(w, "release")
	})
}

func TestAnActionThatACancelRefusesIsLogged(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	pawltest.Run(t, func(w *pawltest.World) {
		f := &family{}
		f.parent = func(ctx context.Context, _ int) (string, error) {
			_, err := napDays(ctx, 2)
			_, _ = pawl.Call(ctx, aDepot, (*depot).Do, "detach")
			return "", cmp.Or(err, f.act(ctx, "delete"))
		}
		run, _ := f.start(w)
		w.Advance(day)
		wantNoError(w, run.Cancel(w.Context(), "enough"))
		wantCanceled(w, run, 1)
		f.want(w)
	}, pawltest.Config(pawl.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))}))
	for _, want := range []string{"into pawl.CleanUp", "action=detach", "action=delete"} {
		if !strings.Contains(log.String(), want) {
			t.Errorf("the log lacks %q:\n%s", want, &log)
		}
	}
}
