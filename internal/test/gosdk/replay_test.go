package gosdk

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// The tests of this file run the same code in every attempt. A run is suspended at each wait.

// pay is the code of an action that pays a debt.
func (o *outside) pay(ctx context.Context, debt string) (string, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.keys == nil {
		o.keys = map[string]bool{}
	}
	if key := pawl.StepID(ctx); !o.keys[key] {
		o.keys[key], o.done = true, append(o.done, debt)
	}
	return debt, nil
}

// charge pays with a closure, whose input Pawl cannot see.
func (o *outside) charge(ctx context.Context, debt string) (string, error) {
	return pawl.Act(ctx, "charge", func(ctx context.Context) (string, error) { return o.pay(ctx, debt) })
}

// Slow takes an hour.
func (t *tally) Slow(ctx context.Context, _ pawl.None) (int, error) {
	if pawl.Attempt(ctx) < 3 {
		return 0, pawl.RetryAfter(errBusy, 30*time.Minute)
	}
	return 1, nil
}

// withDeaths runs a scenario with a death at each point.
func withDeaths(t *testing.T, scenario func(*pawltest.World, *outside)) {
	t.Helper()
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) { scenario(w, &outside{}) }, pawltest.Failures(1), pawltest.Schedules(40))
}

func nap(ctx context.Context, days int) error { return pawl.Sleep(ctx, "nap", time.Duration(days)*day) }

func TestBranchesTellOneActor(t *testing.T) {
	withDeaths(t, func(w *pawltest.World, _ *outside) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			g := pawl.Branches[pawl.None](ctx, 0)
			for _, days := range []int{8, 2} {
				g.Go(func(ctx context.Context) (pawl.None, error) {
					return pawl.None{}, errors.Join(nap(ctx, days), pawl.Tell(ctx, aTally, (*tally).Add, days))
				})
			}
			_, err := g.Wait()
			return "", err
		})
		wantResult(w, run, 9, "")
		wantSum(w, 10)
	})
}

func TestBranchesFillAList(t *testing.T) {
	withDeaths(t, func(w *pawltest.World, o *outside) {
		run := startFlow(w, func(ctx context.Context, _ int) (paid string, _ error) {
			g := pawl.Branches[int](ctx, 3)
			for _, days := range []int{7, 3, 1, 4} {
				g.Go(func(ctx context.Context) (int, error) { return days, nap(ctx, days) })
			}
			var items []int
			for item := range g.Results() {
				items = append(items, item)
			}
			for _, item := range items {
				receipt, err := o.charge(ctx, fmt.Sprint(item))
				if paid += receipt; errors.Join(err, nap(ctx, 1)) != nil {
					return "", err
				}
			}
			return paid, nil
		})
		wantResult(w, run, 12, "1347")
		o.want(w, "1", "3", "4", "7")
	})
}

func TestCanceledBranchStaysCanceled(t *testing.T) {
	withDeaths(t, func(w *pawltest.World, o *outside) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			g := pawl.Branches[string](ctx, 0)
			g.Go(func(ctx context.Context) (string, error) {
				_ = nap(ctx, 2)
				return o.charge(ctx, "ship")
			})
			g.Go(func(ctx context.Context) (string, error) { return "", errors.Join(nap(ctx, 1), errors.New("declined")) })
			_, err := g.Wait()
			return err.Error(), nap(ctx, 3)
		})
		wantResult(w, run, 5, "declined")
		o.want(w)
	})
}

func TestCaughtTimeoutOfACall(t *testing.T) {
	withDeaths(t, func(w *pawltest.World, o *outside) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			short, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			deed := "ship"
			if _, err := pawl.Call(short, aTally, (*tally).Slow, pawl.None{}); errors.Is(err, context.DeadlineExceeded) && short.Err() != nil {
				deed = "refund"
			}
			return deed, errors.Join(o.act(ctx, deed), nap(ctx, 1))
		})
		w.Advance(2 * day)
		deed, err := run.Wait(w.Context()) // a death before the time-out lets the call end first
		if o.want(w, deed); err != nil {
			w.Error(err)
		}
	})
}

// A call has a deadline, and its group is canceled at about that time. The replay has another speed, and must give the same error.
func TestReplayKnowsWhyAContextHasEnded(t *testing.T) {
	t.Parallel()
	for _, slowReplay := range []bool{false, true} {
		pawltest.Run(t, func(w *pawltest.World) {
			run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
				g := pawl.Branches[bool](ctx, 0)
				g.Go(func(ctx context.Context) (bool, error) {
					short, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
					defer cancel()
					_, err := pawl.Call(short, aTally, (*tally).Slow, pawl.None{})
					return errors.Is(err, context.DeadlineExceeded), nil
				})
				g.Go(func(ctx context.Context) (bool, error) {
					if pawl.Replaying(ctx) == slowReplay {
						<-time.After(200 * time.Millisecond) // virtual time
					}
					return false, errors.New("declined")
				})
				late, _ := g.Wait()
				return fmt.Sprint(late[0]), nap(ctx, 1)
			})
			wantResult(w, run, 2, fmt.Sprint(!slowReplay))
		})
	}
}

func TestBidsBeforeATimerWithoutAWorker(t *testing.T) {
	withDeaths(t, func(w *pawltest.World, _ *outside) {
		code := func(ctx context.Context, _ int) (bids string, _ error) {
			for end := pawl.Timer(ctx, "end", pawl.After(time.Second*5)); ; {
				bid := pawl.Ask[string](ctx, "bid", nil)
				if first, err := pawl.Any(ctx, end, bid); first != bid {
					return bids, err
				}
				amount, _ := bid.Wait(ctx)
				bids += amount
			}
		}
		host := hostFlow(w, &code)
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(2 * time.Second)
		host.Kill()
		for _, amount := range "12345" {
			offer(w, "bid", string(amount))
		}
		w.Advance(8 * time.Second)
		offer(w, "bid", "late")
		host.Restart()
		wantResult(w, run, 1, "12345")
	})
}

