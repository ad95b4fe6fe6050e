package gosdk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// The tests of this file are about the errors of actions, their progress, and recorded values whose types change.

type (
	payout        struct{ Cents int }
	renamedPayout struct{ Amount int }
	widerPayout   struct{ Cents, Fee int }
)

const aRefund pawl.UndoFunc[payout, string] = "refund"

var (
	errPlain503    = errors.New("503 Service Unavailable")
	errCardRefused = errors.New("the card is declined")
)

func init() { pawl.RegisterError("card_refused", errCardRefused) }

// twoCards pays with card a, which gives some errors in turn, and with card b if that is refused. An error but a refusal comes after the effect.
func twoCards(w *pawltest.World, o *outside, policy pawl.Backoff, answer func(attempt int) error) *pawl.Future[string] {
	var attempts atomic.Int64
	w.Host(func(app *pawl.App) {
		pawl.DefaultPolicy(app, pawl.Backoff{KeyLife: 30 * day}) // wantParked lets ten days pass
		pawl.RegisterUndo(app, aRefund, func(ctx context.Context, _ payout, _ string, _ *string) error {
			_, err := o.pay(ctx, "-a")
			return err
		})
		pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
			card, err := pawl.ActOn(ctx, "a", func(ctx context.Context, _ payout) (string, error) {
				err := answer(int(attempts.Add(1)))
				if !errors.Is(err, errCardRefused) {
					_, _ = o.pay(ctx, "a")
				}
				return "a", err
			}, payout{5}, aRefund.Undo(), policy)
			if errors.Is(err, errCardRefused) {
				return pawl.ActOn(ctx, "b", o.pay, "b")
			}
			return card, err
		})
	})
	return aFlow.Start(w.Context(), "a", 0)
}

func failsUntil(last int, err error) func(int) error {
	return func(attempt int) error {
		if attempt > last {
			return nil
		}
		return err
	}
}

func TestOnlyADeclaredErrorIsARefusal(t *testing.T) {
	for name, c := range map[string]struct {
		answer         func(int) error
		policy         pawl.Backoff
		parked, result string
	}{
		"a registered error":    {answer: failsUntil(1, fmt.Errorf("bank: %w", errCardRefused)), result: "b"},
		"a short outage":        {answer: failsUntil(9, errPlain503), result: "a"},
		"a long outage":         {answer: failsUntil(12, errPlain503), result: "a"},
		"behind a lost network": {answer: func(attempt int) error { return map[int]error{0: io.EOF, 1: errPlain503, 2: errPlain503}[attempt/7] }, result: "a"},
		"a policy":              {answer: failsUntil(3, errPlain503), policy: pawl.Backoff{Attempts: 2}, parked: "failed 2 of 2 attempts", result: "a"},
		"an error of Pawl":      {answer: failsUntil(10, pawl.ErrNoReply), result: "a"},
		"a misuse parks first":  {answer: failsUntil(1, pawl.ErrReadOnly), parked: "cannot continue: read_only", result: "a"},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				o := &outside{}
				if run := twoCards(w, o, c.policy, c.answer); c.parked != "" {
					wantParked(w, run, c.parked)
					resumeRun(w, run)
				}
				wantResult(w, aFlow.Attach(w.Context(), "a"), 1, c.result)
				o.want(w, c.result)
				wantReports(w)
			})
		})
	}
}

func TestASkipSendsTheUndoOfAParkedAction(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run := twoCards(w, o, pawl.Backoff{Attempts: 10}, failsUntil(100, errPlain503))
		wantParked(w, run, "503")
		wantNoError(w, w.Admin().Skip(w.Context(), run.ID()))
		w.Advance(time.Hour)
		o.want(w, "a", "-a")
	})
}

func TestAnErrorInDoubtIsNoRefusal(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		run := twoCards(w, o, pawl.Backoff{}, func(attempt int) error { return []error{errPlain503, errCardRefused}[attempt-1] })
		w.Advance(time.Hour)
		if _, err := run.Wait(w.Context()); !pawl.OutcomeUnknown(err) || !strings.Contains(err.Error(), "the card is declined") {
			w.Errorf("the run gives %v", err)
		}
		o.want(w, "a", "-a")
	})
}

