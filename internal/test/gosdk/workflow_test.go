package gosdk

import (
	"context"
	"errors"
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
	aFlow  pawl.Workflow[int, string] = "flow"
	aChild pawl.Workflow[int, string] = "child"
	day                               = 24 * time.Hour
)

// outside is a provider that honours idempotency keys.
type outside struct {
	mu   sync.Mutex
	keys map[string]bool
	done []string
}

func (o *outside) act(ctx context.Context, name string, opts ...pawl.ActOption) error {
	_, err := pawl.Act(ctx, name, func(ctx context.Context) (string, error) { return o.pay(ctx, name) }, opts...)
	return err
}

func (o *outside) want(w *pawltest.World, done ...string) {
	w.Helper()
	o.mu.Lock()
	defer o.mu.Unlock()
	if !slices.Equal(o.done, done) {
		w.Errorf("the outside has seen %q, want %q", o.done, done)
	}
}

// tally is an actor that workflows call.
type tally struct{ sum pawl.Value[int] }

func (t *tally) Add(ctx context.Context, n int) (int, error) {
	if n == 13 {
		return 0, errors.New("unlucky")
	}
	t.sum.Set(ctx, t.sum.Get(ctx)+n)
	return t.sum.Get(ctx), nil
}

func (t *tally) Sum(ctx context.Context, _ pawl.None) (int, error) { return t.sum.Get(ctx), nil }

var aTally = pawl.Actor[*tally]("t")

type flowCode = func(context.Context, int) (string, error)

// hostFlow hosts aFlow with the code that f has at each attempt. aChild sleeps for as many days as its argument says.
func hostFlow(w *pawltest.World, f *flowCode, opts ...pawl.TypeOption) *pawltest.Component {
	return w.Host(func(app *pawl.App) {
		pawl.Register[tally](app, pawl.ReadOnly((*tally).Sum))
		pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, n int) (string, error) { return (*f)(ctx, n) }, opts...)
		pawl.RegisterWorkflow(app, aChild, func(ctx context.Context, days int) (string, error) {
			return fmt.Sprint("slept ", days), pawl.Sleep(ctx, "nap", time.Duration(days)*day)
		})
	})
}

func startFlow(w *pawltest.World, f flowCode, opts ...pawl.TypeOption) *pawl.Future[string] {
	hostFlow(w, &f, opts...)
	return aFlow.Start(w.Context(), "a", 0)
}

// wantResult lets some days pass, after which the run must have a result.
func wantResult(w *pawltest.World, run *pawl.Future[string], days int, want string) {
	w.Helper()
	w.Advance(time.Duration(days) * day)
	if got, err := run.Wait(w.Context()); got != want || err != nil {
		w.Errorf("the run gives %q, %v; want %q", got, err, want)
	}
}

func wantSum(w *pawltest.World, want int) {
	w.Helper()
	w.Settle()
	if got, err := pawl.Call(w.Context(), aTally, (*tally).Sum, pawl.None{}); got != want || err != nil {
		w.Errorf("the sum is %d, %v; want %d", got, err, want)
	}
}

func wantWhy(w *pawltest.World, run *pawl.Future[string], status pawl.Status, why string) {
	w.Helper()
	w.Advance(time.Second)
	if in, err := run.Status(w.Context()); err != nil || in.Status != status || !strings.Contains(in.Why, why) || in.Attempts != 1 {
		w.Errorf("the run is %s in attempt %d: %q, %v; want %s: %q", in.Status, in.Attempts, in.Why, err, status, why)
	}
}

func offer(w *pawltest.World, name string, value any) {
	w.Helper()
	if err := pawl.Offer(w.Context(), aFlow.Ref("a"), name, value, pawl.Key(fmt.Sprint(value))); err != nil {
		w.Fatal(err)
	}
}

func TestWorkflowSurvivesEveryDeath(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		var o outside
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			before, err := pawl.Call(ctx, aTally, (*tally).Sum, pawl.None{})
			if err = errors.Join(err, pawl.Sleep(ctx, "trial", 3*day)); err != nil {
				return "", err
			}
			for round := range 3 {
				if err := errors.Join(o.act(ctx, "remind"), pawl.Tell(ctx, aTally, (*tally).Add, 1)); err != nil {
					return "", err
				}
				amount, err := pawl.Receive[int](ctx, "paid", pawl.Within(7*day))
				if errors.Is(err, pawl.ErrExpired) {
					continue
				}
				after, err := pawl.Call(ctx, aTally, (*tally).Add, amount)
				return fmt.Sprint(before, round, after), err
			}
			return "lapsed", nil
		})
		w.Advance(12 * day)
		offer(w, "paid", 100)
		wantResult(w, run, 1, "0 1 102")
		o.want(w, "remind", "remind")
		wantSum(w, 102)
	}, pawltest.Failures(1))
}

