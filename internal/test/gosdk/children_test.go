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

// depot is an actor whose methods act on the outside.
type depot struct{ family *family }

func (d *depot) Do(ctx context.Context, what string) (string, error) {
	return what, d.family.act(ctx, what)
}

func (d *depot) Order(ctx context.Context, n int) (string, error) { return d.family.child(ctx, n) }

var aDepot = pawl.Actor[*depot]("d")

func undoBy(what string) *pawl.UndoOption { return pawl.Undo(aDepot, (*depot).Do, what) }

// family is a parent and its children, with their outside.
type family struct {
	outside
	parent, child flowCode
	open          atomic.Bool // ship succeeds
}

func (f *family) start(w *pawltest.World, opts ...pawl.TypeOption) (*pawl.Future[string], *pawltest.Component) {
	host := w.Host(func(app *pawl.App) {
		pawl.Register[tally](app)
		pawl.RegisterFunc(app, func(string) *depot { return &depot{f} })
		pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, n int) (string, error) { return f.parent(ctx, n) }, opts...)
		pawl.RegisterWorkflow(app, aChild, func(ctx context.Context, n int) (string, error) { return f.child(ctx, n) })
	})
	return aFlow.Start(w.Context(), "a", 0), host
}

func (f *family) ship(ctx context.Context) (string, error) {
	return pawl.Act(ctx, "ship", func(ctx context.Context) (string, error) {
		if !f.open.Load() {
			return "", pawl.HoldsForKey(pawl.Final(errors.New("closed"))) // so that a crash leaves no doubt
		}
		return f.pay(ctx, "ship")
	})
}

func childRun(ctx context.Context, n int, opts ...pawl.TellOption) *pawl.Question[string] {
	return pawl.Delegate(ctx, fmt.Sprint("child", n), aChild.Ref(fmt.Sprint(n)), aChild.Run, n, opts...)
}

func napDays(ctx context.Context, days int) (string, error) {
	return fmt.Sprint(days), pawl.Sleep(ctx, "nap", time.Duration(days)*day)
}

// singleDeaths is the number of schedules with a death of the process. The quick suite runs only the schedule without a failure.
func singleDeaths() pawltest.Option {
	if testing.Short() {
		return pawltest.Schedules(1)
	}
	return pawltest.Schedules(300)
}

// exploreFamily suspends the runs at every wait, and lets the process die at each step.
func exploreFamily(t *testing.T, scenario func(*pawltest.World, *family)) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) { scenario(w, &family{child: napDays}) }, pawltest.Failures(1), singleDeaths())
}

func TestADelegateLeavesAtAnyWait(t *testing.T) {
	ready := func(ctx context.Context) (string, error) { return pawl.Receive[string](ctx, "ready") }
	for name, parent := range map[string]flowCode{
		"a later wait": func(ctx context.Context, _ int) (string, error) {
			child := childRun(ctx, 1)
			if _, err := ready(ctx); err != nil {
				return "", err
			}
			return child.Wait(ctx)
		},
		"the open wait of another branch": func(ctx context.Context, _ int) (string, error) {
			var child *pawl.Question[string]
			g := pawl.Branches[string](ctx, 0)
			g.Go(ready)
			g.Go(func(ctx context.Context) (string, error) {
				_, err := napDays(ctx, 1)
				child = childRun(ctx, 1)
				return "", err
			})
			if _, err := g.Wait(); err != nil {
				return "", err
			}
			return child.Wait(ctx)
		},
	} {
		t.Run(name, func(t *testing.T) {
			exploreFamily(t, func(w *pawltest.World, f *family) {
				f.parent, f.child = parent, func(ctx context.Context, _ int) (string, error) {
					return "done", pawl.Offer(ctx, aFlow.Ref("a"), "ready", "yes")
				}
				run, _ := f.start(w)
				wantResult(w, run, 2, "done")
			})
		})
	}
}

