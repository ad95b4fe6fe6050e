package gosdk

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// wantEventReports checks the values of the events that are reported, and that no offer waits.
func wantEventReports(w *pawltest.World, values ...string) {
	w.Helper()
	w.Advance(time.Minute)
	var got []string
	for _, in := range w.Pending() {
		if in.Status == pawl.StatusParked && strings.Contains(in.Why, "was not received") {
			got = append(got, string(in.Input))
		}
	}
	if slices.Sort(got); !slices.Equal(got, values) {
		w.Errorf("the events %q are reported, want %q", got, values)
	}
	for o, err := range w.Admin().Offers(w.Context(), pawl.QuestionQuery{}) {
		w.Errorf("the offer %+v waits: %v", o, err)
	}
}

// lose asks a question, and lets it lose against a timer of a day, unless it has an answer by then.
func lose(ctx context.Context, name string, opts ...pawl.AskOption) (q *pawl.Question[int], lost bool) {
	q = pawl.Ask[int](ctx, name, nil, opts...)
	first, _ := pawl.Any(ctx, q, pawl.Timer(ctx, "day", pawl.After(day)))
	return q, first != q
}

// answerFlow answers a question of the run.
func answerFlow(w *pawltest.World, name string, value int) {
	w.Helper()
	if err := pawl.Answer(w.Context(), aFlow.Ref("a"), name, value); err != nil {
		w.Fatal(err)
	}
}

// receiveAll returns the events with a name, until none comes for an hour.
func receiveAll(ctx context.Context, name string) string {
	var got []int
	for {
		n, err := pawl.Receive[int](ctx, name, pawl.Within(time.Hour))
		if err != nil {
			return fmt.Sprint(got)
		}
		got = append(got, n)
	}
}

func TestAnswerOutlastsATailCall(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, round int) (string, error) {
			if round == 2 {
				return receiveAll(ctx, "quit"), nil
			}
			if _, lost := lose(ctx, "quit"); lost {
				_ = pawl.Sleep(ctx, "billing", day)
			}
			return pawl.TailSelf(ctx, aFlow.Run, round+1)
		})
		offer(w, "quit", 1) // the first round receives it, and no later one
		w.Advance(day + time.Hour)
		answerFlow(w, "quit", 2)
		offer(w, "quit", 3)
		wantResult(w, run, 2, "[2 3]")
		wantEventReports(w)
	}, pawltest.Failures(1))
}

func TestOfferLastsWhileItsRunIsOpen(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			err := pawl.Sleep(ctx, "long", 30*day)
			return receiveAll(ctx, "paid"), err
		})
		offer(w, "paid", 1)
		w.Advance(10 * day)
		w.Crash()
		w.Advance(10 * day)
		offer(w, "paid", 1) // its key has lasted too
		offer(w, "paid", 2)
		wantResult(w, run, 11, "[1 2]")
		wantEventReports(w)
	})
}

func TestEventsThatARunLeavesAreReported(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*pawltest.World, string) error{
		"result":   func(w *pawltest.World, _ string) error { w.Advance(day); return nil },
		"cancel":   func(w *pawltest.World, _ string) error { return pawl.Cancel(w.Context(), aFlow.Ref("a"), "enough") },
		"operator": func(w *pawltest.World, id string) error { return w.Admin().Cancel(w.Context(), id, "enough") },
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				run := startFlow(w, func(ctx context.Context, later int) (string, error) {
					if later == 1 {
						return receiveAll(ctx, "ok"), nil
					}
					_, _ = pawl.Receive[int](ctx, "ok")
					lose(ctx, "ok")
					return "", pawl.Sleep(ctx, "last", day)
				}, pawl.Keep(day))
				offer(w, "ok", 1)
				w.Advance(day + time.Hour)
				answerFlow(w, "ok", 2)
				offer(w, "ok", 3)
				if err := end(w, run.ID()); err != nil {
					w.Fatal(err)
				}
				wantEventReports(w, "2", "3")
				for _, n := range []int{4, 1, 3, 4} { // a late offer, and repeated ones
					offer(w, "ok", n)
				}
				for n, want := range map[int]error{1: nil, 3: pawl.ErrNotFound, 4: pawl.ErrNotFound, 5: pawl.ErrNotFound} {
					if err := pawl.Offer(w.Context(), aFlow.Ref("a"), "ok", n, pawl.Key(fmt.Sprint(n)), pawl.UnlessEnded()); !errors.Is(err, want) {
						w.Errorf("the sender of %d learns %v, want %v", n, err, want)
					}
				}
				w.Crash()
				w.Advance(2 * day)
				wantResult(w, aFlow.Start(w.Context(), "a", 1), 1, "[]")
				wantEventReports(w, "2", "3", "4")
			})
		})
	}
}

