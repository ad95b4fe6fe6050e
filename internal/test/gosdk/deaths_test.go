package gosdk

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// spotItems is the length of a loop that outlasts all kills. Each item takes a minute.
const spotItems = 60

func workAMinute(ctx context.Context) (string, error) {
	select {
	case <-time.After(time.Minute):
	case <-ctx.Done():
	}
	return "", ctx.Err()
}

func loopOfActions(ctx context.Context, _ string) (_ string, err error) {
	for i := 0; i < spotItems && err == nil; i++ {
		_, err = pawl.Act(ctx, fmt.Sprint("item ", i), workAMinute)
	}
	return "", err
}

// loopInAction saves its progress. Unless it resumes from there, each attempt dies at the same item.
func loopInAction(resumes bool) releaseWork {
	return func(ctx context.Context, _ string) (string, error) {
		return pawl.Act(ctx, "import", func(ctx context.Context) (_ string, err error) {
			first, last := 0, 1
			if resumes {
				first, err = pawl.SavedProgress[int](ctx)
				last = spotItems
			}
			for i := first; i < spotItems && err == nil; i++ {
				if err = pawl.SaveProgress(ctx, min(i, last)); err == nil {
					_, err = workAMinute(ctx)
				}
			}
			return "", err
		})
	}
}

func TestProgressClearsTheCountOfDeaths(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		work releaseWork
		want pawl.Status
	}{
		"actions":                 {loopOfActions, pawl.StatusDone},
		"saved progress":          {loopInAction(true), pawl.StatusDone},
		"the same progress again": {loopInAction(false), pawl.StatusParked},
		"the same step again": {func(ctx context.Context, _ string) (string, error) {
			if _, err := pawl.Act(ctx, "first", workAMinute); err != nil {
				return "", err
			}
			return pawl.Act(ctx, "poison", func(ctx context.Context) (string, error) { <-ctx.Done(); return "", ctx.Err() })
		}, pawl.StatusParked},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				deploy(w, "v1", func(app *pawl.App) {
					pawl.RegisterFunc(app, func(string) *releaseWorker { return &releaseWorker{work: c.work} }, pawl.MaxAttempts(4))
					pawl.RegisterWorkflow(app, aFlow, (&releaseWorker{work: c.work}).Work, pawl.MaxAttempts(4))
				})
				all := []*pawl.Future[string]{aFlow.Start(w.Context(), "a", 0), pawl.Go(w.Context(), pawl.Actor[*releaseWorker]("a"), (*releaseWorker).Work, 0)}
				for range 8 {
					w.Advance(210 * time.Second)
					w.Crash()
				}
				w.Advance(spotItems * time.Minute)
				for _, f := range all {
					in, _ := f.Status(w.Context())
					if in.Status != c.want {
						w.Errorf("%s is %s: %s; want %s", in.Type, in.Status, in.Why, c.want)
					}
					if in.Status == pawl.StatusParked {
						wantNoError(w, w.Admin().Purge(w.Context(), in.Type, "a"))
					}
				}
			})
		})
	}
}

func TestANewUploadInEachAttemptDoesNotExcuseDeathsForEver(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		deploy(w, "v1", withCode(func(ctx context.Context, _ int) (string, error) {
			return pawl.Act(ctx, "upload", func(ctx context.Context) (string, error) {
				upload, _ := pawl.SavedProgress[int](ctx)
				_ = pawl.SaveProgress(ctx, upload+1) // the attempt ends with its process anyway
				<-ctx.Done()
				return "", ctx.Err()
			})
		}))
		run := aFlow.Start(w.Context(), "a", 0)
		for range 50 {
			w.Advance(10 * time.Minute)
			w.Crash()
		}
		wantEnd(w, run, pawl.StatusParked)
	})
}