func TestASuccessWithAnActionInDoubtIsReported(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
				lost := func(context.Context) (string, error) { return "", context.DeadlineExceeded }
				_, _ = pawl.Act(ctx, "quote", lost, pawl.Backoff{Attempts: 2}, pawl.ReadStep)
				if _, err := pawl.Act(ctx, "tip", lost, pawl.Backoff{Attempts: 2}); !pawl.OutcomeUnknown(err) {
					return "", err
				}
				return "done", pawl.Sleep(ctx, "night", time.Hour)
			})
		})
		wantResult(w, aFlow.Start(w.Context(), "a", 0), 1, "done")
		if reports := parkedNow(w); len(reports) != 1 || !strings.Contains(reports[0].Why, `the action "tip" may have taken effect`) {
			w.Errorf("the reports are %v", reports)
		}
	})
}

func TestATryLearnsThatItIsOver(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		var pages atomic.Int64
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
				return pawl.Act(ctx, "import", func(ctx context.Context) (_ string, err error) {
					for err == nil && pages.Load() < 40 {
						time.Sleep(time.Second) //nolint:forbidigo // the time is virtual
						err = pawl.SaveProgress(ctx, pages.Add(1))
					}
					return "", err
				})
			})
		})
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(2500 * time.Millisecond)
		wantNoError(w, run.Cancel(w.Context(), "no"))
		if w.Advance(time.Hour); pages.Load() != 3 {
			w.Errorf("%d pages are imported", pages.Load())
		}
	})
}

func TestATryThatHangsIsAProblem(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		answer := make(chan struct{})
		hang := func(ctx context.Context) (string, error) {
			return pawl.Act(ctx, "bank", func(context.Context) (string, error) { <-answer; return "paid", nil })
		}
		c := w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) { return hang(ctx) })
			pawl.RegisterFunc(app, func(string) *job { return &job{hang} })
		})
		aFlow.Start(w.Context(), "a", 0)
		wantNoError(w, pawl.Tell(w.Context(), aJob, (*job).Run, pawl.None{}))
		wantStalled := func(after time.Duration, want int) {
			w.Helper()
			w.Advance(after)
			var problems struct {
				Stalled int
				Stalls  []struct{ Error string }
			}
			if askConsole(w, c, "/v1/problems", &problems); problems.Stalled != want || want > 0 && !strings.Contains(problems.Stalls[0].Error, `"bank"`) {
				w.Errorf("the problems are %+v, want %d", problems, want)
			}
		}
		wantStalled(59*time.Second, 0)
		wantStalled(time.Minute, 2)
		close(answer)
		wantStalled(time.Minute, 0)
	})
}

// paysEvent pays the sum of its input and of an event, after a wait.
func paysEvent[In, Event any](o *outside, batch bool) func(*pawl.App) {
	return func(app *pawl.App) {
		pawl.RegisterWorkflow(app, pawl.Workflow[In, string]("flow"), func(ctx context.Context, in In) (_ string, err error) {
			events := make([]Event, 1)
			if batch {
				events, err = pawl.ReceiveBatch[Event](ctx, "claim", pawl.Batch{Most: 1})
			} else {
				events[0], err = pawl.Receive[Event](ctx, "claim")
			}
			if err = errors.Join(err, askOrPay(ctx, o, "?go", "", "")); err != nil {
				return "", err
			}
			return pawl.ActOn(ctx, "pay", o.pay, fmt.Sprint(in, events[0]))
		})
	}
}

