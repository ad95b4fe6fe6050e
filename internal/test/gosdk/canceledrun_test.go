package gosdk

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// wantReports checks that the parked invocations are reports of clean-ups with some texts, in any order.
func wantReports(w *pawltest.World, texts ...string) {
	w.Helper()
	var all []string
	for _, in := range parkedNow(w) {
		all = append(all, in.Why)
	}
	joined := strings.Join(all, "\n")
	for _, text := range texts {
		if !strings.Contains(joined, text) {
			w.Errorf("no report says %q", text)
		}
	}
	if len(all) != len(texts) || strings.Count(joined, "not_cleaned_up") != len(texts) {
		w.Errorf("want %d reports, and these are parked:\n%s", len(texts), joined)
	}
}

// rentUntilCanceled makes a server, which only a cancel deletes, and then runs work.
func (s *site) rentUntilCanceled(work func(context.Context) error) flowCode {
	return func(ctx context.Context, _ int) (string, error) {
		err := cmp.Or(s.do(ctx, "pay", takeBack.Undo()), s.do(ctx, "server"), nap(ctx, 1))
		if err == nil {
			err = work(ctx)
		}
		if errors.Is(err, pawl.ErrCanceled) {
			_ = pawl.CleanUp(ctx, func(ctx context.Context) error { return s.do(ctx, "delete") })
		}
		return "", err
	}
}

// waysToCancel has the ways to cancel the run "a", which has a deadline after three days.
var waysToCancel = map[string]func(*pawltest.World, *pawl.Future[string]){
	"client": func(w *pawltest.World, run *pawl.Future[string]) { wantNoError(w, run.Cancel(w.Context(), "enough")) },
	"operator": func(w *pawltest.World, run *pawl.Future[string]) {
		wantNoError(w, w.Admin().Cancel(w.Context(), run.ID(), "enough"))
	},
	"deadline": func(w *pawltest.World, _ *pawl.Future[string]) { w.Advance(2 * day) },
}

func (s *site) startWithDeadline(w *pawltest.World) *pawl.Future[string] {
	aFlow.Start(w.Context(), "a", 0, pawl.Within(3*day))
	return s.start(w)
}

func TestACancelWakesARunForItsCleanUp(t *testing.T) {
	for by, cancel := range waysToCancel {
		for _, state := range []string{"parked", "between retries"} {
			t.Run(state+" by the "+by, func(t *testing.T) {
				runSite(t, func(w *pawltest.World, s *site) {
					var fixed atomic.Bool
					s.parent = s.rentUntilCanceled(func(ctx context.Context) error {
						if state == "parked" && !fixed.Load() {
							panic("a typo")
						}
						_, err := s.ship(ctx)
						if errors.Is(err, pawl.ErrCanceled) {
							return err
						}
						return pawl.RetryAfter(err, 30*day)
					})
					run := s.startWithDeadline(w)
					w.Advance(2 * day)
					fixed.Store(true)
					s.open.Store(true)
					cancel(w, run)
					wantCanceled(w, run, 1)
					s.want(w, "pay", "server", "delete", "-pay")
					wantReports(w)
				})
			})
		}
	}
}

func TestACleanUpThatACanceledRunCannotReachParksItUntilASkip(t *testing.T) {
	for by, cancel := range waysToCancel {
		t.Run(by, func(t *testing.T) {
			runSite(t, func(w *pawltest.World, s *site) {
				s.parent = s.rentUntilCanceled(func(context.Context) error { panic("a typo") })
				run := s.startWithDeadline(w)
				w.Advance(2 * day)
				cancel(w, run)
				wantParked(w, run, "this error keeps it from reaching its cleanup code")
				s.want(w, "pay", "server")
				wantNoError(w, w.Admin().Skip(w.Context(), run.ID()))
				w.Advance(day)
				s.want(w, "pay", "server", "-pay")
				wantReports(w)
			})
		})
	}
}

func TestABugThatHasPassedTheCleanUpLeavesNoReport(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		s.parent = func(ctx context.Context, _ int) (string, error) {
			defer pawl.CleanUp(ctx, func(ctx context.Context) error { return s.do(ctx, "delete") })
			_ = s.do(ctx, "server")
			panic("a typo")
		}
		run := s.start(w)
		w.Advance(day)
		wantNoError(w, run.Cancel(w.Context(), "enough"))
		wantCanceled(w, run, 1)
		s.want(w, "server", "delete")
		wantReports(w)
	})
}

func TestAFailedStepOfACleanUpIsReported(t *testing.T) {
	exploreSite(t, func(w *pawltest.World, s *site) {
		s.child = func(context.Context, int) (string, error) { return "", errNoRoom }
		s.parent = func(ctx context.Context, _ int) (string, error) {
			defer pawl.CleanUp(ctx, func(ctx context.Context) error {
				for _, refused := range []bool{true, false} { // the second attempt makes up for the first
					_, _ = pawl.ActOn(ctx, "detach", func(context.Context, string) (string, error) {
						return "", map[bool]error{true: errNoRoom}[refused]
					}, "disk")
				}
				_, _ = pawl.Call(ctx, aTally, (*tally).Add, 13)
				_, _ = childRun(ctx, 1).Wait(ctx)
				_, err := s.ship(ctx)
				return err
			})
			return napDays(ctx, 2)
		}
		run := s.start(w)
		w.Advance(time.Hour) // within the life of a key that a lost attempt may have sent
		wantNoError(w, run.Cancel(w.Context(), "enough"))
		wantCanceled(w, run, 1)
		wantReports(w, `the action "ship" of a clean-up failed`, "the call of tally/t.Add", `the child workflow "child1"`)
	})
}

func TestAnActionWithoutAnUndoThatACancelCutsOffIsReported(t *testing.T) {
	hangs := func(ctx context.Context, _ int) (string, error) {
		return pawl.Act(ctx, "create", func(context.Context) (string, error) { return "", context.DeadlineExceeded })
	}
	for name, parent := range map[string]flowCode{
		"in the run":  hangs,
		"in a callee": func(ctx context.Context, _ int) (string, error) { return pawl.Call(ctx, aDepot, (*depot).Order, 1) },
	} {
		t.Run(name, func(t *testing.T) {
			runSite(t, func(w *pawltest.World, s *site) {
				s.parent, s.child = parent, hangs
				run := s.start(w)
				w.Advance(time.Minute)
				wantNoError(w, run.Cancel(w.Context(), "enough"))
				wantCanceled(w, run, 1)
				wantReports(w, `the action "create" may have taken effect`)
			})
		})
	}
}