func TestTheProcessDiesAtEachStepOfARenewal(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		f := &family{}
		f.child = func(ctx context.Context, _ int) (string, error) { return f.ship(ctx) }
		f.parent = func(ctx context.Context, _ int) (string, error) {
			got, err := childRun(ctx, 1).Wait(ctx)
			return got, pawl.RetryAfter(err, day)
		}
		run, _ := f.start(w)
		w.Advance(time.Hour)
		f.open.Store(true)
		wantResult(w, run, 2, "ship")
	}, pawltest.Failures(1))
}

func TestAFailedDelegateIsRenewed(t *testing.T) {
	for name, delegate := range map[string]func(context.Context) *pawl.Question[string]{
		"a run":        func(ctx context.Context) *pawl.Question[string] { return childRun(ctx, 1) },
		"a grandchild": func(ctx context.Context) *pawl.Question[string] { return childRun(ctx, 2) },
		"a method": func(ctx context.Context) *pawl.Question[string] {
			return pawl.Delegate(ctx, "order", aDepot, (*depot).Order, 1)
		},
	} {
		for _, by := range []string{"redo", "retry"} {
			t.Run(name+" by a "+by, func(t *testing.T) {
				exploreFamily(t, func(w *pawltest.World, f *family) {
					f.child = func(ctx context.Context, n int) (string, error) {
						if n == 2 {
							return childRun(ctx, 1).Wait(ctx)
						}
						if err := cmp.Or(f.act(ctx, "reserve", undoBy("release")), f.act(ctx, "charge", pawl.KeepStep)); err != nil {
							return "", err
						}
						return f.ship(ctx)
					}
					f.parent = func(ctx context.Context, _ int) (string, error) {
						got, err := delegate(ctx).Wait(ctx)
						if err != nil && by == "retry" {
							err = pawl.RetryAfter(err, day)
						}
						return got, err
					}
					run, _ := f.start(w)
					w.Advance(time.Hour)
					if f.open.Store(true); by == "redo" {
						wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "", nil))
					}
					wantResult(w, aFlow.Attach(w.Context(), "a"), 2, "ship")
					f.want(w, "reserve", "charge", "release", "reserve", "ship")
				})
			})
		}
	}
}

// slowDepot takes two days to release a reservation.
const slowDepot pawl.Workflow[string, string] = "slowDepot"

func (f *family) hostSlowDepot(w *pawltest.World) {
	w.Host(func(app *pawl.App) {
		pawl.RegisterWorkflow(app, slowDepot, func(ctx context.Context, what string) (string, error) {
			_, err := napDays(ctx, 2)
			return "", cmp.Or(err, f.act(ctx, what))
		})
	})
}

func TestARenewedDelegateWaitsForItsUndos(t *testing.T) {
	for name, delegate := range map[string]func(context.Context) *pawl.Question[string]{
		"a run": func(ctx context.Context) *pawl.Question[string] { return childRun(ctx, 1) },
		"a method": func(ctx context.Context) *pawl.Question[string] {
			return pawl.Delegate(ctx, "order", aDepot, (*depot).Order, 1)
		},
	} {
		for kind, release := range map[string]*pawl.UndoOption{
			"a method":   pawl.Undo(pawl.Actor[*depot]("paused"), (*depot).Do, "release"),
			"a workflow": pawl.Undo(slowDepot.Ref("u"), slowDepot.Run, "release"),
		} {
			t.Run(name+" undone by "+kind, func(t *testing.T) {
				pawltest.Run(t, func(w *pawltest.World) {
					f := &family{parent: func(ctx context.Context, _ int) (string, error) { return delegate(ctx).Wait(ctx) }}
					f.child = func(ctx context.Context, _ int) (string, error) {
						if err := f.act(ctx, "reserve", release); err != nil {
							return "", err
						}
						return f.ship(ctx)
					}
					f.hostSlowDepot(w)
					wantNoError(w, w.Admin().Pause(w.Context(), "depot", "paused"))
					run, _ := f.start(w)
					w.Advance(time.Hour)
					f.open.Store(true)
					wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "", nil))
					w.Advance(time.Hour)
					f.want(w, "reserve")
					wantNoError(w, w.Admin().Unpause(w.Context(), "depot", "paused"))
					if name == "a method" { // it has kept its error
						w.Advance(3 * day)
						wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "", nil))
					}
					wantResult(w, aFlow.Attach(w.Context(), "a"), 3, "ship")
					f.want(w, "reserve", "release", "reserve", "ship")
				})
			})
		}
	}
}

