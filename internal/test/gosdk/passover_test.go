package gosdk

import (
	"cmp"
	"context"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// addedSteps has the kinds of step that a release adds before the lock of lockedNap.
var addedSteps = map[string]func(context.Context, *site) error{
	"action": func(ctx context.Context, s *site) error { return s.do(ctx, "screen", takeBack.Finally()) },
	"call": func(ctx context.Context, _ *site) error {
		_, err := pawl.Call(ctx, aTally, (*tally).Add, 13) // it would be refused
		return err
	},
	"child": func(ctx context.Context, _ *site) error {
		_, err := childRun(ctx, 1).Wait(ctx)
		return err
	},
	"sleep": func(ctx context.Context, _ *site) error { return pawl.Sleep(ctx, "added", 30*day) },
}

// lockedNap sleeps under a lock. Once released is true, it runs added first.
func (s *site) lockedNap(released *atomic.Bool, added func(context.Context, *site) error) flowCode {
	return func(ctx context.Context, _ int) (string, error) {
		if released.Load() {
			if err := added(ctx, s); err != nil {
				return "", err
			}
		}
		if err := s.do(ctx, "lock"); err != nil {
			return "", err
		}
		defer pawl.CleanUp(ctx, func(ctx context.Context) error {
			_ = pawl.Sleep(ctx, "grace", day) // another attempt then passes over the step again
			return s.do(ctx, "unlock")
		})
		return napDays(ctx, 10)
	}
}

func TestACancelPassesOverAnAddedStep(t *testing.T) {
	for kind, added := range addedSteps {
		for by, cancel := range waysToCancel {
			t.Run(kind+" by the "+by, func(t *testing.T) {
				runSite(t, func(w *pawltest.World, s *site) {
					var released atomic.Bool
					s.child = func(ctx context.Context, _ int) (string, error) { return "", s.do(ctx, "child") }
					s.parent = s.lockedNap(&released, added)
					run := s.startWithDeadline(w)
					w.Advance(2 * day)
					released.Store(true)
					cancel(w, run)
					w.Advance(2 * day)
					wantCanceled(w, run, 1)
					s.want(w, "lock", "unlock")
					wantReports(w)
				})
			})
		}
	}
}

func TestACancelPassesOverAnAddedActionThatItCutsOff(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		var released atomic.Bool
		s.parent = s.lockedNap(&released, func(ctx context.Context, _ *site) error {
			_, err := pawl.ActOn(ctx, "screen", func(ctx context.Context, _ string) (string, error) {
				<-ctx.Done()
				return "", ctx.Err()
			}, "screen", takeBack.Undo())
			return err
		})
		run := s.start(w)
		w.Advance(2 * day)
		released.Store(true)
		w.Advance(9 * day)
		acceptRelease(w, run)
		wantNoError(w, run.Cancel(w.Context(), "enough"))
		w.Advance(2 * day)
		wantCanceled(w, run, 1)
		s.want(w, "lock", "unlock", "-screen?")
		wantReports(w, "may still reach the provider after that undo")
	})
}

func TestALoopThatIsPassedOverEnds(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		var released atomic.Bool
		s.parent = s.lockedNap(&released, func(ctx context.Context, s *site) (err error) {
			for got := ""; got == "" && err == nil; {
				got, err = pawl.ActOn(ctx, "poll", s.pay, "poll")
			}
			return err
		})
		run := s.start(w)
		w.Advance(2 * day)
		released.Store(true)
		wantNoError(w, run.Cancel(w.Context(), "enough"))
		wantParked(w, run, "this error keeps it from reaching its cleanup code")
		s.want(w, "lock")
	})
}

func TestAnOutcomeFromAnEmptyResultDoesNotCount(t *testing.T) {
	for name, failure := range map[string]error{"success": nil, "failure": errNoRoom} {
		t.Run(name, func(t *testing.T) {
			runSite(t, func(w *pawltest.World, s *site) {
				var released atomic.Bool
				s.parent = func(ctx context.Context, _ int) (string, error) {
					if err := s.do(ctx, "server"); err != nil {
						return "", err
					}
					if released.Load() {
						if got, _ := pawl.ActOn(ctx, "screen", s.pay, "screen"); got == "" {
							return "rejected", failure
						}
					}
					return "", cmp.Or(nap(ctx, 1), nap(ctx, 10))
				}
				run := s.start(w)
				w.Advance(2 * day)
				released.Store(true)
				wantNoError(w, run.Cancel(w.Context(), "enough"))
				wantParked(w, run, "empty result")
				wantNoError(w, w.Admin().Skip(w.Context(), run.ID()))
				w.Advance(day)
				s.want(w, "server")
				wantReports(w)
			})
		})
	}
}
