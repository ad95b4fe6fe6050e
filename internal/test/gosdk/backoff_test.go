package gosdk

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// job is an actor whose methods are the test's function.
type job struct {
	run func(context.Context) (string, error)
}

func (j *job) Run(ctx context.Context, _ pawl.None) (string, error)   { return j.run(ctx) }
func (j *job) Other(ctx context.Context, _ pawl.None) (string, error) { return j.run(ctx) }

var aJob, errBusy = pawl.Actor[*job]("j"), errors.New("busy")

func isBusy(err error) bool { return errors.Is(err, errBusy) }

func hostJob(w *pawltest.World, run func(context.Context) (string, error), opts ...pawl.TypeOption) {
	w.Host(func(app *pawl.App) { pawl.RegisterFunc(app, func(string) *job { return &job{run} }, opts...) })
}

func TestPolicyOfAnAction(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var began []time.Time
		hostJob(w, func(ctx context.Context) (string, error) {
			return pawl.Act(ctx, "charge", func(ctx context.Context) (string, error) {
				if began = append(began, time.Now()); len(began) == 1 {
					<-ctx.Done()
					return "too late", nil
				}
				return "", errBusy
			}, pawl.Backoff{Attempts: 3, First: time.Second, Timeout: time.Minute}.On(isBusy))
		})
		_, err := pawl.Call(w.Context(), aJob, (*job).Run, pawl.None{})
		if len(began) != 3 || !pawl.OutcomeUnknown(err) || !strings.Contains(err.Error(), "after try 3: busy") {
			t.Fatalf("%d tries: %v", len(began), err)
		}
		if first, second := began[1].Sub(began[0]).Round(time.Second), began[2].Sub(began[1]).Round(time.Second); first != 61*time.Second || second != 2*time.Second {
			t.Errorf("the tries are %v and %v apart", first, second)
		}
	})
}

func TestPolicyOfAMethod(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		runs := 0
		hostJob(w, func(ctx context.Context) (string, error) {
			if runs++; pawl.Attempt(ctx) == 1 {
				return "", errBusy
			}
			if <-ctx.Done(); !errors.Is(ctx.Err(), context.DeadlineExceeded) {
				t.Errorf("the context has ended with %v", ctx.Err())
			}
			return "too late", nil
		}, pawl.Retried((*job).Run, pawl.Backoff{Attempts: 3, Timeout: time.Minute}.On(isBusy)))
		if _, err := pawl.Call(w.Context(), aJob, (*job).Run, pawl.None{}); runs != 3 || !errors.Is(err, pawl.ErrExpired) {
			t.Errorf("%d attempts: %v", runs, err)
		}
		if _, err := pawl.Call(w.Context(), aJob, (*job).Other, pawl.None{}); runs != 4 || err == nil {
			t.Errorf("a method without a policy: %d attempts: %v", runs-3, err)
		}
	})
}

// Whatever fails, the requests that get their error are three. Others may die with their process.
func TestAttemptsOverFailures(t *testing.T) {
	t.Parallel()
	for name, opts := range map[string][]pawltest.Option{"in memory": nil, "at rest": {pawltest.Rests()}} {
		t.Run(name, func(t *testing.T) {
			pawltest.Explore(t, func(w *pawltest.World) {
				requests, keys := 0, map[string]bool{}
				hostJob(w, func(ctx context.Context) (string, error) {
					return pawl.Act(ctx, "charge", func(ctx context.Context) (string, error) {
						requests, keys[pawl.StepID(ctx)] = requests+1, true
						return "", pawl.Retry(errBusy)
					}, pawl.Backoff{Attempts: 3})
				}, pawl.RetryErrors(pawl.Backoff{}))
				_, err := pawl.Call(w.Context(), aJob, (*job).Run, pawl.None{})
				if requests < 3 || requests > 4 || len(keys) != 1 || !pawl.OutcomeUnknown(err) {
					w.Errorf("%d requests with %d keys: %v", requests, len(keys), err)
				}
			}, append(opts, pawltest.Failures(1))...)
		})
	}
}

// Each opening of the directory finds the count and the time in its checkpoint.
func TestAttemptsOverRestarts(t *testing.T) {
	t.Parallel()
	dir, id := t.TempDir(), ""
	var requests atomic.Int32
	charge := func(ctx context.Context) (string, error) {
		return pawl.Act(ctx, "charge", func(context.Context) (string, error) {
			requests.Add(1)
			return "", pawl.RetryAfter(errBusy, time.Hour)
		}, pawl.Backoff{Attempts: 3})
	}
	for opening := 1; opening <= 3; opening++ {
		app, ctx := openIn(t, dir, pawl.Config{}, func(app *pawl.App) { pawl.RegisterFunc(app, func(string) *job { return &job{charge} }) })
		if id == "" {
			id = pawl.Go(ctx, aJob, (*job).Run, pawl.None{}).ID()
		} else if err := app.Admin().TryNow(ctx, id); err != nil {
			t.Fatal(err)
		}
		var in pawl.Invocation
		for in.Tries != opening && in.Status != pawl.StatusFailed && t.Context().Err() == nil {
			runtime.Gosched()
			in, _ = app.Admin().Invocation(ctx, id)
		}
		if n := int(requests.Load()); n != opening || (in.Action == "charge") != (opening < 3) {
			t.Fatalf("%d requests in %d openings: %+v", n, opening, in)
		}
		if err := app.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