func TestSuspensionIsNoFailure(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		errs := 0
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			if pawl.Sleep(ctx, "trial", 3*day) != nil {
				errs++
			}
			if _, err := pawl.Receive[int](ctx, "paid"); err != nil {
				errs++
			}
			return fmt.Sprint("attempt ", pawl.Attempt(ctx)), nil
		})
		wantWhy(w, run, pawl.StatusWaiting, "sleeps until "+time.Now().Add(3*day).Format("2 January, 15:04 MST")+" (trial)") //nolint:forbidigo // virtual time
		if err := w.Admin().TryNow(w.Context(), run.ID()); err != nil {
			w.Fatal(err)
		}
		wantWhy(w, run, pawl.StatusWaiting, "waits for paid")
		if err := pawl.Answer(w.Context(), aFlow.Ref("a"), "paid", 1); err != nil {
			w.Fatal(err)
		}
		wantResult(w, run, 0, "attempt 1")
		wantWhy(w, run, pawl.StatusDone, "")
		if errs > 0 {
			w.Errorf("the code has seen %d errors", errs)
		}
	})
}

func TestIDOfARunIsItsKey(t *testing.T) {
	t.Parallel()
	for keep, opts := range map[int][]pawl.TypeOption{7: nil, 30: {pawl.Keep(30 * day)}} {
		pawltest.Run(t, func(w *pawltest.World) {
			var o outside
			first := startFlow(w, func(ctx context.Context, n int) (string, error) {
				return fmt.Sprint(n), errors.Join(o.act(ctx, "mail"), pawl.Sleep(ctx, "nap", day))
			}, opts...)
			wantResult(w, aFlow.Start(w.Context(), "a", 0), keep, "0")
			w.Crash()
			if err := pawl.Schedule(w.Context(), aFlow.Ref("a"), "again", aFlow.Run, 2, pawl.After(time.Hour)); err != nil {
				w.Fatal(err)
			}
			if got, err := pawl.Call(w.Context(), aFlow.Ref("a"), aFlow.Run, 0); got != "0" || err != nil {
				w.Errorf("a call gives %q, %v", got, err)
			}
			w.Advance(2 * time.Hour)
			wantResult(w, first, 0, "0")
			o.want(w, "mail")
			w.Advance(day)
			if err := pawl.Schedule(w.Context(), aFlow.Ref("a"), "again", aFlow.Run, 4, pawl.After(time.Hour)); err != nil {
				w.Fatal(err)
			}
			wantResult(w, aFlow.Attach(w.Context(), "a"), 2, "4")
			o.want(w, "mail", "mail")
			if err := w.Admin().Purge(w.Context(), "flow", "a"); err != nil {
				w.Fatal(err)
			}
			wantResult(w, aFlow.Start(w.Context(), "a", 5), 2, "5")
		})
	}
}

// Offers of several names are taken in the order in which they were made, and none is lost to a wait that another has won.
func TestAnyInALoop(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, _ int) (cart string, _ error) {
			for err := pawl.Sleep(ctx, "open", day); err == nil; {
				add, pay, idle := pawl.Ask[string](ctx, "add", nil), pawl.Ask[int](ctx, "pay", nil), pawl.Timer(ctx, "idle", pawl.After(2*day))
				switch first, err := pawl.Any(ctx, pay, idle, add); first {
				case add:
					item, _ := add.Wait(ctx)
					cart += item
				case idle:
					cart += "-"
				default:
					return cart, err
				}
			}
			return "", errors.New("canceled")
		})
		offer(w, "add", "a")
		offer(w, "add", "b")
		w.Advance(4 * day)
		offer(w, "add", "c")
		offer(w, "pay", 1)
		offer(w, "add", "d")
		wantResult(w, run, 1, "ab-c")
	}, pawltest.Failures(1))
}

func TestDelegatesOfAWorkflow(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			sums, err := pawl.All(ctx, pawl.Delegate(ctx, "add", aTally, (*tally).Add, 5), pawl.Delegate(ctx, "bad", aTally, (*tally).Add, 13))
			if err != nil {
				return "", err
			}
			slow, quick := pawl.Delegate(ctx, "slow", aChild.Ref("slow"), aChild.Run, 9), pawl.Delegate(ctx, "quick", aChild.Ref("quick"), aChild.Run, 1)
			first, err := pawl.Any(ctx, slow, quick)
			if err != nil || first != quick {
				return "the slow one", err
			}
			won, _ := quick.Wait(ctx)
			limit := pawl.Timer(ctx, "limit", pawl.After(day))
			if first, err = pawl.Any(ctx, pawl.Delegate(ctx, "late", aChild.Ref("late"), aChild.Run, 9), limit); first != limit {
				return "the late one", err
			}
			_, err = pawl.Delegate(ctx, "taken", aChild.Ref("quick"), aChild.Run, 1).Wait(ctx)
			return fmt.Sprint(sums[0].Value, " ", sums[1].Err != nil, " ", won, " ", errors.Is(err, pawl.ErrKeyReused)), nil
		})
		wantResult(w, run, 3, "5 true slept 1 true")
		for _, id := range []string{"slow", "late"} {
			if _, err := aChild.Attach(w.Context(), id).Wait(w.Context()); !errors.Is(err, pawl.ErrCanceled) {
				w.Errorf("the loser %s ends with %v", id, err)
			}
		}
		wantSum(w, 5)
	}, pawltest.Failures(1))
}