func TestOfferWithoutARunIsReportedWhenItLapses(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		hostFlow(w, new(flowCode))
		offer(w, "paid", 1)
		w.Advance(7 * day)
		wantEventReports(w, "1")
	})
}

func TestQuestionThatIsAskedAgainHasTheEarlierExpiry(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			began := pawl.Now(ctx)
			lose(ctx, "paid")
			lose(ctx, "paid", pawl.Within(3*day))
			_, err := pawl.Receive[int](ctx, "paid", pawl.Within(3*day))
			return fmt.Sprint(errors.Is(err, pawl.ErrExpired), int(pawl.Now(ctx).Sub(began)/day)), nil
		})
		wantResult(w, run, 9, "true 4")
	}, pawltest.Failures(1))
}

func TestLoopClosesItsLosers(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			for round := range 300 {
				q := pawl.Ask[int](ctx, fmt.Sprint("veto/", round), nil)
				_, err := pawl.Any(ctx, q, pawl.Timer(ctx, "now", pawl.After(0)))
				if err = errors.Join(err, q.Close(ctx)); err != nil {
					return "", err
				}
			}
			return "done", pawl.Sleep(ctx, "last", day)
		})
		w.Advance(time.Hour)
		if err := pawl.Answer(w.Context(), aFlow.Ref("a"), "veto/7", 1); !errors.Is(err, pawl.ErrNotFound) {
			w.Errorf("an answer to a closed question gives %v", err)
		}
		wantResult(w, run, 1, "done")
	})
}

func TestClosedQuestionPassesItsAnswerOn(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			q, _ := lose(ctx, "veto")
			err := errors.Join(pawl.Sleep(ctx, "work", day), q.Close(ctx), q.Close(ctx))
			_, closed := q.Wait(ctx)
			return fmt.Sprint(errors.Is(closed, pawl.ErrExpired), receiveAll(ctx, "veto")), err
		})
		w.Advance(day + time.Hour)
		answerFlow(w, "veto", 1)
		wantResult(w, run, 2, "true[1]")
		wantEventReports(w)
	}, pawltest.Failures(1))
}

func TestOfferStartsItsRun(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		code := func(ctx context.Context, in int) (string, error) {
			if in == 7 {
				return receiveAll(ctx, "paid"), pawl.Offer(ctx, aFlow.Ref("b"), "paid", 3, aFlow.OrStart(8))
			}
			return fmt.Sprint(in, receiveAll(ctx, "paid")), nil
		}
		hostFlow(w, &code)
		hostJob(w, func(ctx context.Context) (string, error) {
			return "", pawl.Offer(ctx, aFlow.Ref("c"), "paid", 4, aFlow.OrStart(9))
		})
		err := pawl.Tell(w.Context(), aJob, (*job).Run, pawl.None{})
		for i, n := range []int{1, 1, 2} {
			err = errors.Join(err, pawl.Offer(w.Context(), aFlow.Ref("a"), "paid", n, pawl.Key(fmt.Sprint(n)), aFlow.OrStart(7+i)))
		}
		if err != nil {
			w.Fatal(err)
		}
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "[1 2]")
		wantResult(w, aFlow.Attach(w.Context(), "b"), 0, "8[3]")
		wantResult(w, aFlow.Attach(w.Context(), "c"), 0, "9[4]")
	}, pawltest.Failures(1))
}

func TestOptionsOfOffersInWrongPlaces(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		_, inRun := startFlow(w, func(ctx context.Context, _ int) (string, error) {
			return "", pawl.Offer(ctx, aChild.Ref("c"), "paid", 1, pawl.UnlessEnded())
		}).Wait(w.Context())
		for _, err := range []error{
			inRun, pawl.Offer(w.Context(), aTally, "paid", 1, aFlow.OrStart(1)), pawl.Tell(w.Context(), aTally, (*tally).Add, 1, pawl.UnlessEnded()),
		} {
			if !errors.Is(err, pawl.ErrBadMethod) {
				w.Errorf("the error is %v", err)
			}
		}
	})
}
