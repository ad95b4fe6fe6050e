package gosdk

import (
	"cmp"
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const aTakeBack pawl.Workflow[string, string] = "take-back"

// shareLock makes the parent run two children, one after the other, which take the same lock and end with failure.
func (s *site) shareLock(finally *pawl.UndoOption, failure error) {
	s.child = func(ctx context.Context, _ int) (string, error) {
		return "", cmp.Or(s.do(ctx, "lock", finally), failure)
	}
	s.parent = func(ctx context.Context, _ int) (string, error) {
		for n := range 2 {
			if _, err := childRun(ctx, n).Wait(ctx); errors.Is(err, pawl.ErrCanceled) {
				return "", err
			}
		}
		return "done", nil
	}
}

func TestAChildAnswersWhenItsFinallyHasEnded(t *testing.T) {
	for name, c := range map[string]struct {
		finally *pawl.UndoOption
		failure error
	}{
		"success":    {finally: takeBack.Finally()},
		"error":      {finally: takeBack.Finally(), failure: errNoRoom},
		"a workflow": {finally: pawl.Finally(aTakeBack.Ref("lock"), aTakeBack.Run, "-lock")},
	} {
		t.Run(name, func(t *testing.T) {
			runSite(t, func(w *pawltest.World, s *site) {
				s.slow = map[string]time.Duration{"lock": 3 * time.Minute}
				s.shareLock(c.finally, c.failure)
				w.Host(func(app *pawl.App) {
					pawl.RegisterWorkflow(app, aTakeBack, func(ctx context.Context, what string) (string, error) {
						return "", cmp.Or(pawl.Sleep(ctx, "slow", 3*time.Minute), s.do(ctx, what))
					}, pawl.Keep(time.Nanosecond))
				})
				run := s.start(w)
				w.Advance(2 * time.Minute)
				s.want(w, "lock")
				w.Crash()
				w.Advance(70 * time.Second)
				if name == "a workflow" {
					s.want(w, "lock", "-lock", "lock")
					return
				}
				s.want(w, "lock", "-lock", "lock", "-lock")
				wantResult(w, run, 0, "done")
			})
		})
	}
}

func TestChildrenShareALockOverEveryDeath(t *testing.T) {
	exploreSite(t, func(w *pawltest.World, s *site) {
		s.slow = map[string]time.Duration{"lock": 2 * time.Second}
		s.shareLock(takeBack.Finally(), nil)
		wantResult(w, s.start(w), 1, "done")
		s.want(w, "lock", "-lock", "lock", "-lock")
	})
}

func TestAParentWaitsForAnOperatorIfTheFinallyOfItsChildFails(t *testing.T) {
	for _, act := range []string{"resume", "skip", "cancel"} {
		t.Run(act, func(t *testing.T) {
			runSite(t, func(w *pawltest.World, s *site) {
				s.refuse = "lock"
				s.shareLock(takeBack.Finally(), nil)
				run := s.start(w)
				w.Advance(day)
				s.want(w, "lock")
				s.refuse = ""
				switch undo := parkedNow(w)[0].ID; act {
				case "resume":
					wantNoError(w, w.Admin().Resume(w.Context(), undo))
					wantResult(w, run, 0, "done")
					w.Settle()
					s.want(w, "lock", "-lock", "lock", "-lock")
				case "skip":
					wantNoError(w, w.Admin().Skip(w.Context(), undo))
					wantResult(w, run, 0, "done")
					w.Settle()
					s.want(w, "lock", "lock", "-lock")
				default:
					wantNoError(w, run.Cancel(w.Context(), "enough"))
					if _, err := run.Wait(w.Context()); !errors.Is(err, pawl.ErrCanceled) {
						w.Errorf("the run ends with %v", err)
					}
					wantNoError(w, w.Admin().Skip(w.Context(), undo))
				}
			})
		})
	}
}

func TestARunGoesOnAsSoonAsItsUndosHaveEnded(t *testing.T) {
	for _, end := range []string{"DropUndos", "tail call", "redo"} {
		t.Run(end, func(t *testing.T) {
			runSite(t, func(w *pawltest.World, s *site) {
				s.refuse = "lock"
				s.parent = func(ctx context.Context, round int) (string, error) {
					for ; ; round++ {
						err := s.do(ctx, "lock", takeBack.Finally())
						switch {
						case err != nil || round == 1 || end == "redo":
							return "", cmp.Or(err, nap(ctx, 10))
						case end == "tail call":
							return pawl.TailSelf(ctx, aFlow.Run, round+1)
						}
						if err := pawl.DropUndos(ctx); err != nil {
							return "", err
						}
					}
				}
				run := s.start(w)
				if w.Advance(time.Minute); end == "redo" {
					redo(w, run, "lock", "lock:undo nap:again")
				}
				w.Advance(time.Hour)
				w.Crash()
				w.Advance(time.Second)
				s.want(w, "lock")
				s.refuse = ""
				wantNoError(w, w.Admin().Resume(w.Context(), parkedNow(w)[0].ID))
				w.Advance(time.Second)
				s.want(w, "lock", "-lock", "lock")
			})
		})
	}
}
