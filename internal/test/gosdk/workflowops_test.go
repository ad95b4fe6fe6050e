package gosdk

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func wantNoError(w *pawltest.World, err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func TestOperatorsAndARunInMemory(t *testing.T) {
	t.Setenv("PAWL_SUSPEND_AFTER", "2m")
	for name, act := range map[string]func(*pawltest.World, *pawl.Future[string]){
		"retry": func(w *pawltest.World, run *pawl.Future[string]) {
			for _, why := range []string{"waits for paid", "waits for a child"} {
				wantNoError(w, w.Admin().TryNow(w.Context(), run.ID()))
				w.Advance(time.Second)
				wantWhy(w, run, pawl.StatusWaiting, why)
			}
			wantSum(w, 1)
		},
		"pause": func(w *pawltest.World, run *pawl.Future[string]) {
			wantNoError(w, w.Admin().Pause(w.Context(), "flow", "a"))
			w.Advance(time.Hour)
			wantWhy(w, run, pawl.StatusQueued, "is paused")
			wantNoError(w, w.Admin().Unpause(w.Context(), "flow", "a"))
			wantSum(w, 1)
		},
		"purge": func(w *pawltest.World, _ *pawl.Future[string]) {
			wantNoError(w, w.Admin().Purge(w.Context(), "flow", "a"))
			w.Advance(time.Hour)
			wantSum(w, 0)
		},
		"answer": func(w *pawltest.World, run *pawl.Future[string]) {
			wantNoError(w, w.Admin().Answer(w.Context(), run.ID(), "by hand", nil))
			wantResult(w, run, 0, "by hand")
			wantSum(w, 0)
		},
		"cancel": func(w *pawltest.World, run *pawl.Future[string]) {
			wantNoError(w, w.Admin().Cancel(w.Context(), run.ID(), "enough"))
			wantWhy(w, run, pawl.StatusCanceled, "enough")
			wantSum(w, 1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
					_ = pawl.Sleep(ctx, "nap", time.Minute)
					_, _ = pawl.Call(ctx, aTally, (*tally).Add, 1)
					_, _ = pawl.Any(ctx, pawl.Ask[int](ctx, "paid", nil), pawl.Timer(ctx, "grace", pawl.After(time.Minute)))
					return pawl.Delegate(ctx, "child", aChild.Ref("c"), aChild.Run, 1).Wait(ctx)
				})
				w.Advance(time.Second)
				wantWhy(w, run, pawl.StatusWaiting, "sleeps until")
				act(w, run)
			})
		})
	}
}

//nolint:forbidigo // the sleeps are the mistake under test, and time is virtual
func TestStalledRuns(t *testing.T) {
	for why, hang := range map[string]func(context.Context){
		`is not waiting in a Pawl function. Its last step is the call "tally/t.Add"`: func(context.Context) { time.Sleep(5 * time.Minute) },
		`Pawl ended its attempt. Its last step is the sleep "nap"`: func(ctx context.Context) {
			defer time.Sleep(5 * time.Minute)
			_ = pawl.Sleep(ctx, "nap", time.Hour)
		},
		"has been busy": func(ctx context.Context) {
			pawl.Branches[int](ctx, 0).Go(func(context.Context) (int, error) { return 0, nil })
			time.Sleep(5 * time.Minute)
		},
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
				_, err := pawl.Call(ctx, aTally, (*tally).Add, 1)
				hang(ctx)
				return "done", err
			})
			time.Sleep(2 * time.Minute)
			if in, err := run.Status(w.Context()); err != nil || !strings.Contains(in.Why, why) {
				w.Errorf("the run is %s: %q, %v; want %q", in.Status, in.Why, err, why)
			}
			wantResult(w, run, 1, "done")
		})
	}
}

func TestResumeAccepting(t *testing.T) {
	for accept, sum := range map[pawl.Acceptance]int{pawl.AcceptRecorded: 1, pawl.AcceptNew: 3} {
		pawltest.Run(t, func(w *pawltest.World) {
			amount := 1
			run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
				_, err := pawl.Call(ctx, aTally, (*tally).Add, amount)
				return "done", errors.Join(err, pawl.Sleep(ctx, "nap", day), pawl.Sleep(ctx, "night", 2*day))
			})
			w.Advance(time.Hour)
			amount = 2
			w.Advance(day)
			wantWhy(w, run, pawl.StatusParked, "has a different input")
			if in, _ := run.Status(w.Context()); !strings.Contains(remediesIn(in.Err), "--accept") {
				w.Errorf("the remedies are %q", remediesIn(in.Err))
			}
			if err := w.Admin().ResumeAccepting(w.Context(), run.ID(), "all"); !errors.Is(err, pawl.ErrBadPayload) {
				w.Errorf("an unknown decision: %v", err)
			}
			wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), accept))
			wantResult(w, run, 3, "done")
			wantSum(w, sum)
		})
	}
}

// parentOf delegates to the run b of aFlow, which has the argument 1.
func parentOf(ctx context.Context) (string, error) {
	return pawl.Delegate(ctx, "child", aFlow.Ref("b"), aFlow.Run, 1).Wait(ctx)
}

func TestParkedChildLeavesItsParentWaiting(t *testing.T) {
	for _, act := range []string{"resume", "skip", "cancel"} {
		pawltest.Run(t, func(w *pawltest.World) {
			buggy := true
			run := startFlow(w, func(ctx context.Context, depth int) (string, error) {
				if depth == 1 && buggy {
					panic("bug")
				} else if depth == 1 {
					return "done", nil
				}
				got, err := parentOf(ctx)
				if errors.Is(err, pawl.ErrCanceled) {
					return "canceled", nil
				}
				return got, err
			})
			child := aFlow.Attach(w.Context(), "b")
			wantWhy(w, child, pawl.StatusParked, "bug")
			w.Crash()
			wantWhy(w, run, pawl.StatusWaiting, "waits for a child")
			want := "canceled"
			switch buggy = false; act {
			case "resume":
				want = "done"
				wantNoError(w, w.Admin().Resume(w.Context(), child.ID()))
			case "skip":
				wantNoError(w, w.Admin().Skip(w.Context(), child.ID()))
			default:
				wantNoError(w, run.Cancel(w.Context(), "enough"))
			}
			wantResult(w, run, 1, want)
		})
	}
}

func TestParkedRunKeepsItsDelegates(t *testing.T) {
	for _, resumes := range []bool{true, false} {
		pawltest.Run(t, func(w *pawltest.World) {
			buggy := true
			run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
				pawl.Branches[int](ctx, 0).Go(func(ctx context.Context) (int, error) {
					if pawl.Sleep(ctx, "fuse", time.Hour) == nil && buggy {
						panic("bug")
					}
					return 0, nil
				})
				return pawl.Delegate(ctx, "child", aChild.Ref("c"), aChild.Run, 2).Wait(ctx)
			})
			child := aChild.Attach(w.Context(), "c")
			w.Advance(day)
			wantWhy(w, run, pawl.StatusParked, "bug")
			wantWhy(w, child, pawl.StatusWaiting, "(nap)")
			if buggy = false; !resumes {
				wantNoError(w, w.Admin().Skip(w.Context(), run.ID()))
				wantWhy(w, child, pawl.StatusCanceled, "")
				return
			}
			w.Advance(2 * day)
			wantNoError(w, w.Admin().Resume(w.Context(), run.ID()))
			wantResult(w, run, 0, "slept 2")
		})
	}
}
