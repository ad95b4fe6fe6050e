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

func wantBegan(w *pawltest.World, want bool, in int, opts ...pawl.TellOption) {
	w.Helper()
	if began, err := aFlow.Start(w.Context(), "a", in, opts...).Began(); began != want || err != nil {
		w.Fatalf("the start with %d has begun a run: %v, %v; want %v", in, began, err, want)
	}
}

// leaveStart makes a start that has to wait, and does not wait with it.
func leaveStart(w *pawltest.World, in int, key string) {
	w.Helper()
	ctx, cancel := context.WithTimeout(w.Context(), time.Minute)
	defer cancel()
	wantStartError(ctx, w, pawl.ErrOutcomeUnknown, in, key)
}

func wantStartError(ctx context.Context, w *pawltest.World, want error, in int, key string) {
	w.Helper()
	if _, err := aFlow.Start(ctx, "a", in, pawl.NewRun(key)).Began(); !errors.Is(err, want) {
		w.Fatalf("the start with the key %q gives %v, want %v", key, err, want)
	}
}

func offerNote(w *pawltest.World, n int) {
	w.Helper()
	wantNoError(w, pawl.Offer(w.Context(), aFlow.Ref("a"), "note", n))
}

// hostPlans hosts a workflow that enrols its input, makes a tail call, and ends an hour later. After a cancel it cleans up for an hour.
func hostPlans(w *pawltest.World, opts ...pawl.TypeOption) *outside {
	o := &outside{}
	w.Host(func(app *pawl.App) {
		pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, n int) (string, error) {
			if n < 0 {
				err := pawl.Sleep(ctx, "term", time.Hour)
				if err != nil {
					_ = pawl.CleanUp(ctx, func(ctx context.Context) error { return pawl.Sleep(ctx, "notice", time.Hour) })
				}
				return fmt.Sprint(-n), err
			}
			if err := o.act(ctx, fmt.Sprint("plan ", n)); err != nil {
				return "", err
			}
			return pawl.TailSelf(ctx, aFlow.Run, -n)
		}, opts...)
	})
	return o
}

func TestStartSaysWhetherItHasBegunARun(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := hostPlans(w)
		for range 3 { // the run is new, on disk, and ended
			wantBegan(w, true, 1, pawl.Key("k"))
			wantBegan(w, false, 2)
			wantBegan(w, false, 2, pawl.Key("other"))
			w.Advance(40 * time.Minute)
			w.Crash()
		}
		w.Advance(8 * day)
		wantBegan(w, true, 3)
		wantBegan(w, false, 3)
		w.Advance(day)
		o.want(w, "plan 1", "plan 3")
	})
}

func TestNewRunBeginsOnceForEachKey(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := hostPlans(w, pawl.Keep(30*day))
		for range 2 {
			wantBegan(w, true, 1, pawl.NewRun("1"))
			wantBegan(w, false, 2, pawl.NewRun("2"))
			w.Advance(day)
			wantBegan(w, true, 3, pawl.NewRun("3"))
			w.Advance(day)
			w.Crash()
		}
		w.Advance(20 * day) // the run outlasts its key
		wantBegan(w, true, 3, pawl.NewRun("3"))
		if got, err := aFlow.Start(w.Context(), "a", 4, pawl.NewRun("4")).Wait(w.Context()); got != "4" {
			w.Errorf("the result is %q, %v", got, err)
		}
		o.want(w, "plan 1", "plan 3", "plan 4")
	})
}

func TestNewRunWaitsForACanceledRun(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := hostPlans(w)
		wantBegan(w, true, 1)
		w.Advance(time.Minute)
		wantCancel(w, true)
		leaveStart(w, 2, "2")
		wantBegan(w, false, 3, pawl.NewRun("3"))
		w.Advance(day)
		o.want(w, "plan 1", "plan 2")
	})
}

