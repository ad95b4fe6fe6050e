package gosdk

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func wantRuns(w *pawltest.World, q pawl.Query, want ...string) {
	w.Helper()
	var ids []string
	for run, err := range aFlow.Runs(w.Context(), q) {
		wantNoError(w, err)
		ids = append(ids, run.Actor)
	}
	if slices.Sort(ids); !slices.Equal(ids, want) {
		w.Errorf("%+v selects %q, want %q", q, ids, want)
	}
}

// wantSteps compares kind, name, status, attempts, input, result and duration.
func wantSteps(w *pawltest.World, want ...string) {
	w.Helper()
	steps, err := aFlow.Steps(w.Context(), "a")
	wantNoError(w, err)
	var got []string
	for _, s := range steps {
		took := max(0, s.Ended.Sub(s.Began)).Round(time.Hour)
		got = append(got, fmt.Sprintf("%s %s %s %d %s>%s %vh", s.Form, s.Name, s.Status, s.Tries, []byte(s.Input), []byte(s.Value), took.Hours()))
	}
	if !slices.Equal(got, want) {
		w.Errorf("the steps are\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// failing returns an action that fails some times, an hour apart, and then doubles its input.
func failing(times int) func(context.Context, int) (int, error) {
	return func(_ context.Context, n int) (int, error) {
		if times--; times >= 0 {
			return 0, pawl.RetryAfter(errors.New("down"), time.Hour)
		}
		return 2 * n, nil
	}
}

// inMemoryAndOnDisk plays a scenario with runs that wait in either place.
func inMemoryAndOnDisk(t *testing.T, scenario func(*pawltest.World), opts ...pawltest.Option) {
	for _, after := range []string{"0", "2400h"} {
		t.Run(after, func(t *testing.T) {
			t.Setenv("PAWL_SUSPEND_AFTER", after)
			pawltest.Run(t, scenario, opts...)
		})
	}
}

func TestStepsOfARun(t *testing.T) {
	inMemoryAndOnDisk(t, func(w *pawltest.World) {
		charge := failing(2)
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			_, _ = pawl.ActOn(ctx, "charge", charge, 5)
			_, _ = pawl.Any(ctx, pawl.Ask[int](ctx, "paid", nil), pawl.Timer(ctx, "grace", pawl.After(30*day)))
			_, _ = pawl.All(ctx, pawl.Delegate(ctx, "pack", aChild.Ref("1"), aChild.Run, 1), pawl.Delegate(ctx, "pack", aChild.Ref("2"), aChild.Run, 2))
			_, _ = pawl.Call(ctx, aTally, (*tally).Add, 13)
			_, err := pawl.ActOn(ctx, "ship", charge, 7)
			return "done", err
		})
		w.Advance(90 * time.Minute)
		wantSteps(w, "action charge retrying 2 5> 0h")
		wantRuns(w, pawl.Query{At: "charge"}, "a")
		w.Advance(90 * time.Minute)
		const charged, paid = "action charge done 3 5>10 2h", "question paid done 0 >4 1h"
		wantSteps(w, charged, "question paid waiting 0 > 0h", "sleep grace waiting 0 > 0h")
		wantRuns(w, pawl.Query{At: "charge"})
		wantRuns(w, pawl.Query{At: "grace"}, "a")
		offer(w, "paid", 4)
		w.Advance(day + time.Hour)
		wantSteps(w, charged, paid, "sleep grace waiting 0 > 0h", `delegate pack done 0 1>"slept 1" 0h`, "delegate pack#2 waiting 0 2> 0h")
		wantRuns(w, pawl.Query{At: "grace"})
		wantRuns(w, pawl.Query{At: "pack"}, "a")
		wantResult(w, run, 1, "done")
		wantSteps(w, charged, paid, "sleep grace canceled 0 > 49h", `delegate pack done 0 1>"slept 1" 48h`, `delegate pack#2 done 0 2>"slept 2" 48h`,
			"call tally/t.Add failed 0 13> 0h", "action ship done 1 7>14 0h")
		if _, err := aFlow.Steps(w.Context(), "never"); !errors.Is(err, pawl.ErrNotFound) {
			w.Errorf("the steps of no run: %v", err)
		}
	})
}

func TestStepsOfAnEndedRunThatHasStartedAnother(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) { return "done", aChild.Start(ctx, "1", 1).Err() })
		wantResult(w, run, 3, "done")
		wantSteps(w, "tell "+string(aChild)+"/1.@workflow done 0 1> 0h")
	})
}

