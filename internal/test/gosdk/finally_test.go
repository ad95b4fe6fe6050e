package gosdk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const takeBack pawl.UndoFunc[string, string] = "take back"

var errNoRoom = pawl.Final(errors.New("no room"))

// site is a family whose undo function notes "-INPUT", or "-INPUT?" without a result.
type site struct {
	family
	// slow has the times for which the provider does not answer the undos of some inputs, counted from since.
	slow   map[string]time.Duration
	since  atomic.Pointer[time.Time]
	refuse string // the input whose undo is refused
}

func (s *site) start(w *pawltest.World, opts ...pawl.TypeOption) *pawl.Future[string] {
	w.Host(func(app *pawl.App) {
		pawl.RegisterUndo(app, takeBack, s.takeBack, pawl.Backoff{First: time.Second, Max: time.Second})
	})
	run, _ := s.family.start(w, opts...)
	return run
}

func (s *site) takeBack(ctx context.Context, what, key string, result *string) error {
	s.since.CompareAndSwap(nil, new(time.Now())) //nolint:forbidigo // the clock of the test's world
	switch {
	case key == "" || key == pawl.StepID(ctx), result != nil && *result != what:
		return fmt.Errorf("the undo of %s has the key %q and the result %v", what, key, result)
	case time.Since(*s.since.Load()) < s.slow[what]: //nolint:forbidigo // the clock of the test's world
		return pawl.Retry(errBusy)
	case what == s.refuse:
		return pawl.Final(errors.New("403"))
	case result == nil:
		what += "?"
	}
	_, err := s.pay(ctx, "-"+what)
	return err
}

// do is an action whose input and result are its name.
func (s *site) do(ctx context.Context, what string, opts ...pawl.ActOption) error {
	_, err := pawl.ActOn(ctx, what, s.pay, what, opts...)
	return err
}

func exploreSite(t *testing.T, scenario func(*pawltest.World, *site)) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) { scenario(w, &site{}) }, pawltest.Failures(1), singleDeaths())
}

func runSite(t *testing.T, scenario func(*pawltest.World, *site)) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) { scenario(w, &site{}) })
}

func TestFinallyIsSentAtEveryEnd(t *testing.T) {
	for name, failure := range map[string]error{"success": nil, "error": errNoRoom} {
		t.Run(name, func(t *testing.T) {
			exploreSite(t, func(w *pawltest.World, s *site) {
				s.parent = func(ctx context.Context, _ int) (string, error) {
					return "", cmp.Or(s.do(ctx, "lock", takeBack.Finally()), s.do(ctx, "pay", takeBack.Undo()), nap(ctx, 1), failure)
				}
				s.start(w)
				w.Advance(2 * day)
				wantNoError(w, aFlow.WaitUndos(w.Context(), "a"))
				if failure == nil {
					s.want(w, "lock", "pay", "-lock")
				} else {
					s.want(w, "lock", "pay", "-pay", "-lock")
				}
			})
		})
	}
}

func TestFinallyGetsTheResultOfEachKindOfStep(t *testing.T) {
	exploreSite(t, func(w *pawltest.World, s *site) {
		s.parent = func(ctx context.Context, _ int) (string, error) {
			_, called := pawl.Call(ctx, aDepot, (*depot).Do, "call", takeBack.Finally())
			_, delegated := pawl.Delegate(ctx, "d", aDepot, (*depot).Do, "delegate", takeBack.Finally()).Wait(ctx)
			return "", cmp.Or(called, delegated, s.do(ctx, "act", pawl.Finally(aDepot, (*depot).Do, "method")), s.do(ctx, "last", takeBack.Finally()))
		}
		s.start(w)
		wantNoError(w, aFlow.WaitUndos(w.Context(), "a"))
		s.want(w, "call", "delegate", "act", "last", "-last", "method", "-delegate", "-call")
	})
}

