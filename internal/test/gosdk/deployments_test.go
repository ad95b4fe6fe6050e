package gosdk

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// releaseClerk counts its calls, and says which release it is.
type releaseClerk struct {
	version string
	calls   pawl.Value[int]
}

type clerkReceipt struct {
	Version string
	Calls   int
}

func (c *releaseClerk) Serve(ctx context.Context, _ int) (clerkReceipt, error) {
	c.calls.Set(ctx, c.calls.Get(ctx)+1)
	return c.Look(ctx, 0)
}

func (c *releaseClerk) Look(ctx context.Context, _ int) (clerkReceipt, error) {
	return clerkReceipt{c.version, c.calls.Get(ctx)}, nil
}

func deployClerks(w *pawltest.World, version string) *pawltest.Component {
	return deploy(w, version, func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *releaseClerk { return &releaseClerk{version: version} }, pawl.ReadOnly((*releaseClerk).Look))
	})
}

func TestABarredReleaseRunsNoMethod(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		want := func(id string, m func(*releaseClerk, context.Context, int) (clerkReceipt, error), want clerkReceipt) {
			w.Helper()
			if got, err := pawl.Call(w.Context(), pawl.Actor[*releaseClerk](id), m, 0); got != want || err != nil {
				w.Errorf("the clerk %s gives %v, %v; want %v", id, got, err, want)
			}
		}
		good := deployClerks(w, "good")
		good.Drain()
		deployClerks(w, "bad")
		want("a", (*releaseClerk).Serve, clerkReceipt{"bad", 1})
		good.Restart()
		wantNoError(w, w.Admin().Bar(w.Context(), "bad"))
		want("a", (*releaseClerk).Look, clerkReceipt{"good", 1})
		want("a", (*releaseClerk).Serve, clerkReceipt{"good", 2})
		for _, id := range []string{"b", "c", "d"} {
			want(id, (*releaseClerk).Serve, clerkReceipt{"good", 1})
		}
		good.Drain()
		waiting := pawl.Go(w.Context(), pawl.Actor[*releaseClerk]("a"), (*releaseClerk).Serve, 0)
		w.Advance(time.Second)
		if in, _ := waiting.Status(w.Context()); in.Status != pawl.StatusQueued {
			w.Errorf("while only the barred release is up, a call is %s", in.Status)
		}
		wantNoError(w, w.Admin().Unbar(w.Context(), "bad"))
		want("a", (*releaseClerk).Serve, clerkReceipt{"bad", 4})
	})
}

// deployLocks starts a release whose runs hold a lock for a day. Its undo function pays the version.
func deployLocks(w *pawltest.World, o *outside, version string) {
	deploy(w, version, func(app *pawl.App) {
		pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
			if _, err := pawl.Act(ctx, "lock", func(context.Context) (int, error) { return 0, nil }, unlockDigest.Finally()); err != nil {
				return "", err
			}
			return "", pawl.Sleep(ctx, "work", day)
		})
		pawl.RegisterUndo(app, unlockDigest, func(ctx context.Context, _ pawl.None, _ string, _ *pawl.None) error {
			_, err := o.pay(ctx, version)
			return err
		})
	})
}

func TestABarredReleaseRunsNoUndoFunction(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		deployLocks(w, o, "good")
		deployLocks(w, o, "bad")
		for _, id := range []string{"a", "b", "c", "d"} {
			aFlow.Start(w.Context(), id, 0)
		}
		w.Advance(time.Hour)
		wantNoError(w, w.Admin().Bar(w.Context(), "bad"))
		w.Advance(day)
		o.want(w, "good", "good", "good", "good")
	})
}

func TestAnOldReplicaDoesNotSetAScheduleBack(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		clerk := pawl.Actor[*releaseClerk]("a")
		set := func(c *pawltest.Component, every, want time.Duration) {
			w.Helper()
			if c != nil {
				wantNoError(w, pawl.Schedule(c.App().Context(w.Context()), clerk, "report", (*releaseClerk).Serve, 0, pawl.Every(every)))
			}
			w.Advance(time.Minute)
			if list, err := pawl.Schedules(w.Context(), clerk); len(list) != 1 || list[0].Every != want {
				w.Errorf("the reminders are %+v, %v; want one every %v", list, err, want)
			}
		}
		old := deployClerks(w, "v1")
		set(old, time.Hour, time.Hour)
		next := deployClerks(w, "v2")
		set(next, day, day)
		old.Kill()
		old.Restart()
		set(old, time.Hour, day)
		w.Advance(3 * time.Hour)

		next.Drain() // a roll-back
		set(nil, 0, time.Hour)
		if got, err := pawl.Call(w.Context(), clerk, (*releaseClerk).Look, 0); got.Calls != 0 || err != nil {
			w.Errorf("the old schedule has made up for the time of the new one: %v, %v", got, err)
		}

		next.Restart()
		set(next, day, day)
		set(old, time.Hour, time.Hour) // it has not restarted, so a user has asked for that
		set(next, day, day)
		old.Kill()
		old.Restart()
		set(old, 2*time.Hour, 2*time.Hour) // as for a schedule that no release has replaced
		wantNoError(w, pawl.Unschedule(w.Context(), clerk, "report"))
	})
}