func TestARedoRenewsTheSiblingsOfAFailedChild(t *testing.T) {
	exploreFamily(t, func(w *pawltest.World, f *family) {
		f.child = func(ctx context.Context, n int) (string, error) {
			if _, err := napDays(ctx, n); n == 1 && err == nil {
				return f.ship(ctx)
			}
			if err := f.act(ctx, "charge"); err != nil {
				return "", err
			}
			return napDays(ctx, 5)
		}
		f.parent = func(ctx context.Context, _ int) (string, error) {
			g := pawl.Branches[string](ctx, 0)
			g.Go(childRun(ctx, 0).Wait)
			g.Go(childRun(ctx, 1).Wait)
			all, err := g.Wait()
			return strings.Join(all, " "), err
		}
		run, _ := f.start(w)
		w.Advance(2 * day)
		f.open.Store(true)
		wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "", nil))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 4, "5 ship")
		f.want(w, "charge", "ship")
	})
}

func TestADelegateKeepsItsError(t *testing.T) {
	for name, c := range map[string]struct {
		fallback bool
		after    time.Duration
		want     []string
	}{
		"although another effect followed it": {true, day, []string{"charge", "fallback"}},
		"when its record has lapsed":          {false, 8 * day, []string{"charge"}},
	} {
		t.Run(name, func(t *testing.T) {
			exploreFamily(t, func(w *pawltest.World, f *family) {
				f.child = func(ctx context.Context, _ int) (string, error) {
					_ = f.act(ctx, "charge")
					return f.ship(ctx)
				}
				f.parent = func(ctx context.Context, _ int) (string, error) {
					got, err := childRun(ctx, 1).Wait(ctx)
					if err != nil && c.fallback {
						_ = f.act(ctx, "fallback")
					}
					if err != nil && f.open.Load() && strings.Contains(err.Error(), "closed") {
						return "still closed", nil
					}
					return "", fmt.Errorf("the child gives %q, %s", got, fmt.Sprint(err)) // undeclared, so it parks the run
				}
				run, _ := f.start(w)
				w.Advance(c.after)
				f.open.Store(true)
				resumeRun(w, run)
				wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "still closed")
				f.want(w, c.want...)
			})
		})
	}
}

func TestEachOfManyChildrenHasItsOwnWait(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		f := &family{child: func(ctx context.Context, _ int) (string, error) { return napDays(ctx, 2) }, parent: awaitChildren(400)}
		run, host := f.start(w)
		w.Advance(day)
		host.Kill()
		host.Restart()
		wantResult(w, run, 2, "400")
	})
}

func awaitChildren(n int) flowCode {
	return func(ctx context.Context, _ int) (string, error) {
		g := pawl.Branches[string](ctx, 0)
		for i := range n {
			g.Go(childRun(ctx, i).Wait)
		}
		all, err := g.Wait()
		return fmt.Sprint(len(all)), err
	}
}