func TestLabelsOfRuns(t *testing.T) {
	inMemoryAndOnDisk(t, func(w *pawltest.World) {
		added := false
		run := startFlow(w, func(ctx context.Context, round int) (string, error) {
			if round == 1 {
				return "done", errors.Join(pawl.Sleep(ctx, "last", day), pawl.SetLabel(ctx, "stage", ""))
			}
			if added {
				_ = pawl.SetLabel(ctx, "plan", "pro")
			}
			_ = pawl.SetLabel(ctx, "customer", "Ann, Ltd")
			for _, stage := range []string{"new", "paid", "sent"} {
				_ = pawl.SetLabel(ctx, "stage", stage)
				if stage == "new" && added { // a replay
					wantRuns(w, pawl.Query{Label: "stage=new"})
				}
				_ = pawl.Sleep(ctx, "nap", day)
			}
			return pawl.TailSelf(ctx, aFlow.Run, 1)
		})
		aFlow.Start(pawl.WithLabel(w.Context(), "customer", "bo"), "b", 1)
		w.Advance(day + time.Hour)
		wantRuns(w, pawl.Query{Label: "customer=Ann%2C Ltd,stage=paid", At: "nap"}, "a")
		wantRuns(w, pawl.Query{Label: "customer=bo"}, "b")
		added = true
		w.Crash()
		w.Advance(2 * day)
		wantRuns(w, pawl.Query{Label: "plan=pro,stage=sent", At: "last"}, "a")
		wantResult(w, run, 1, "done")
		wantRuns(w, pawl.Query{Label: "plan=pro", Status: pawl.StatusDone}, "a")
		wantRuns(w, pawl.Query{Label: "stage=sent"})
		wantRuns(w, pawl.Query{Release: "v1"}, "a", "b")
		wantRuns(w, pawl.Query{Release: "v1", Limit: 1}, "a")
		wantRuns(w, pawl.Query{Release: "none"})
	}, pawltest.Config(pawl.Config{Version: "v1"}))
}

func TestLimitsOfLabels(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			n := 0
			for pawl.SetLabel(ctx, strconv.Itoa(n), "x") == nil {
				n++
			}
			return fmt.Sprint(n, errors.Is(pawl.SetLabel(ctx, "0", strings.Repeat("x", 257)), pawl.ErrTooLarge)), pawl.Sleep(ctx, "nap", time.Hour)
		})
		wantResult(w, run, 1, "32 true")
	})
}

func TestListHasEachRunOnce(t *testing.T) {
	inMemoryAndOnDisk(t, func(w *pawltest.World) {
		hostFlow(w, new(flowCode(func(ctx context.Context, days int) (string, error) {
			return "done", errors.Join(pawl.Sleep(ctx, "nap", time.Hour), pawl.Sleep(ctx, "night", time.Duration(days)*day))
		})))
		const runs = 300
		for i := range runs { // some end during the list, some move, and some go to disk
			aFlow.Start(w.Context(), strconv.Itoa(i), i%3*99)
		}
		w.Advance(time.Minute)
		seen := map[string]int{}
		for run, err := range aFlow.Runs(w.Context(), pawl.Query{}) {
			wantNoError(w, err)
			if seen[run.Actor]++; len(seen) == 1 {
				w.Advance(2 * time.Hour)
			}
		}
		if most := slices.Max(slices.Collect(maps.Values(seen))); len(seen) != runs || most != 1 {
			w.Errorf("the list has %d of %d runs, up to %d times", len(seen), runs, most)
		}
	})
}

func TestRetryEndsNoSleepOfAnotherBranch(t *testing.T) {
	inMemoryAndOnDisk(t, func(w *pawltest.World) {
		charge := failing(1)
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			g := pawl.Branches[int](ctx, 0)
			g.Go(func(ctx context.Context) (int, error) { return pawl.ActOn(ctx, "charge", charge, 1) })
			g.Go(func(ctx context.Context) (int, error) { return 0, pawl.Sleep(ctx, "nap", 20*time.Minute) })
			_, err := g.Wait()
			return "done", err
		})
		w.Advance(time.Minute)
		wantNoError(w, w.Admin().TryNow(w.Context(), run.ID()))
		w.Advance(time.Minute)
		wantSteps(w, "action charge done 2 1>2 0h", "sleep nap waiting 0 > 0h")
	})
}

func TestErasedRunKeepsItsID(t *testing.T) {
	for _, age := range []time.Duration{time.Minute, 2 * time.Hour} {
		inMemoryAndOnDisk(t, func(w *pawltest.World) {
			startFlow(w, func(ctx context.Context, _ int) (string, error) {
				_, err := pawl.Call(ctx, aTally, (*tally).Add, 1)
				return "done", errors.Join(err, pawl.Sleep(ctx, "nap", time.Hour))
			}, pawl.Keep(day))
			w.Advance(age)
			for range 2 {
				_, err := w.Admin().Erase(w.Context(), "flow", "a")
				wantNoError(w, err)
				w.Crash()
				if _, err := aFlow.Start(w.Context(), "a", 0).Wait(w.Context()); !errors.Is(err, pawl.ErrNotFound) {
					w.Errorf("a start of the erased run: %v", err)
				}
			}
			wantSum(w, 1)
			wantRuns(w, pawl.Query{})
			w.Advance(day + time.Hour)
			wantResult(w, aFlow.Start(w.Context(), "a", 0), 1, "done")
		})
	}
}