func TestFinallyIsHeldOverABugAndARetry(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		var fixed atomic.Bool
		s.parent = func(ctx context.Context, _ int) (string, error) {
			if err := s.do(ctx, "lock", takeBack.Finally()); err != nil {
				return "", err
			}
			if !fixed.Load() {
				panic("a typo")
			}
			_, err := s.ship(ctx)
			return "shipped", pawl.RetryAfter(err, time.Hour)
		}
		run := s.start(w)
		w.Advance(day)
		fixed.Store(true)
		wantNoError(w, w.Admin().Resume(w.Context(), run.ID()))
		w.Advance(day)
		s.want(w, "lock")
		s.open.Store(true)
		wantResult(w, run, 1, "shipped")
		s.want(w, "lock", "ship", "-lock")
	})
}

func TestTheNextRoundWaitsForTheFinallys(t *testing.T) {
	for _, end := range []string{"DropUndos", "tail call"} {
		for _, slow := range []time.Duration{0, 20 * time.Second} {
			t.Run(fmt.Sprint(end, " ", slow), func(t *testing.T) {
				exploreSite(t, func(w *pawltest.World, s *site) {
					s.slow = map[string]time.Duration{"lock": slow}
					s.parent = func(ctx context.Context, round int) (string, error) {
						for ; ; round++ {
							err := cmp.Or(s.do(ctx, "lock", takeBack.Finally()), s.do(ctx, fmt.Sprint("pay", round), takeBack.Undo()))
							switch {
							case err != nil || round == 1:
								return "", cmp.Or(err, errNoRoom)
							case end == "tail call":
								return pawl.TailSelf(ctx, aFlow.Run, round+1)
							}
							if err := pawl.DropUndos(ctx); err != nil {
								return "", err
							}
						}
					}
					s.start(w)
					w.Advance(time.Hour)
					if want := []string{"lock", "pay0", "-lock", "lock", "pay1", "-pay1", "-lock"}; end == "tail call" {
						s.want(w, append(want, "-pay0")...)
					} else {
						s.want(w, want...)
					}
				})
			})
		}
	}
}

func TestAnUndoFunctionHasNoResultForAStepInDoubt(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		s.parent = func(ctx context.Context, _ int) (string, error) {
			silent := func(context.Context, string) (string, error) { return "", pawl.Retry(errBusy) }
			return pawl.ActOn(ctx, "pay", silent, "pay", takeBack.Undo(), pawl.Backoff{Attempts: 2})
		}
		s.start(w)
		w.Advance(time.Hour)
		s.want(w, "-pay?")
	})
}

func TestAnUndoFunctionForOtherTypesIsRefusedBeforeTheStep(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		s.parent = func(ctx context.Context, _ int) (string, error) {
			_, called := pawl.Call(ctx, aTally, (*tally).Add, 1, takeBack.Undo())
			_, delegated := childRun(ctx, 1, takeBack.Undo()).Wait(ctx)
			for _, err := range []error{called, delegated, s.act(ctx, "pay", takeBack.Undo())} {
				if !errors.Is(err, pawl.ErrBadMethod) || !strings.Contains(err.Error(), "pawl.None") {
					return "", fmt.Errorf("a step gives %w", err)
				}
			}
			return "", s.act(ctx, "mail", pawl.UndoFunc[pawl.None, pawl.None]("nothing").Finally())
		}
		w.Host(func(app *pawl.App) {
			pawl.RegisterUndo(app, "nothing", func(ctx context.Context, _ pawl.None, _ string, _ *pawl.None) error {
				_, err := s.pay(ctx, "nothing")
				return err
			})
		})
		wantResult(w, s.start(w), 1, "")
		s.want(w, "mail", "nothing")
	})
}

func TestARedoTakesALockAgainThatADropUndosHasFreed(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		s.parent = func(ctx context.Context, _ int) (string, error) {
			return "", cmp.Or(s.do(ctx, "lock", takeBack.Finally()), s.do(ctx, "work", pawl.RepeatStep), pawl.DropUndos(ctx), nap(ctx, 10))
		}
		run := s.start(w)
		w.Advance(day)
		redo(w, run, "work", "lock:was_undone work:repeat nap:again")
		s.want(w, "lock", "work", "-lock", "lock", "work", "-lock")
		wantReports(w)
	})
}