func TestCancelOfASuspendedRun(t *testing.T) {
	t.Parallel()
	waits := map[string]func(context.Context) error{
		"sleep": func(ctx context.Context) error { return pawl.Sleep(ctx, "long", 30*day) },
		"receive": func(ctx context.Context) error {
			_, err := pawl.Receive[int](ctx, "paid", pawl.Within(30*day))
			return err
		},
		"any": func(ctx context.Context) error {
			_, err := pawl.Any(ctx, pawl.Ask[int](ctx, "paid", nil), pawl.Timer(ctx, "long", pawl.After(30*day)))
			return err
		},
		"delegate": func(ctx context.Context) error {
			_, err := pawl.Delegate(ctx, "child", aChild.Ref("c"), aChild.Run, 30).Wait(ctx)
			return err
		},
		"try": func(ctx context.Context) error {
			_, err := pawl.Act(ctx, "down", func(context.Context) (int, error) { return 0, pawl.RetryAfter(errBusy, 30*day) })
			return err
		},
	}
	cancels := map[string]func(*pawltest.World, string) error{
		"actor":    func(w *pawltest.World, _ string) error { return pawl.Cancel(w.Context(), aFlow.Ref("a"), "enough") },
		"operator": func(w *pawltest.World, id string) error { return w.Admin().Cancel(w.Context(), id, "enough") },
		"deadline": func(w *pawltest.World, _ string) error { w.Advance(2 * day); return nil },
	}
	for name, wait := range waits {
		for by, cancel := range cancels {
			t.Run(name+"/"+by, func(t *testing.T) {
				pawltest.Run(t, func(w *pawltest.World) {
					var o outside
					code := func(ctx context.Context, _ int) (string, error) {
						err := errors.Join(o.act(ctx, "book", pawl.Undo(aTally, (*tally).Add, 10)), pawl.Sleep(ctx, "short", time.Hour))
						if err == nil {
							err = wait(ctx)
						}
						_, cleanup := pawl.Call(ctx, aTally, (*tally).Add, 1)
						return "", errors.Join(err, cleanup)
					}
					hostFlow(w, &code)
					run := aFlow.Start(w.Context(), "a", 0, pawl.Within(2*day))
					w.Advance(day)
					if err := cancel(w, run.ID()); err != nil {
						w.Fatal(err)
					}
					if _, err := run.Wait(w.Context()); !errors.Is(err, pawl.ErrCanceled) || errors.Is(err, pawl.ErrExpired) {
						w.Errorf("the run ends with %v", err)
					}
					wantSum(w, 11)
					if left := w.Pending(); len(left) > 0 {
						w.Errorf("%v is left", left)
					}
				})
			})
		}
	}
}

func TestBranchesOfAWorkflow(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var o outside
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			var branches sync.WaitGroup
			errs := make([]error, 3)
			for i, days := range []int{3, 1, 2} {
				branches.Go(func() {
					name := fmt.Sprint(days)
					errs[i] = errors.Join(pawl.Sleep(ctx, name, time.Duration(days)*day), o.act(ctx, name))
				})
			}
			branches.Wait()
			return "done", errors.Join(errs...)
		})
		w.Advance(2*day + time.Hour)
		o.want(w, "1", "2")
		wantResult(w, run, 1, "done")
	})
}

func TestRetryOfARunKeepsRefusalsBeforeAWait(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		attempts := map[string]int{}
		charge := func(ctx context.Context, name string) error {
			_, err := pawl.Act(ctx, name, func(context.Context) (int, error) {
				if attempts[name]++; attempts[name] == 1 {
					return 0, pawl.Final(errors.New("declined"))
				}
				return 1, nil
			})
			return err
		}
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			if charge(ctx, "first") == nil {
				return "the first card", nil
			}
			if _, err := pawl.Receive[int](ctx, "card", pawl.Within(day)); !errors.Is(err, pawl.ErrExpired) {
				return "", err
			}
			if err := charge(ctx, "second"); err != nil {
				return "", pawl.Retry(err)
			}
			return "the second card", nil
		})
		w.Advance(day + time.Minute)
		if in, _ := run.Status(w.Context()); in.Status != pawl.StatusDone {
			w.Errorf("the run is %s: it waits for a second time", in.Status)
		}
		wantResult(w, run, 0, "the second card")
	})
}

