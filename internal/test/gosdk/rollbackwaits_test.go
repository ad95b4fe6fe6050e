package gosdk

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/pawltest"
)

// These tests use the default of PAWL_SUSPEND_AFTER. With that of the test kit, a run leaves memory at each wait anyway.

var errBadRelease = errors.New("the release has the wrong address")

// releaseWork is the code of a workflow or a method in a release.
type releaseWork func(ctx context.Context, version string) (string, error)

type releaseWorker struct {
	version string
	work    releaseWork
}

func (r *releaseWorker) Work(ctx context.Context, _ int) (string, error) {
	return r.work(ctx, r.version)
}

// deployCanary starts v1 and v2, and makes v2 current.
func deployCanary(w *pawltest.World, work releaseWork) {
	for _, version := range []string{"v1", "v2"} {
		deploy(w, version, func(app *pawl.App) {
			pawl.RegisterFunc(app, func(string) *releaseWorker { return &releaseWorker{version, work} }, pawl.ActionsOnly())
			pawl.RegisterWorkflow(app, aFlow, (&releaseWorker{version, work}).Work)
		})
	}
	wantNoError(w, w.Admin().UseRelease(w.Context(), "v2"))
}

// failOnV2 is an action whose attempts take some time on v2, and then fail.
func failOnV2(t *testing.T, name string, takes, wait time.Duration, opts ...pawl.ActOption) releaseWork {
	return func(ctx context.Context, version string) (string, error) {
		return pawl.Act(ctx, name, func(ctx context.Context) (string, error) {
			if version != "v2" {
				return version, nil
			}
			select {
			case <-time.After(takes):
			case <-ctx.Done():
				t.Error("a try is cut off")
			}
			return "", pawl.RetryAfter(errBadRelease, wait)
		}, opts...)
	}
}

// inParallelWork uses branches in a run, and goroutines in a method.
func inParallelWork(first, second releaseWork) releaseWork {
	return func(ctx context.Context, version string) (string, error) {
		if dispatch.From(ctx).Run() == nil {
			other := make(chan error)
			go func() { _, err := first(ctx, version); other <- err }()
			_, err := second(ctx, version)
			return version, errors.Join(err, <-other)
		}
		branches := pawl.Branches[string](ctx, 2)
		for _, work := range []releaseWork{first, second} {
			branches.Go(func(ctx context.Context) (string, error) { return work(ctx, version) })
		}
		_, err := branches.Wait()
		return version, err
	}
}

func TestWaitingWorkFollowsTheCurrentRelease(t *testing.T) {
	t.Setenv("PAWL_SUSPEND_AFTER", "2m")
	works := map[string]releaseWork{
		"long waits": failOnV2(t, "pay", 0, 7*time.Second),
		"no waits":   failOnV2(t, "pay", 7*time.Second, 0),
		"a limit":    failOnV2(t, "pay", 7*time.Second, time.Second, pawl.Limit{Name: "bank", AtOnce: 1}),
		"a timer": func(ctx context.Context, version string) (string, error) {
			ctx, cancel := context.WithTimeout(ctx, day)
			defer cancel()
			return failOnV2(t, "pay", 0, time.Second)(ctx, version)
		},
		"tries that overlap": inParallelWork(failOnV2(t, "pay", 7001*time.Millisecond, 0), failOnV2(t, "ship", 11*time.Second, 0)),
		"attempts": func(_ context.Context, version string) (string, error) {
			if version == "v2" {
				return "", pawl.RetryAfter(errBadRelease, 7*time.Second)
			}
			return version, nil
		},
	}
	for name, work := range works {
		t.Run(name+", use", func(t *testing.T) { wantMovedBy(t, work, (*pawl.Admin).UseRelease, "v1") })
		t.Run(name+", bar", func(t *testing.T) { wantMovedBy(t, work, (*pawl.Admin).Bar, "v2") })
	}
}

func wantMovedBy(t *testing.T, work releaseWork, command func(*pawl.Admin, context.Context, string) error, version string) {
	pawltest.Run(t, func(w *pawltest.World) {
		deployCanary(w, work)
		var all []*pawl.Future[string]
		for n := range 3 {
			all = append(all, aFlow.Start(w.Context(), fmt.Sprint(n), 0), pawl.Go(w.Context(), pawl.Actor[*releaseWorker](fmt.Sprint(n/2)), (*releaseWorker).Work, 0))
		}
		w.Advance(30 * time.Second)
		wantNoError(w, command(w.Admin(), w.Context(), version))
		w.Advance(15 * time.Second)
		for _, f := range all {
			if in, _ := f.Status(w.Context()); in.Status != pawl.StatusDone {
				w.Fatalf("after the roll-back, %s is %s: %s", in.Type, in.Status, in.Why)
			}
		}
	})
}

func TestARunThatOnlyTheCanaryFitsReturnsOnce(t *testing.T) {
	t.Setenv("PAWL_SUSPEND_AFTER", "2m")
	pawltest.Run(t, func(w *pawltest.World) {
		var attempts atomic.Int32
		o := &outside{}
		deployCanary(w, func(ctx context.Context, version string) (string, error) {
			attempts.Add(1)
			err := o.act(ctx, version)
			for i := 0; i < 20 && err == nil; i++ {
				err = pawl.Sleep(ctx, "nap", time.Minute)
			}
			return version, err
		})
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(90 * time.Second)
		wantNoError(w, w.Admin().UseRelease(w.Context(), "v1"))
		w.Advance(time.Second)
		before := attempts.Load()
		w.Advance(10 * time.Minute)
		if before < 3 || attempts.Load() != before {
			w.Errorf("the run has had %d attempts, and later %d; want a try on v1, and then a stay on v2", before, attempts.Load())
		}
		wantResult(w, run, 1, "v2")
		o.want(w, "v2")
	})
}

func TestAMethodMovesBackWithoutRepeatingItsCall(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		clerk := pawl.Actor[*releaseClerk]("a")
		deployClerks(w, "clerks")
		deployCanary(w, func(ctx context.Context, version string) (string, error) {
			if _, err := pawl.Call(ctx, clerk, (*releaseClerk).Serve, 0); err != nil {
				return "", err
			}
			return failOnV2(t, "pay", 0, 7*time.Second)(ctx, version)
		})
		call := pawl.Go(w.Context(), pawl.Actor[*releaseWorker]("a"), (*releaseWorker).Work, 0)
		w.Advance(time.Minute)
		wantNoError(w, w.Admin().UseRelease(w.Context(), "v1"))
		w.Advance(time.Minute)
		if got, err := pawl.Call(w.Context(), clerk, (*releaseClerk).Look, 0); got.Calls != 1 {
			w.Errorf("the clerk has had %d calls, %v; want 1", got.Calls, err)
		}
		if version, err := call.Wait(w.Context()); version != "v1" || err != nil {
			w.Errorf("the method gives %q, %v", version, err)
		}
	})
}

func TestAPlainMethodRunsAgainInOrderToMove(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		for _, version := range []string{"v1", "v2"} {
			deploy(w, version, func(app *pawl.App) {
				pawl.RegisterFunc(app, func(string) *releaseWorker { return &releaseWorker{version, failOnV2(t, "pay", 0, 47*time.Second)} })
			})
		}
		wantNoError(w, w.Admin().UseRelease(w.Context(), "v2"))
		call := pawl.Go(w.Context(), pawl.Actor[*releaseWorker]("a"), (*releaseWorker).Work, 0)
		w.Advance(time.Second)
		wantNoError(w, w.Admin().UseRelease(w.Context(), "v1"))
		wantEnd(w, call, pawl.StatusDone)
	})
}