func TestPlainGoroutines(t *testing.T) {
	beside := func(n int, f func(int) error) error {
		var wg sync.WaitGroup
		errs := slices.Repeat([]error{errors.New("the goroutine was ended")}, n)
		for i := range n {
			wg.Go(func() { errs[i] = f(i) })
		}
		wg.Wait()
		return errors.Join(errs...)
	}
	for name, code := range map[string]func(context.Context) error{
		"an action is retried": func(ctx context.Context) error {
			ended, up := make(chan error), pawl.Now(ctx).Add(time.Minute)
			go func() {
				_, err := pawl.Act(ctx, "get", func(ctx context.Context) (int, error) {
					if pawl.Now(ctx).Before(up) {
						return 0, pawl.RetryAfter(errBusy, 10*time.Minute)
					}
					return 1, nil
				})
				ended <- err
			}()
			return <-ended
		},
		"nested groups sleep": func(ctx context.Context) error {
			return beside(2, func(i int) error {
				return beside(2, func(j int) error { return pawl.Sleep(ctx, fmt.Sprint(i, j), time.Duration(1+2*i+j)*time.Hour) })
			})
		},
		"four calls": func(ctx context.Context) error {
			return beside(4, func(i int) error {
				if sum, err := pawl.Call(ctx, pawl.Actor[*tally](fmt.Sprint(i)), (*tally).Add, i); err != nil || sum != i {
					return errors.Join(err, fmt.Errorf("the call %d gives %d", i, sum))
				}
				return nil
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				run := startFlow(w, func(ctx context.Context, _ int) (string, error) { return "done", errors.Join(code(ctx), nap(ctx, 1)) })
				for range 3 {
					w.Advance(50 * time.Minute)
					w.Crash()
				}
				wantResult(w, run, 2, "done")
			})
		})
	}
}

type cardError struct {
	Code string
	Err  error
}

func (e *cardError) Error() string { return e.Code + ": " + e.Err.Error() }
func (e *cardError) Unwrap() error { return e.Err }

func TestErrorOfAnActionKeepsItsTypes(t *testing.T) {
	withDeaths(t, func(w *pawltest.World, _ *outside) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			_, err := pawl.Act(ctx, "charge", func(context.Context) (int, error) {
				return 0, pawl.HoldsForKey(pawl.Final(fmt.Errorf("charge: %w", &cardError{"stolen", sql.ErrNoRows})))
			})
			card, is := errors.AsType[*cardError](err)
			if !is || !errors.Is(err, sql.ErrNoRows) || errors.Is(err, fs.ErrNotExist) {
				return "", err
			}
			return card.Code, nap(ctx, 1)
		})
		wantResult(w, run, 2, "stolen")
	})
}

func TestRecordedClockAndChance(t *testing.T) {
	withDeaths(t, func(w *pawltest.World, o *outside) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			var ids []string
			for deadline := pawl.Now(ctx).Add(60 * time.Hour); pawl.Now(ctx).Before(deadline); {
				ids = append(ids, pawl.UUID(ctx, "order"))
				_, err := pawl.ActOn(ctx, "poll", o.pay, fmt.Sprint(ids, pawl.Random(ctx, "dice"), pawl.Now(ctx)))
				if err = errors.Join(err, nap(ctx, 1)); err != nil {
					return "", err
				}
			}
			return fmt.Sprint(len(slices.Compact(ids))), nil
		})
		wantResult(w, run, 4, "3")
	})
}

func TestHooksSeeEachStepOnce(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var o outside
		var seen, logged []string
		w.Host(func(app *pawl.App) {
			app.Around(func(ctx context.Context, op pawl.Op, next func(context.Context) error) {
				if err := next(ctx); err != nil || op.Form != pawl.OpMethod {
					seen = append(seen, fmt.Sprint(op.Form, " ", err))
				}
			})
			pawl.Register[tally](app)
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
				_, err := pawl.Call(ctx, aTally, (*tally).Add, 1)
				for _, line := range []string{"a", "b"} {
					if !pawl.Replaying(ctx) {
						logged = append(logged, line)
					}
					err = errors.Join(err, nap(ctx, 1), o.act(ctx, line))
				}
				return strings.Join(logged, ""), err
			})
		})
		wantResult(w, aFlow.Start(w.Context(), "a", 0), 3, "ab")
		if want := []string{"call <nil>", "action <nil>", "action <nil>"}; !slices.Equal(seen, want) {
			w.Errorf("the hook has seen %q, want %q", seen, want)
		}
	})
}

func TestARedoRenewsARefusalBesideAPayment(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var o outside
		refusal := pawl.Final(errors.New("declined"))
		run := startFlow(w, func(ctx context.Context, _ int) (_ string, all error) {
			g := pawl.Branches[string](ctx, 0)
			g.Go(func(ctx context.Context) (string, error) {
				return pawl.Act(ctx, "charge", func(context.Context) (string, error) { return "", refusal })
			})
			g.Go(func(ctx context.Context) (string, error) { return o.charge(ctx, "bob") })
			for _, err := range g.Results() {
				all = errors.Join(all, err)
			}
			return "both", all
		})
		wantEnd(w, run, pawl.StatusFailed)
		refusal = nil
		wantNoError(w, redoWith(w, run, "", pawl.RedoChoices{}))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "both")
		o.want(w, "bob")
	})
}