// A release changes the code under a run that has done a and b, and sleeps before c. The run parks without a further effect.
func TestReleaseUnderASleepingRun(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		steps, why string
	}{
		"adds":               {steps: "a new b nap c later", why: `expected step "b", got "new"`},
		"removes":            {steps: "b nap", why: `the action "a" already ran`},
		"reorders":           {steps: "c nap b a", why: `expected step "a", got "c"`},
		"renames the sleep":  {steps: "a b nap2 c", why: `got the new step "nap2"`},
		"removes the sleep":  {steps: "a b c", why: `got the new step "c"`},
		"changes the result": {steps: "number", why: "cannot be recorded"},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				var o outside
				steps := "a b nap c"
				code := func(ctx context.Context, _ int) (_ string, err error) {
					for step := range strings.FieldsSeq(steps) {
						switch {
						case step == "number":
							_, err = pawl.Act(ctx, "text", func(context.Context) (int, error) { return 1, nil })
						case strings.HasPrefix(step, "nap"):
							err = pawl.Sleep(ctx, step, day)
						default:
							err = o.act(ctx, step)
						}
					}
					return "", err
				}
				whole := func(ctx context.Context, n int) (string, error) {
					if steps != "number" {
						_, _ = pawl.Act(ctx, "text", func(context.Context) (string, error) { return "text", nil })
					}
					return code(ctx, n)
				}
				host := hostFlow(w, &whole)
				aFlow.Start(w.Context(), "a", 0)
				w.Advance(time.Hour)
				steps = c.steps
				host.Restart()
				w.Advance(3 * day)
				o.want(w, "a", "b")
				left := w.Pending()
				if len(left) != 1 || left[0].Status != pawl.StatusParked || !strings.Contains(left[0].Why, c.why) {
					w.Errorf("%+v is left, want the run, parked with %q", left, c.why)
				}
			})
		})
	}
}

func TestRunContinuesWithATailCall(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var o outside
		run := startFlow(w, func(ctx context.Context, month int) (string, error) {
			if err := errors.Join(o.act(ctx, "bill"), pawl.Sleep(ctx, "month", 30*day)); err != nil || month == 2 {
				return "ended", err
			}
			return pawl.TailSelf(ctx, aFlow.Run, month+1)
		})
		wantResult(w, run, 91, "ended")
		o.want(w, "bill", "bill", "bill")
	})
}

func TestMistakesInWorkflows(t *testing.T) {
	t.Parallel()
	for advice, mistake := range map[string]func(context.Context) error{
		"give each its own name": func(ctx context.Context) error {
			errs := make(chan error, 2)
			go func() { errs <- pawl.Sleep(ctx, "nap", day) }()
			_ = pawl.Sleep(ctx, "first", time.Hour)
			go func() { errs <- pawl.Sleep(ctx, "nap", 2*day) }()
			return <-errs
		},
		`after "slow" returns`: func(ctx context.Context) error {
			_, err := pawl.Act(ctx, "slow", func(ctx context.Context) (int, error) { return 0, pawl.Sleep(ctx, "nap", day) })
			return err
		},
		"use Within, or Any": func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, time.Hour)
			defer cancel()
			return pawl.Sleep(ctx, "nap", day)
		},
		"delegate to it": func(ctx context.Context) error {
			_, err := pawl.Call(ctx, aChild.Ref("c"), aChild.Run, 1)
			return err
		},
		"wait for it, or use a tell": func(ctx context.Context) error { return pawl.Delegate(ctx, "add", aTally, (*tally).Add, 1).Err() },
		"a tail call to itself": func(ctx context.Context) error {
			_, err := pawl.TailCall(ctx, aTally, (*tally).Add, 1)
			return err
		},
		"panic: boom": func(context.Context) error { panic("boom") },
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			run := startFlow(w, func(ctx context.Context, _ int) (string, error) { return "", mistake(ctx) })
			if _, err := run.Wait(w.Context()); err == nil || !strings.Contains(err.Error(), advice) {
				w.Errorf("the error is %v, want %q", err, advice)
			}
		})
	}
	pawltest.Run(t, func(w *pawltest.World) {
		hostJob(w, func(ctx context.Context) (string, error) { return "", pawl.Sleep(ctx, "nap", day) })
		if _, err := pawl.Call(w.Context(), aJob, (*job).Run, pawl.None{}); err == nil || !strings.Contains(err.Error(), "write a workflow") {
			w.Errorf("a sleep in a method gives %v", err)
		}
	})
}
