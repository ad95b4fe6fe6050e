package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func sendNote(w *pawltest.World, n int) {
	w.Helper()
	if err := pawl.Offer(w.Context(), aFlow.Ref("a"), "note", n, pawl.Key(fmt.Sprint(n)), aFlow.OrStart(n), pawl.NextRun()); err != nil {
		w.Fatal(err)
	}
}

func TestNoteStartsTheNextRun(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		var world outside
		code := flowCode(func(ctx context.Context, first int) (string, error) {
			notes, err := pawl.ReceiveBatch[int](ctx, "note", pawl.Batch{Most: 2, Quiet: time.Hour})
			_, unsent := pawl.Act(ctx, "mail", func(ctx context.Context) (string, error) { return world.pay(ctx, fmt.Sprint(first, notes)) })
			return fmt.Sprint(notes), errors.Join(err, unsent, pawl.Sleep(ctx, "mailing", day))
		})
		hostFlow(w, &code)
		sendNote(w, 1)
		w.Advance(2 * time.Hour)
		for n := 2; n <= 4; n++ { // while it mails
			sendNote(w, n)
		}
		offer(w, "note", 9) // it belongs to the first run
		w.Advance(4 * day)
		sendNote(w, 4)
		sendNote(w, 5) // afterwards
		w.Advance(2 * day)
		wantResult(w, aFlow.Attach(w.Context(), "a"), 0, "[5]")
		w.Crash()
		wantResult(w, aFlow.Attach(w.Context(), "a"), 0, "[5]")
		world.want(w, "1 [1]", "2 [2 3]", "4 [4]", "5 [5]")
		wantEventReports(w, "9")
	}, pawltest.Failures(1))
}

// notifier sends its notes with its outcome.
type notifier struct{}

func (*notifier) Send(ctx context.Context, notes []int) (_ pawl.None, err error) {
	for _, n := range notes {
		err = errors.Join(err, pawl.Offer(ctx, aFlow.Ref("a"), "note", n, aFlow.OrStart(10*n), pawl.NextRun()))
	}
	return pawl.None{}, err
}

func TestNotesOfAMethodStartTheNextRuns(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var world outside
		code := flowCode(func(ctx context.Context, input int) (string, error) {
			n, err := pawl.Receive[int](ctx, "note")
			return "", errors.Join(err, world.act(ctx, fmt.Sprint(input+n)))
		})
		hostFlow(w, &code)
		w.Host(func(app *pawl.App) { pawl.Register[notifier](app) })
		_, err := pawl.Call(w.Context(), pawl.Actor[*notifier]("n"), (*notifier).Send, []int{1, 2, 3})
		wantNoError(w, err)
		wantEventReports(w)
		world.want(w, "11", "22", "33")
	})
}

func TestOfferStartsAtMostOneRun(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var world outside
		code := flowCode(func(ctx context.Context, n int) (string, error) { return "", world.act(ctx, fmt.Sprint("deaf ", n)) })
		hostFlow(w, &code)
		sendNote(w, 1)
		w.Advance(time.Hour)
		sendNote(w, 2)
		wantEventReports(w, "1", "2")
		world.want(w, "deaf 1", "deaf 2")
	})
}

func TestRequestWaitsForTheNextRun(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		startFlow(w, func(ctx context.Context, n int) (string, error) {
			if n == 0 {
				return "", pawl.Sleep(ctx, "nap", time.Minute)
			}
			return replySums(ctx, n)
		})
		wantReply(w, 1, 11, nil, aFlow.OrStart(10), pawl.NextRun())
	})
}

// hostClaim hosts a workflow that pays at once, or after as many days as its argument says.
func hostClaim(w *pawltest.World) *outside {
	world := &outside{}
	code := flowCode(func(ctx context.Context, days int) (string, error) {
		if days > 0 {
			if err := pawl.Sleep(ctx, "review", time.Duration(days)*day); err != nil {
				return "", err
			}
		}
		return "paid", world.act(ctx, "pay")
	})
	hostFlow(w, &code)
	return world
}

func wantCancel(w *pawltest.World, wantFound bool, opts ...pawl.CancelOption) {
	w.Helper()
	if found, err := aFlow.Cancel(w.Context(), "a", "withdrawn", opts...); found != wantFound || err != nil {
		w.Errorf("the cancel gives %v, %v; want %v", found, err, wantFound)
	}
}

func wantWithdrawn(w *pawltest.World, run *pawl.Future[string]) {
	w.Helper()
	if _, err := run.Wait(w.Context()); !errors.Is(err, pawl.ErrCanceled) || !strings.Contains(err.Error(), "withdrawn") {
		w.Errorf("the run ends with %v", err)
	}
}

func TestCancelSaysWhetherItHasFoundARun(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		world := hostClaim(w)
		wantCancel(w, false)
		run := aFlow.Start(w.Context(), "a", 1)
		w.Advance(time.Hour)
		wantCancel(w, true, pawl.OrWait())
		wantWithdrawn(w, run)
		wantCancel(w, false, pawl.OrWait())
		wantEventReports(w)
		world.want(w)
	})
}

func TestCancelWaitsForItsRun(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(context.Context) error{
		"start":   func(ctx context.Context) error { return aFlow.Start(ctx, "a", 0).Err() },
		"delayed": func(ctx context.Context) error { return aFlow.Start(ctx, "a", 0, pawl.After(time.Millisecond)).Err() },
		"call": func(ctx context.Context) error {
			_, _ = pawl.Call(ctx, aFlow.Ref("a"), aFlow.Run, 0)
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Explore(t, func(w *pawltest.World) {
				world := hostClaim(w)
				wantCancel(w, false, pawl.OrWait())
				w.Crash()
				if err := start(w.Context()); err != nil {
					w.Fatal(err)
				}
				wantWithdrawn(w, aFlow.Attach(w.Context(), "a"))
				wantEventReports(w)
				world.want(w)
			}, pawltest.Failures(1))
		})
	}
}

func TestCancelThatMissesItsRunIsReported(t *testing.T) {
	t.Parallel()
	for _, starts := range []bool{true, false} {
		pawltest.Run(t, func(w *pawltest.World) {
			if hostClaim(w); starts {
				wantResult(w, aFlow.Start(w.Context(), "a", 0), 0, "paid")
			}
			wantCancel(w, false, pawl.OrWait())
			w.Advance(8 * day)
			wantEventReports(w, `"withdrawn"`)
		})
	}
}