func TestResultsOfChildrenAsTheyComeWithAReminder(t *testing.T) {
	exploreFamily(t, func(w *pawltest.World, f *family) {
		f.parent = func(ctx context.Context, _ int) (string, error) {
			g, open := pawl.Branches[string](ctx, 0), 2
			g.Go(childRun(ctx, 3).Wait)
			g.Go(childRun(ctx, 1).Wait)
			g.Go(func(ctx context.Context) (string, error) { return "remind", pawl.Sleep(ctx, "patience", 2*day) })
			g.Go(func(ctx context.Context) (string, error) { return "remind", pawl.Sleep(ctx, "patience", 30*day) })
			for got, err := range g.Results() {
				if err = cmp.Or(err, f.act(ctx, got)); err != nil {
					return "", err
				}
				if got != "remind" {
					open--
				}
				if open == 0 {
					break
				}
			}
			return "done", nil
		}
		run, _ := f.start(w)
		wantResult(w, run, 4, "done")
		f.want(w, "1", "remind", "3")
	})
}

func TestTheSuccessOfAnAbandonedChildIsUndone(t *testing.T) {
	t.Setenv("PAWL_SUSPEND_AFTER", "100h") // so that no replay finds the answer
	pawltest.Run(t, func(w *pawltest.World) {
		f := &family{child: napDays, parent: func(ctx context.Context, _ int) (string, error) {
			g := pawl.Branches[string](ctx, 0)
			g.Go(childRun(ctx, 1, undoBy("release")).Wait)
			g.Go(func(ctx context.Context) (string, error) {
				return "", cmp.Or(pawl.Sleep(ctx, "patience", time.Hour), errors.New("late"))
			})
			_, _ = g.Wait()
			return napDays(ctx, 2)
		}}
		run, _ := f.start(w)
		wantResult(w, run, 3, "2")
		f.want(w, "release")
	})
}

func TestRemindersEndWithTheChildBesideThem(t *testing.T) {
	exploreFamily(t, func(w *pawltest.World, f *family) {
		f.child = func(ctx context.Context, days int) (string, error) {
			for days == 0 {
				if err := cmp.Or(pawl.Sleep(ctx, "patience", 2*day), f.act(ctx, "remind")); err != nil {
					return "", err
				}
			}
			return napDays(ctx, days)
		}
		f.parent = func(ctx context.Context, _ int) (string, error) {
			child := childRun(ctx, 5)
			if _, err := pawl.Any(ctx, child, childRun(ctx, 0)); err != nil {
				return "", err
			}
			return child.Wait(ctx)
		}
		run, _ := f.start(w)
		wantResult(w, run, 9, "5")
		f.want(w, "remind", "remind")
	})
}

func TestAnErasureRemovesTheRecordOfAFailedDelegate(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		f := &family{parent: func(ctx context.Context, _ int) (string, error) {
			return pawl.Delegate(ctx, "order", aDepot, (*depot).Order, 1).Wait(ctx)
		}}
		f.child = func(ctx context.Context, _ int) (string, error) { return f.ship(ctx) }
		run, _ := f.start(w)
		w.Advance(time.Hour)
		_, err := w.Admin().Erase(w.Context(), "depot", "d")
		f.open.Store(true)
		wantNoError(w, cmp.Or(err, w.Admin().Redo(w.Context(), run.ID(), "", nil)))
		w.Advance(time.Hour)
		f.want(w)
	})
}

func TestARenewedChildGetsItsReportedEvents(t *testing.T) {
	exploreFamily(t, func(w *pawltest.World, f *family) {
		f.parent = func(ctx context.Context, _ int) (string, error) { return childRun(ctx, 1).Wait(ctx) }
		f.child = func(ctx context.Context, _ int) (string, error) {
			_, _ = napDays(ctx, 1)
			if _, err := f.ship(ctx); err != nil {
				return "", err
			}
			return pawl.Receive[string](ctx, "paid")
		}
		run, _ := f.start(w)
		w.Advance(time.Hour)
		wantNoError(w, pawl.Offer(w.Context(), aChild.Ref("1"), "paid", "early"))
		w.Advance(2 * day)
		f.open.Store(true)
		wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "", nil))
		wantResult(w, run, 1, "early")
	})
}
