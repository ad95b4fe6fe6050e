package pawltest_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// oneRun returns a scenario that starts a run with the time an hour ahead, and checks nothing.
func oneRun(code func(context.Context, time.Time) error) func(*pawltest.World) {
	const flow pawl.Workflow[time.Time, pawl.None] = "flow"
	return func(w *pawltest.World) {
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, flow, func(ctx context.Context, in time.Time) (pawl.None, error) { return pawl.None{}, code(ctx, in) })
		})
		flow.Start(w.Context(), "a", time.Now().Add(time.Hour)) //nolint:forbidigo // the time is virtual
		w.Advance(2 * time.Hour)
	}
}

func doStep(ctx context.Context, name string, effect func()) error {
	_, err := pawl.Act(ctx, name, func(context.Context) (int, error) { effect(); return 0, nil })
	return err
}

func TestExploreReplaysAfterEachStep(t *testing.T) {
	t.Parallel()
	var done int
	var begins []int // the number of steps that were done at each beginning of the code
	scenario := func(w *pawltest.World) {
		done, begins = 0, nil
		oneRun(func(ctx context.Context, _ time.Time) (err error) {
			begins = append(begins, done)
			for i := 0; i < 3 && err == nil; i++ {
				err = doStep(ctx, "count", func() { done++ })
			}
			return err
		})(w)
	}
	report, _, schedules := pawltest.Find(t, scenario, pawltest.Failures(0), pawltest.Schedules(1))
	if want := []int{0, 1, 2, 3}; report != "" || !slices.Equal(begins, want) {
		t.Errorf("the code begins after %v steps, want %v\n%s", begins, want, report)
	}
	if schedules != 2 {
		t.Errorf("%d schedules, want one without replays and one with them", schedules)
	}
}

func TestExploreFindsAReadThatTheLastStepChanges(t *testing.T) {
	t.Parallel()
	scenario := func(w *pawltest.World) {
		sent := false
		oneRun(func(ctx context.Context, _ time.Time) error {
			if sent {
				return nil
			}
			return doStep(ctx, "mail", func() { sent = true })
		})(w)
	}
	report, _ := pawltest.Summary(t, scenario, pawltest.Failures(0))
	for _, want := range []string{"is parked", `"mail"`, "is replayed from its top", "pawlvet"} {
		if !strings.Contains(report, want) {
			t.Fatalf("the report lacks %q:\n%s", want, report)
		}
	}
	if timeline, _ := pawltest.Replay(t, "1+replays", scenario); !strings.Contains(timeline, "is parked") {
		t.Errorf("the schedule alone does not park the run:\n%s", timeline)
	}
	if err := pawltest.CheckSchedule("1+replays"); err != nil {
		t.Error(err)
	}
}

func TestExploreLetsAReleaseParkARun(t *testing.T) {
	t.Parallel()
	const flow pawl.Workflow[int, int] = "flow"
	for _, inPlace := range []bool{false, true} {
		pawltest.Explore(t, func(w *pawltest.World) {
			name := "old"
			register := func(app *pawl.App) {
				pawl.RegisterWorkflow(app, flow, func(ctx context.Context, _ int) (int, error) { return 0, pawl.Sleep(ctx, name, time.Hour) })
			}
			old := w.Host(register)
			flow.Start(w.Context(), "a", 0)
			w.Advance(10 * time.Minute)
			old.Kill()
			if name = "new"; inPlace {
				old.Restart()
			} else {
				w.Host(register)
			}
			w.Advance(time.Hour)
			if timeline := w.Timeline(); !strings.Contains(timeline, "is parked") {
				w.Error("the renamed sleep has not parked the run")
			}
		}, pawltest.Failures(0))
	}
}

func TestReplaysAfterEachStepKeepTheResult(t *testing.T) {
	t.Parallel()
	const parent, child pawl.Workflow[int, int] = "parent", "child"
	pawltest.Explore(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) {
			pawl.Register[Cell](app)
			pawl.RegisterWorkflow(app, child, func(ctx context.Context, n int) (int, error) { return n, doStep(ctx, "work", func() {}) })
			pawl.RegisterWorkflow(app, parent, func(ctx context.Context, n int) (int, error) {
				g := pawl.Branches[int](ctx, 2)
				g.Go(func(ctx context.Context) (int, error) {
					return pawl.Call(ctx, pawl.Actor[*Cell]("a"), (*Cell).Set, n)
				})
				g.Go(func(ctx context.Context) (int, error) { return 0, doStep(ctx, "second", func() {}) })
				g.Go(func(ctx context.Context) (int, error) { return 0, pawl.Sleep(ctx, "third", time.Second) })
				_, err := g.Wait()
				if err == nil && pawl.Patched(ctx, "race") {
					_, err = pawl.Any(ctx, child.Delegate(ctx, "c", n), pawl.Ask[int](ctx, "never", nil))
				}
				return n, errors.Join(err, doStep(ctx, "last", func() {}))
			})
		})
		if got, err := parent.Start(w.Context(), "a", 7).Wait(w.Context()); got != 7 || err != nil {
			w.Errorf("the run gives %d, %v; want 7", got, err)
		}
	}, pawltest.Failures(1))
}

func TestExploreFindsAnEarlyReturnByTheClock(t *testing.T) {
	t.Parallel()
	refresh := func(now func(context.Context) time.Time) func(*pawltest.World) {
		return oneRun(func(ctx context.Context, expiry time.Time) error {
			if !now(ctx).Before(expiry) {
				return nil
			}
			if err := pawl.SleepUntil(ctx, "expiry", expiry); err != nil {
				return err
			}
			return doStep(ctx, "refresh", func() {})
		})
	}
	if report, failed := pawltest.Summary(t, refresh(func(context.Context) time.Time { return time.Now() })); !failed || !strings.Contains(report, `"expiry"`) { //nolint:forbidigo // the slip under test
		t.Errorf("with time.Now the report does not name the sleep:\n%s", report)
	}
	if report, failed := pawltest.Summary(t, refresh(pawl.Now)); failed {
		t.Errorf("with pawl.Now the test fails:\n%s", report)
	}
}
