package gosdk

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// request sends n to the run under the key n, and waits for up to an hour.
func request(w *pawltest.World, n int, opts ...pawl.TellOption) (int, error) {
	ctx, cancel := context.WithTimeout(w.Context(), time.Hour)
	defer cancel()
	return pawl.Request[int](ctx, aFlow.Ref("a"), "add", n, append(opts, pawl.Key(fmt.Sprint(n)))...)
}

func wantReply(w *pawltest.World, n, want int, wantErr error, opts ...pawl.TellOption) {
	w.Helper()
	if got, err := request(w, n, opts...); got != want || !errors.Is(err, wantErr) {
		w.Errorf("the request %d gets %d, %v; want %d, %v", n, got, err, want, wantErr)
	}
}

// replySums replies with the sum so far. It ends at a 0, to which it does not reply.
func replySums(ctx context.Context, sum int) (string, error) {
	for {
		q := pawl.Ask[int](ctx, "add", nil)
		n, err := q.Wait(ctx)
		if n == 0 || err != nil {
			return fmt.Sprint(sum), err
		}
		sum += n
		if err := q.Reply(ctx, sum); err != nil {
			return "", err
		}
	}
}

func TestEveryRequestGetsOneReply(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		code := replySums
		hostFlow(w, &code)
		wantReply(w, 1, 101, nil, aFlow.OrStart(100))
		w.Advance(day)
		wantReply(w, 2, 103, nil)
		wantReply(w, 1, 101, nil)
		offer(w, "add", 3) // as from a method or the outbox
		wantReply(w, 3, 106, nil)
		wantReply(w, 0, 0, pawl.ErrNoReply)
		wantReply(w, 4, 0, pawl.ErrNotFound)
		w.Crash()
		wantReply(w, 2, 103, nil)
		wantReply(w, 0, 0, pawl.ErrNoReply)
		wantReply(w, 4, 0, pawl.ErrNotFound)
		wantResult(w, aFlow.Attach(w.Context(), "a"), 0, "106")
		wantEventReports(w)
	}, pawltest.Failures(1))
}

func TestRequestOutlastsItsSender(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		code := replySums
		hostFlow(w, &code)
		wantReply(w, 1, 0, pawl.ErrOutcomeUnknown) // there is no run yet
		w.Crash()
		aFlow.Start(w.Context(), "a", 10)
		w.Advance(6 * day)
		wantReply(w, 1, 11, nil)
		w.Advance(2 * day) // the key and its reply last for as long as the run is open
		wantReply(w, 1, 11, nil)
	})
}

func TestRequestsThatARunLeavesFail(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*pawltest.World, string) error{
		"result":   func(w *pawltest.World, _ string) error { w.Advance(day); return nil },
		"cancel":   func(w *pawltest.World, _ string) error { return pawl.Cancel(w.Context(), aFlow.Ref("a"), "enough") },
		"operator": func(w *pawltest.World, id string) error { return w.Admin().Cancel(w.Context(), id, "enough") },
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
					_, _ = pawl.Receive[int](ctx, "add")
					return "", pawl.Sleep(ctx, "last", day)
				})
				wantReply(w, 1, 0, pawl.ErrOutcomeUnknown)
				wantReply(w, 2, 0, pawl.ErrOutcomeUnknown)
				offer(w, "add", 3)
				if err := end(w, run.ID()); err != nil {
					w.Fatal(err)
				}
				wantReply(w, 1, 0, pawl.ErrNoReply)
				wantReply(w, 2, 0, pawl.ErrNotFound)
				wantReply(w, 3, 0, pawl.ErrNotFound)
				wantEventReports(w, "3")
			})
		})
	}
}

func TestRequestToAParkedRunStaysOpen(t *testing.T) {
	t.Parallel()
	for name, bug := range map[string]func() error{"panic": func() error { panic("a bug") }, "error": func() error { return errors.New("a bug") }} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				code := flowCode(func(ctx context.Context, _ int) (string, error) {
					_, _ = pawl.Receive[int](ctx, "add")
					return "", bug()
				})
				hostFlow(w, &code)
				run := aFlow.Start(w.Context(), "a", 0)
				wantReply(w, 1, 0, pawl.ErrParked)
				wantReply(w, 2, 0, pawl.ErrParked)
				code = replySums
				if err := w.Admin().Resume(w.Context(), run.ID()); err != nil {
					w.Fatal(err)
				}
				wantReply(w, 2, 3, nil)
				wantReply(w, 1, 1, nil)
			})
		})
	}
}

// A release adds a reply before steps that the run has recorded. An operator lets it run, once.
func TestReleaseAddsAReply(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var world outside
		replies := false
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			q := pawl.Ask[int](ctx, "add", nil)
			n, err := q.Wait(ctx)
			if replies {
				err = q.Reply(ctx, n+1)
			}
			return "done", errors.Join(err, world.act(ctx, "pay"), pawl.Sleep(ctx, "nap", day), pawl.Sleep(ctx, "nap", day))
		})
		wantReply(w, 1, 0, pawl.ErrOutcomeUnknown)
		replies = true
		w.Advance(day)
		acceptRelease(w, run)
		wantResult(w, run, 3, "done")
		wantReply(w, 1, 2, nil)
		world.want(w, "pay")
	})
}

func TestPurgeDropsReplies(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		startFlow(w, replySums)
		wantReply(w, 1, 1, nil)
		w.Advance(day)
		if err := w.Admin().Purge(w.Context(), string(aFlow), "a"); err != nil {
			w.Fatal(err)
		}
		wantReply(w, 1, 11, nil, aFlow.OrStart(10))
	})
}

func TestMisuseOfReplies(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			q := pawl.Ask[int](ctx, "add", nil)
			early := q.Reply(ctx, 0)
			_, _ = q.Wait(ctx)
			first, second := q.Reply(ctx, 1), q.Reply(ctx, 2)
			_, withKey := pawl.Request[int](ctx, aChild.Ref("b"), "add", 1, pawl.Key("k"))
			return fmt.Sprint(errors.Is(early, pawl.ErrBadMethod), first, errors.Is(second, pawl.ErrBadMethod), errors.Is(withKey, pawl.ErrBadMethod)), nil
		})
		wantReply(w, 7, 0, pawl.ErrBadMethod, pawl.UnlessEnded())
		wantReply(w, 7, 0, pawl.ErrBadMethod, pawl.NextRun())
		wantReply(w, 7, 1, nil)
		wantResult(w, run, 0, "true <nil> true true")
	})
}

func TestRedoRepliesToAReportedEvent(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var world outside
		code := flowCode(func(ctx context.Context, _ int) (string, error) {
			return "", errors.Join(world.act(ctx, "greet", pawl.ReadStep), pawl.Sleep(ctx, "nap", time.Hour))
		})
		hostFlow(w, &code)
		run := aFlow.Start(w.Context(), "a", 0)
		offer(w, "add", 1)
		w.Advance(day)
		wantEventReports(w, "1")
		code = func(ctx context.Context, sum int) (string, error) {
			_ = world.act(ctx, "greet", pawl.ReadStep)
			return replySums(ctx, sum)
		}
		plan, err := w.Admin().PlanRedo(w.Context(), run.ID(), "greet")
		wantNoError(w, err)
		wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "greet", plan))
		wantReply(w, 1, 1, nil)
		offer(w, "add", 1)
		wantReply(w, 2, 3, nil)
	})
}
