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

// build makes a network and a server, and fails.
func (s *site) build(ctx context.Context, _ int) (string, error) {
	return "", cmp.Or(s.do(ctx, "network", takeBack.Undo()), s.do(ctx, "server", takeBack.Undo()), errNoRoom)
}

func TestAnUndoWaitsForTheUndoOfTheLaterStep(t *testing.T) {
	exploreSite(t, func(w *pawltest.World, s *site) {
		s.parent, s.slow = s.build, map[string]time.Duration{"server": 20 * time.Second}
		s.start(w)
		wantNoError(w, aFlow.WaitUndos(w.Context(), "a"))
		s.want(w, "network", "server", "-server", "-network")
	})
}

func TestAnUndoWaitsForAMinuteAtMost(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		s.parent, s.slow = s.build, map[string]time.Duration{"server": 5 * time.Minute}
		s.start(w)
		w.Advance(59 * time.Second)
		s.want(w, "network", "server")
		w.Advance(2 * time.Second)
		s.want(w, "network", "server", "-network")
		wantNoError(w, aFlow.WaitUndos(w.Context(), "a"))
		s.want(w, "network", "server", "-network", "-server")
	})
}

func TestAParkedUndoHoldsUpNoOther(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		s.parent, s.refuse = s.build, "server"
		s.start(w)
		began := time.Now()                                                                                               //nolint:forbidigo // the clock of the test's world
		if err := aFlow.WaitUndos(w.Context(), "a"); !errors.Is(err, pawl.ErrParked) || time.Since(began) > time.Second { //nolint:forbidigo // the clock of the test's world
			w.Errorf("the wait for the undos gives %v after %v", err, time.Since(began)) //nolint:forbidigo // the clock of the test's world
		}
		s.want(w, "network", "server", "-network")
	})
}

func TestStepsThatRanSideBySideAreUndoneSideBySide(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		s.slow = map[string]time.Duration{"b": 20 * time.Second}
		s.parent = func(ctx context.Context, _ int) (string, error) {
			err, g := s.do(ctx, "network", takeBack.Undo()), pawl.Branches[pawl.None](ctx, 0)
			for _, server := range []string{"a", "b"} {
				g.Go(func(ctx context.Context) (pawl.None, error) {
					_, err := pawl.ActOn(ctx, "server", func(context.Context, string) (string, error) { return server, nil }, server, takeBack.Undo())
					return pawl.None{}, err
				})
			}
			for _, failure := range g.Results() {
				err = cmp.Or(err, failure)
			}
			return "", cmp.Or(err, errNoRoom)
		}
		s.start(w)
		w.Advance(time.Minute)
		s.want(w, "network", "-a", "-b", "-network")
	})
}

func TestTheUndosOfAChildOrACalleeComeFirst(t *testing.T) {
	for name, c := range map[string]struct {
		child  func(*site, context.Context) error
		parent func(context.Context) error
	}{
		"a child that fails": {
			func(s *site, ctx context.Context) error {
				return cmp.Or(s.do(ctx, "server", takeBack.Undo()), errNoRoom)
			},
			func(ctx context.Context) error { _, err := childRun(ctx, 1).Wait(ctx); return err },
		},
		"an open child": {
			func(s *site, ctx context.Context) error {
				return cmp.Or(s.do(ctx, "server", takeBack.Undo()), nap(ctx, 9))
			},
			func(ctx context.Context) error { childRun(ctx, 1); return cmp.Or(nap(ctx, 1), errNoRoom) },
		},
		"a child that succeeds": {
			func(s *site, ctx context.Context) error { return s.do(ctx, "server", takeBack.Finally()) },
			func(ctx context.Context) error { _, err := childRun(ctx, 1).Wait(ctx); return cmp.Or(err, errNoRoom) },
		},
		"a callee that fails": {
			func(s *site, ctx context.Context) error {
				return cmp.Or(s.do(ctx, "server", takeBack.Undo()), errNoRoom)
			},
			func(ctx context.Context) error { _, err := pawl.Call(ctx, aDepot, (*depot).Order, 1); return err },
		},
	} {
		t.Run(name, func(t *testing.T) {
			exploreSite(t, func(w *pawltest.World, s *site) {
				s.slow = map[string]time.Duration{"server": 20 * time.Second}
				s.child = func(ctx context.Context, _ int) (string, error) { return "", c.child(s, ctx) }
				s.parent = func(ctx context.Context, _ int) (string, error) {
					return "", cmp.Or(s.do(ctx, "network", takeBack.Undo()), c.parent(ctx))
				}
				s.start(w)
				w.Advance(2 * day)
				wantNoError(w, aFlow.WaitUndos(w.Context(), "a"))
				s.want(w, "network", "server", "-server", "-network")
			})
		})
	}
}

func TestTheUndosOfARedoRunInOrder(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		s.slow = map[string]time.Duration{"server": 20 * time.Second}
		s.parent = func(ctx context.Context, _ int) (string, error) {
			return "", cmp.Or(s.do(ctx, "network", takeBack.Undo()), s.do(ctx, "server", takeBack.Undo()), nap(ctx, 10))
		}
		run := s.start(w)
		w.Advance(day)
		redo(w, run, "network", "network:undo server:undo nap:again")
		s.want(w, "network", "server", "-server", "-network", "network", "server")
	})
}

// The server is in doubt at the redo, so it keeps its key and its undo, while the network gets a newer undo.
func TestAStepThatARedoKeepsIsUndoneInItsPlace(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		server := func(ctx context.Context, what string) (string, error) {
			if !s.open.Load() {
				return "", pawl.RetryAfter(errors.New("no answer"), 3*day)
			}
			return s.pay(ctx, what)
		}
		s.parent = func(ctx context.Context, _ int) (string, error) {
			err := s.do(ctx, "network", takeBack.Undo())
			if err == nil {
				_, err = pawl.ActOn(ctx, "server", server, "server", takeBack.Undo(), pawl.Backoff{KeyLife: 7 * day})
			}
			return "", cmp.Or(err, errNoRoom)
		}
		run := s.start(w)
		w.Advance(day)
		s.open.Store(true)
		redo(w, run, "network", "network:undo server:same_key")
		w.Advance(3 * day)
		s.want(w, "network", "-network", "network", "server", "-server", "-network")
	})
}

func TestTheUndosOfARenewedChildRunInOrder(t *testing.T) {
	runSite(t, func(w *pawltest.World, s *site) {
		s.child = s.build
		s.parent = func(ctx context.Context, _ int) (string, error) {
			_, err := childRun(ctx, 1).Wait(ctx)
			return "", pawl.RetryAfter(err, day)
		}
		s.start(w)
		w.Advance(time.Hour)
		s.slow = map[string]time.Duration{"server": day + 20*time.Second}
		w.Advance(day)
		s.want(w, "network", "server", "-server", "-network", "network", "server", "-server", "-network")
	})
}