func TestRunsAsAMonitorSeesThem(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		var console http.Handler
		w.Host(func(app *pawl.App) {
			console = app.Console(pawl.WithLogin(func(*http.Request) (string, string) { return "prometheus", "monitor" }))
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, days int) (string, error) {
				_ = pawl.SetLabel(ctx, "customer", "secret")
				_, _ = pawl.ActOn(ctx, "mail", func(_ context.Context, s string) (string, error) { return s, nil }, strings.Repeat("secret", 30))
				if days == 3 {
					_, _ = pawl.Act(ctx, "upload", func(ctx context.Context) (string, error) {
						_ = pawl.SaveProgress(ctx, "secret")
						return "", pawl.RetryAfter(errors.New("down"), 9*day)
					})
				}
				_ = pawl.Sleep(ctx, "nap", time.Duration(days)*day)
				return pawl.Receive[string](ctx, "paid")
			})
		})
		for days, id := range []string{"waits", "overdue", "sleeps", "uploads"} {
			aFlow.Start(w.Context(), id, days)
		}
		w.Advance(time.Hour)
		wantNoError(w, w.Admin().Pause(w.Context(), "flow", "overdue"))
		w.Advance(day)
		for _, c := range []struct{ path, want string }{
			{"/metrics", "pawl_runs_sleeping 1\n"},
			{"/metrics", "pawl_runs_waiting 1\n"},
			{"/metrics", "pawl_runs_overdue 1\n"},
			{"/v1/invocations/flow%2Fwaits/steps", `"name":"mail"`},
			{"/v1/invocations/flow%2Fuploads/steps", `"name":"upload"`},
			{"/v1/workflows?type=flow", `"name":"nap"`},
			{"/v1/invocations?at=paid", `"actor":"waits"`},
			{"/v1/invocations?label=customer%3Dsecret", `"status":403`},
			{"/v1/search?q=customer%3Dsecret", `"items":[]`},
		} {
			answer := httptest.NewRecorder()
			console.ServeHTTP(answer, httptest.NewRequestWithContext(w.Context(), http.MethodGet, c.path, nil))
			if got := answer.Body.String(); !strings.Contains(got, c.want) || strings.Contains(got, "secret") {
				w.Errorf("%s gives %.2000s, want %s and no payload", c.path, got, c.want)
			}
		}
	})
}

func TestStoppedRunIsAtItsLastStep(t *testing.T) {
	for status, mark := range map[pawl.Status]func(error) error{pawl.StatusParked: func(err error) error { return errors.New(err.Error()) }, pawl.StatusFailed: pawl.Final} {
		pawltest.Run(t, func(w *pawltest.World) {
			run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
				_, _ = pawl.ActOn(ctx, "charge", failing(0), 1)
				_, err := pawl.Act(ctx, "ship", func(context.Context) (string, error) { return "", pawl.Final(errors.New("no address")) })
				return "", mark(err)
			})
			wantWhy(w, run, status, "no address")
			wantRuns(w, pawl.Query{At: "ship"}, "a")
			wantSteps(w, "action charge done 1 1>2 0h", "action ship failed 1 > 0h")
		})
	}
}

func TestLabelsOfOneRun(t *testing.T) {
	inMemoryAndOnDisk(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, n int) (string, error) {
			return "done", errors.Join(pawl.SetLabel(ctx, "number", strconv.Itoa(n)), pawl.Sleep(ctx, "nap", day))
		})
		aFlow.Start(w.Context(), "ab", 7)
		wantLabels := func(status pawl.Status) {
			w.Helper()
			var got []string
			for run, err := range aFlow.Runs(w.Context(), pawl.Query{ID: "ab", Status: status}) {
				got = append(got, fmt.Sprint(run.Labels, err))
			}
			if !slices.Equal(got, []string{"map[number:7] <nil>"}) {
				w.Errorf("the labels are %q", got)
			}
		}
		w.Advance(time.Hour)
		wantLabels("")
		wantRuns(w, pawl.Query{ID: "ab", At: "nap", Label: "number=7"}, "ab")
		wantRuns(w, pawl.Query{ID: "ab", Status: pawl.StatusDone})
		wantRuns(w, pawl.Query{ID: "never"})
		wantResult(w, run, 1, "done")
		w.Advance(time.Hour)
		w.Crash()
		wantLabels(pawl.StatusDone)
	})
}

func TestActionReadsRunsAndSteps(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			if _, err := aFlow.Steps(ctx, "a"); !errors.Is(err, pawl.ErrBadMethod) {
				w.Errorf("the code of the workflow gets %v", err)
			}
			_ = pawl.Sleep(ctx, "nap", time.Hour)
			return pawl.Act(ctx, "look", func(ctx context.Context) (seen string, _ error) {
				for run, err := range aFlow.Runs(ctx, pawl.Query{}) {
					seen += fmt.Sprint(run.Actor, " ", err)
				}
				steps, err := aFlow.Steps(ctx, "a")
				if err != nil {
					return "", err
				}
				return seen + " " + steps[0].Name, nil
			})
		})
		wantResult(w, run, 1, "a <nil> nap")
	})
}
