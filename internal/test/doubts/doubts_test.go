package doubts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/pawltest"
)

func TestAnActionInDoubtIsUndoneHoweverItsInvocationEnds(t *testing.T) {
	scripts := append(everywhere("undo", "undo tested", "undo spent", "undo repeat", "undo tail", "undo tell", "undo call"), "run undo sleep", "run undo child")
	eachPayment(t, scripts, func(w *pawltest.World, b *bank, _ *pawl.Future[string]) {
		b.want(w, "amex")
		wantProblems(w)
	})
}

func TestKeepStepPreventsTheUndoOfAnActionInDoubt(t *testing.T) {
	eachPayment(t, everywhere("undo keep"), func(w *pawltest.World, b *bank, _ *pawl.Future[string]) { b.want(w, "amex", "visa") })
}

var stoppedPayments = append(everywhere("plain", "spent", "once", "once undo", "tell", "tail"), "run sleep", "run beside")

func settleCard(w *pawltest.World, payment *pawl.Future[string], finding *engine.Outcome) {
	w.Helper()
	operator := probe.Worker(w.Host(func(*pawl.App) {}).App()).Session().Operator()
	id, _ := engine.ParseID(payment.ID())
	in, _ := operator.Invocation(context.Background(), id)
	if advice := report.AdviseOn(&in); len(in.Doubts) != 1 || advice.Act != report.Settle {
		w.Fatalf("the doubts are %+v, and the advice is %+v", in.Doubts, advice)
	}
	wantNoError(w, operator.Settle(context.Background(), id, engine.Settlement{Step: "first", Seen: in.Doubts[0].Seen, Outcome: finding}))
}

func TestTheNextEffectWaitsForASettlement(t *testing.T) {
	t.Run("it has happened", func(t *testing.T) {
		eachPayment(t, stoppedPayments, func(w *pawltest.World, b *bank, payment *pawl.Future[string]) {
			w.Crash()
			wantNoError(w, w.Admin().Resume(w.Context(), payment.ID()))
			b.want(w, "visa")
			settleCard(w, payment, &engine.Outcome{Value: []byte(`"visa"`)})
			b.want(w, "visa")
			wantProblems(w)
		})
	})
	t.Run("it has not happened", func(t *testing.T) {
		eachPayment(t, stoppedPayments, func(w *pawltest.World, b *bank, payment *pawl.Future[string]) {
			clear(b.charged)
			b.recover()
			settleCard(w, payment, nil)
			b.want(w, "visa")
			wantProblems(w)
		})
	})
	t.Run("it was declined", func(t *testing.T) {
		eachPayment(t, stoppedPayments, func(w *pawltest.World, b *bank, payment *pawl.Future[string]) {
			clear(b.charged)
			settleCard(w, payment, &engine.Outcome{Failure: &engine.Failure{Code: "bank.no_funds", Message: "declined"}})
			b.want(w, "amex")
			wantProblems(w)
		})
	})
}

func TestAResumeRepeatsTheKeyOfADoubt(t *testing.T) {
	eachPayment(t, append(everywhere("plain", "call"), "run child"), func(w *pawltest.World, b *bank, payment *pawl.Future[string]) {
		b.want(w, "visa")
		b.recover()
		wantNoError(w, w.Admin().Resume(w.Context(), payment.ID()))
		b.want(w, "visa")
		wantEnd(w, payment, pawl.StatusDone)
	})
}

// No operator can settle the action of a callee that has ended.
func TestAnOperatorAcceptsTheDoubtOfACallee(t *testing.T) {
	eachPayment(t, append(everywhere("call"), "run child"), func(w *pawltest.World, b *bank, payment *pawl.Future[string]) {
		wantNoError(w, w.Admin().Resume(w.Context(), payment.ID()))
		b.want(w, "visa")
		clear(b.charged)
		b.recover() // a repetition would get the receipt of the refunded charge
		wantNoError(w, w.Admin().ResumeAccepting(w.Context(), payment.ID(), pawl.AcceptRecorded))
		b.want(w, "amex")
	})
}

func TestCodeThatKnowsOfADoubtContinues(t *testing.T) {
	scripts := append(everywhere("tested", "tested spent", "tested once", "tested call", "tested tail", "keep", "repeat"), "run tested child", "run tested sleep")
	eachPayment(t, scripts, func(w *pawltest.World, b *bank, _ *pawl.Future[string]) { b.want(w, "amex", "visa") })
}

func TestAnIgnoredDoubtLeavesAReport(t *testing.T) {
	eachPayment(t, everywhere("ignored", "read"), func(w *pawltest.World, _ *bank, payment *pawl.Future[string]) {
		if got, err := payment.Wait(w.Context()); got != "unpaid" || err != nil {
			w.Errorf("the payment gives %q, %v", got, err)
		}
		wantProblems(w, `the action "first" may have taken effect`)
	})
}

func TestADoubtThatIsSafeToRepeatLeavesNoReport(t *testing.T) {
	eachPayment(t, everywhere("repeat spent ignored", "repeat spent"), func(w *pawltest.World, _ *bank, _ *pawl.Future[string]) { wantProblems(w) })
	pawltest.Run(t, func(w *pawltest.World) {
		run := startRun(w, func(ctx context.Context, _ string) (string, error) {
			_, _ = pawl.Act(ctx, "hook", func(context.Context) (string, error) { return "", pawl.Retry(errors.New("status 503")) }, pawl.RepeatStep, pawl.Backoff{Attempts: 2})
			return "", pawl.Final(errors.New("sold out"))
		})
		wantEnd(w, run, pawl.StatusFailed)
		wantProblems(w)
	})
}

func TestACancelIsReportedOnlyIfARequestMayStillLand(t *testing.T) {
	for name, c := range map[string]struct {
		err     error
		crashes bool
		reports []string
	}{
		"replies":  {err: errors.New("status 503")},
		"no reply": {err: context.DeadlineExceeded, reports: []string{`"hook" may have taken effect`}},
		"a crash":  {crashes: true, reports: []string{`"hook" may have taken effect`}},
	} {
		for _, opts := range [][]pawl.ActOption{nil, {pawl.RepeatStep}} {
			t.Run(fmt.Sprint(name, opts), func(t *testing.T) {
				pawltest.Run(t, func(w *pawltest.World) {
					var attempts atomic.Int32
					run := startRun(w, func(ctx context.Context, _ string) (string, error) {
						defer func() { _ = pawl.CleanUp(ctx, unlock) }()
						return pawl.Act(ctx, "hook", func(ctx context.Context) (string, error) {
							if c.crashes && attempts.Add(1) == 1 {
								<-ctx.Done()
							}
							return "", cmp.Or(c.err, errors.New("status 503"))
						}, opts...)
					})
					if w.Advance(time.Second); c.crashes {
						w.Crash()
					}
					w.Advance(time.Minute)
					wantNoError(w, run.Cancel(w.Context(), "no longer wanted"))
					wantEnd(w, run, pawl.StatusCanceled)
					wantProblems(w, c.reports...)
				})
			})
		}
	}
}

func unlock(ctx context.Context) error {
	_, err := pawl.Act(ctx, "unlock", func(context.Context) (string, error) { return "", nil })
	return err
}