func TestARecordedValueKeepsItsFields(t *testing.T) {
	for name, c := range map[string]struct {
		batch  bool
		next   func(*outside, bool) func(*pawl.App)
		parked string
	}{
		"unchanged":             {next: paysEvent[payout, payout]},
		"a field is added":      {next: paysEvent[widerPayout, widerPayout]},
		"an event's is renamed": {next: paysEvent[payout, renamedPayout], parked: `"claim" has the field "Cents"`},
		"in a batch":            {batch: true, next: paysEvent[payout, renamedPayout], parked: `"Cents"`},
		"an input's is renamed": {next: paysEvent[renamedPayout, payout], parked: `input has the field "Cents"`},
		"a field is removed":    {next: paysEvent[payout, struct{}], parked: `"Cents"`},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				o, webhook := &outside{}, map[string]any{"Cents": 5, "livemode": true}
				v1 := deploy(w, "v1", paysEvent[payout, payout](o, c.batch))
				run := pawl.Workflow[payout, string]("flow").Start(w.Context(), "a", payout{5})
				wantNoError(w, pawl.Offer(w.Context(), aFlow.Ref("a"), "claim", webhook))
				w.Advance(time.Hour)
				v1.Drain()
				err := w.Check(c.next(o, c.batch))
				if c.parked != "" && (err == nil || !strings.Contains(err.Error(), "a recorded value has a field that its type lacks")) {
					w.Errorf("the check gives %v", err)
				}
				deploy(w, "v2", c.next(o, c.batch))
				if offerTo(w, "a", "go"); c.parked != "" {
					wantParked(w, run, c.parked)
					o.want(w)
					wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptRecorded))
					w.Advance(time.Hour)
				}
				if in, _ := run.Status(w.Context()); in.Status != pawl.StatusDone {
					w.Errorf("the run is %s: %s", in.Status, in.Why)
				}
			})
		})
	}
}

// refunds charges an input, and refunds it when the run is canceled.
func refunds[In any](o *outside, in In, hostsFlow bool) func(*pawl.App) {
	const undo = "refund"
	return func(app *pawl.App) {
		pawl.RegisterUndo(app, pawl.UndoFunc[In, string](undo), func(ctx context.Context, in In, _ string, _ *string) error {
			_, err := o.pay(ctx, fmt.Sprint(in))
			return err
		})
		if hostsFlow {
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
				_, _ = pawl.ActOn(ctx, "charge", func(context.Context, In) (string, error) { return "", nil }, in, pawl.UndoFunc[In, string](undo).Undo())
				return "", askOrPay(ctx, o, "?go", "", "")
			})
		}
	}
}

func TestUndosGoToCodeThatFits(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		deploy(w, "v1", refunds(o, payout{}, false))
		v2 := deploy(w, "v2", refunds(o, widerPayout{100, 5}, true))
		var runs []*pawl.Future[string]
		for n := range 4 {
			runs = append(runs, aFlow.Start(w.Context(), fmt.Sprint(n), 0))
		}
		w.Advance(time.Hour)
		for _, run := range runs[1:] {
			wantNoError(w, run.Cancel(w.Context(), "no"))
		}
		w.Advance(time.Hour)
		o.want(w, "{100 5}", "{100 5}", "{100 5}")
		v2.Drain()
		wantNoError(w, w.Admin().Cancel(w.Context(), runs[0].ID(), "no"))
		w.Advance(time.Hour)
		if parked := parkedNow(w); len(parked) != 1 || !strings.Contains(parked[0].Why, `the field "Fee"`) {
			w.Errorf("these are parked: %v", parked)
		}
		deploy(w, "v2", refunds(o, widerPayout{100, 5}, true))
		w.Advance(time.Hour)
		o.want(w, "{100 5}", "{100 5}", "{100 5}", "{100 5}")
	})
}

// Such a run has recorded which fields of its input it has read, and no step.
func TestARunThatFailsBeforeItsFirstStepIsRedone(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		const pays pawl.Workflow[payout, string] = "flow"
		var mended atomic.Bool
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, pays, func(context.Context, payout) (string, error) {
				if !mended.Load() {
					return "", errCardRefused
				}
				return "done", nil
			})
		})
		run := pays.Start(w.Context(), "a", payout{5})
		w.Advance(time.Hour)
		mended.Store(true)
		redo(w, run, "", "")
		wantResult(w, pays.Attach(w.Context(), "a"), 0, "done")
	})
}
