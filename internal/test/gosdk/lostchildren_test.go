package gosdk

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const (
	mirrorOwner  pawl.Workflow[int, string]    = "owner"
	mirrorPass   pawl.Workflow[string, string] = "pass"
	mirrorUnlock pawl.UndoFunc[string, string] = "unlock"
)

// mirror is a partner whose work stops only some minutes after an interruption.
type mirror struct {
	mu     sync.Mutex
	events []string
}

func (m *mirror) note(event string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.events = append(m.events, event)
}

func (m *mirror) copy(ctx context.Context, how string) (string, error) {
	<-ctx.Done()
	<-time.After(5 * time.Minute)
	if m.note("stopped"); how == "succeeds" {
		return "copied", nil
	}
	return "", ctx.Err()
}

func (m *mirror) pass(ctx context.Context, how string) (string, error) {
	nothing := func(context.Context, string) (string, error) { return "", nil }
	switch how {
	case "sleeps":
		return "", pawl.Sleep(ctx, "rest", 30*time.Minute)
	case "wins":
		return "", pawl.Sleep(ctx, "rest", time.Second)
	case "fails":
		_ = pawl.Sleep(ctx, "rest", time.Second)
		return "", errTokenExpired
	case "locks":
		_, _ = pawl.ActOn(ctx, "lock", nothing, "", mirrorUnlock.Finally())
	case "has an undo":
		_, _ = pawl.ActOn(ctx, "lock", nothing, "", mirrorUnlock.Undo())
	case "cleans up":
		defer pawl.CleanUp(ctx, func(ctx context.Context) error {
			_, err := pawl.ActOn(ctx, "delete", nothing, "")
			return err
		})
	case "delegates": // the error of the first grandchild ends the wait for the second
		g := pawl.Branches[string](ctx, 0)
		g.Go(mirrorPass.Delegate(ctx, "first", "sleeps").Wait)
		g.Go(mirrorPass.Delegate(ctx, "second", "copies").Wait)
		_, err := g.Wait()
		return "", err
	case "abandons":
		ctx, cancel := context.WithCancel(ctx)
		g := pawl.Branches[string](ctx, 0)
		g.Go(func(ctx context.Context) (string, error) { return m.pass(ctx, "copies") })
		_ = pawl.Sleep(ctx, "rest", time.Second)
		cancel()
		_, _ = g.Wait()
		return "", nil
	case "undeclared":
		return pawl.ActOn(ctx, "copy", m.copy, how)
	}
	return pawl.ActOn(ctx, "copy", m.copy, how, pawl.RepeatStep)
}

// host runs a wait for the first of some children and a timer of a minute.
func (m *mirror) host(w *pawltest.World, children []string) *pawl.Future[string] {
	w.Host(func(app *pawl.App) {
		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: time.Hour})
		pawl.RegisterWorkflow(app, mirrorPass, m.pass)
		pawl.RegisterUndo(app, mirrorUnlock, func(context.Context, string, string, *string) error {
			<-time.After(5 * time.Minute)
			m.note("unlocked")
			return nil
		})
		pawl.RegisterWorkflow(app, mirrorOwner, func(ctx context.Context, _ int) (string, error) {
			parts := []pawl.Awaitable{pawl.Timer(ctx, "pause", pawl.After(time.Minute))}
			for i, how := range children {
				child := mirrorPass
				if how == "has no host" {
					child = "elsewhere"
				}
				if parts = append(parts, child.Delegate(ctx, fmt.Sprint(i), how, pawl.RepeatStep)); how == "leaves alone" {
					_ = pawl.Sleep(ctx, "stagger", time.Second)
				}
			}
			first, err := pawl.Any(ctx, parts...)
			if err != nil {
				return "", err
			}
			return pawl.Act(ctx, "next", func(context.Context) (string, error) {
				m.note(fmt.Sprint("first ", slices.Index(parts, first)))
				return "", nil
			})
		})
	})
	return mirrorOwner.Start(w.Context(), "ann", 0)
}

func TestAnyWaitsForItsLostChildren(t *testing.T) {
	for _, c := range []struct {
		children, want string
		minutes        time.Duration
		reports        int
	}{
		{"copies", "stopped, first 0", 7, 0},
		{"succeeds", "stopped, first 0", 7, 0},
		{"locks", "stopped, unlocked, first 0", 12, 0},
		{"has an undo", "stopped, first 0, unlocked", 12, 0},
		{"delegates", "stopped, first 0", 7, 0},
		{"copies, wins", "stopped, first 2", 7, 0},
		{"copies, fails", "stopped, first 2", 7, 0},
		{"leaves alone, leaves alone", "stopped, stopped, first 0", 7, 0},
		{"has no host", "first 0", 2, 0},
		{"abandons", "stopped, first 0", 7, 0},
		{"undeclared", "stopped, first 0", 7, 1},
		{"cleans up", "stopped, first 0", 7, 1},
	} {
		t.Run(c.children, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				m := &mirror{}
				m.host(w, strings.Split(c.children, ", "))
				w.Advance(c.minutes * time.Minute)
				if got, left := strings.Join(m.events, ", "), w.Pending(); got != c.want || len(left) != c.reports {
					w.Errorf("got %q, want %q and %d reports; left: %+v", got, c.want, c.reports, left)
				}
			})
		})
	}
}

func TestTheWaitForLostChildrenOutlastsACrash(t *testing.T) {
	for children, want := range map[string]string{"locks": "first 0", "locks, wins": "first 2", "locks, fails": "first 2"} {
		pawltest.Run(t, func(w *pawltest.World) {
			m := &mirror{}
			m.host(w, strings.Split(children, ", "))
			for range 3 {
				w.Advance(2 * time.Minute)
				w.Crash()
			}
			w.Advance(3 * time.Hour)
			if got := strings.Join(m.events, ", "); !strings.HasSuffix(got, "unlocked, "+want) || len(w.Pending()) > 0 {
				w.Errorf("%s: got %q; left: %+v", children, got, w.Pending())
			}
		})
	}
}

func TestACancelEndsTheWaitForTheFinallyOfALostChild(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		run := (&mirror{}).host(w, []string{"locks"})
		w.Advance(7 * time.Minute)
		_, err := mirrorOwner.Cancel(w.Context(), "ann", "closed")
		wantNoError(w, err)
		w.Advance(time.Second)
		if in, err := run.Status(w.Context()); in.Status != pawl.StatusCanceled {
			w.Errorf("the run is %s: %v", in.Status, err)
		}
		w.Advance(time.Hour)
	})
}

func TestAnAbandonedRepeatStepLeavesNoReport(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		(&mirror{}).host(w, nil)
		run := mirrorPass.Start(w.Context(), "bo", "abandons")
		w.Advance(time.Hour)
		if wantEnd(w, run, pawl.StatusDone); len(w.Pending()) > 0 {
			w.Errorf("left: %+v", w.Pending())
		}
	})
}