func TestNewRunWaitsForUndosAndGetsOnlyLaterEvents(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var d lockedDigest
		d.jammed.Store(true)
		d.host(w)
		wantBegan(w, true, 0)
		offerNote(w, 1)
		w.Advance(day)
		undo := w.Pending()[0].ID
		offerNote(w, 2)
		leaveStart(w, 0, "k")
		offerNote(w, 3)
		w.Crash()
		w.Advance(20 * day)
		d.want(w, "lock", "mail 1")
		d.jammed.Store(false)
		wantNoError(w, w.Admin().Resume(w.Context(), undo))
		w.Advance(day)
		wantBegan(w, true, 0, pawl.NewRun("k"))
		d.want(w, "lock", "mail 1", "unlock", "lock", "mail 3", "unlock")
		wantEventReports(w, "2")
	})
}

func TestCancelWithdrawsTheStartOfANewRun(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var d lockedDigest
		d.host(w)
		sendNote(w, 1)
		w.Advance(90 * time.Minute)
		leaveStart(w, 2, "k")
		offerNote(w, 3)
		wantCancel(w, true)
		w.Advance(day)
		wantStartError(w.Context(), w, pawl.ErrCanceled, 2, "k")
		d.want(w, "lock", "mail 1", "unlock")
		wantEventReports(w, "2", "3")
	})
}

func TestNewRunReportsTheFailedRun(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var d lockedDigest
		d.host(w)
		sendNote(w, 13)
		w.Advance(day)
		wantBegan(w, true, 0, pawl.NewRun("k"), pawl.Within(time.Minute))
		w.Advance(day)
		if reports := w.Pending(); len(reports) != 1 || !strings.Contains(reports[0].Why, "no such address") {
			w.Fatalf("the reports are %+v", reports)
		}
		wantNoError(w, w.Admin().Skip(w.Context(), w.Pending()[0].ID))
	})
}

func TestNewRunMeetsAWaitingCancelADelayAndAnErasure(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := hostPlans(w)
		wantCancel(w, false, pawl.OrWait())
		wantBegan(w, true, 1, pawl.NewRun("1"))
		wantBegan(w, true, 2, pawl.NewRun("2"), pawl.After(day), pawl.Within(2*time.Hour))
		w.Advance(day / 2)
		o.want(w)
		w.Advance(day)
		_, err := w.Admin().Erase(w.Context(), string(aFlow), "a")
		wantNoError(w, err)
		wantStartError(w.Context(), w, pawl.ErrKeyReused, 2, "2")
		w.Advance(day)
		o.want(w, "plan 2")
	})
}

func TestWorkflowAsksForANewRunAndGetsNoResult(t *testing.T) {
	t.Parallel()
	const upgrade pawl.Workflow[int, bool] = "upgrade"
	pawltest.Run(t, func(w *pawltest.World) {
		o := hostPlans(w)
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, upgrade, func(ctx context.Context, n int) (bool, error) {
				f := aFlow.Start(ctx, "a", n, pawl.NewRun("k"))
				began, _ := f.Began()
				_, noResult := f.Wait(ctx)
				return began && errors.Is(noResult, pawl.ErrBadMethod), pawl.Sleep(ctx, "beyond the key", 20*day)
			})
		})
		wantBegan(w, true, 1)
		w.Advance(day)
		f := upgrade.Start(w.Context(), "u", 2)
		w.Advance(21 * day)
		if refused, err := f.Wait(w.Context()); !refused || err != nil {
			w.Errorf("the workflow has begun no run, or has got its result, or the error %v", err)
		}
		o.want(w, "plan 1", "plan 2")
	})
}

func TestMisuseOfNewRun(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		hostPlans(w)
		ctx := w.Context()
		_, attached := aFlow.Attach(ctx, "a").Began()
		for name, err := range map[string]error{
			"no key":   aFlow.Start(ctx, "a", 1, pawl.NewRun("")).Err(),
			"a tell":   pawl.Tell(ctx, aFlow.Ref("a"), aFlow.Run, 1, pawl.NewRun("k")),
			"an offer": pawl.Offer(ctx, aFlow.Ref("a"), "note", 1, pawl.NewRun("k")),
			"no start": attached,
		} {
			if !errors.Is(err, pawl.ErrBadMethod) {
				w.Errorf("%s: %v", name, err)
			}
		}
	})
}
