package gosdk

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// hangs is a lookup that lasts for an hour, unless it is interrupted.
func hangs(ctx context.Context, _ *purse) error {
	_, err := pawl.ActOn(ctx, "look", func(ctx context.Context, _ int) (int, error) {
		select {
		case <-ctx.Done():
			return 0, ctx.Err()
		case <-time.After(time.Hour):
			return 0, nil
		}
	}, 0, pawl.ReadStep, pawl.Backoff{Timeout: 2 * time.Hour})
	return err
}

func TestAWireInDoubtOutlastsItsDeadline(t *testing.T) {
	withPurses(t, func(w *purses) {
		recovers := time.Now().Add(10 * time.Minute) //nolint:forbidigo // virtual time
		w.bank = func(context.Context) error {
			if time.Now().Before(recovers) { //nolint:forbidigo // virtual time
				return errors.New("status 503")
			}
			return nil
		}
		_, err := w.start(inTurn(wires(), adds(-100)), pawl.Within(time.Minute)).Wait(w.Context())
		w.must(err)
		w.wantBooks(-100, 0, 100)
		w.wantReports()
	})
}

func TestACancelAfterAnEffectLetsTheMethodEnd(t *testing.T) {
	retries := func(ctx context.Context, _ *purse) error {
		if pawl.Attempt(ctx) == 1 {
			return pawl.RetryAfter(errPurseDeclined, time.Hour)
		}
		return nil
	}
	awaits := func(ctx context.Context, _ *purse) error {
		_, err := pawl.Ask[int](ctx, "approval", nil, pawl.Within(time.Hour)).Wait(ctx)
		if errors.Is(err, pawl.ErrExpired) {
			return nil
		}
		return err
	}
	for waitName, wait := range map[string]purseScript{"action": hangs, "retry": retries, "callee": calls(bobsPurse, "hang"), "event": awaits} {
		for name, cancel := range map[string]func(*purses, *pawl.Future[int]){
			"application": func(w *purses, f *pawl.Future[int]) { w.must(f.Cancel(w.Context(), "withdrawn")) },
			"operator":    func(w *purses, f *pawl.Future[int]) { w.must(w.Admin().Cancel(w.Context(), f.ID(), "withdrawn")) },
			"no host": func(w *purses, f *pawl.Future[int]) {
				w.host.Kill()
				w.must(w.Admin().Cancel(w.Context(), f.ID(), "withdrawn"))
				w.Advance(time.Second)
				w.host.Restart()
			},
		} {
			t.Run(waitName+", "+name, func(t *testing.T) {
				withPurses(t, func(w *purses) {
					w.scripts["hang"] = hangs
					payment := w.start(inTurn(adds(-100), wires(), wait))
					w.Advance(time.Second)
					cancel(w, payment)
					_, err := payment.Wait(w.Context())
					w.must(err)
					w.wantBooks(-100, 0, 100)
					w.wantReports()
				})
			})
		}
	}
}

func TestAStopButtonKeepsTheWorkSoFar(t *testing.T) {
	withPurses(t, func(w *purses) {
		began := time.Now() //nolint:forbidigo // virtual time
		talk := w.start(inTurn(wires(), func(ctx context.Context, p *purse) error {
			if errors.Is(hangs(ctx, p), pawl.ErrCanceled) {
				p.add(ctx, -100)
			}
			return nil
		}))
		w.Advance(time.Second)
		w.must(talk.Cancel(w.Context(), "stop"))
		if balance, err := talk.Wait(w.Context()); balance != -100 || err != nil || time.Since(began) > time.Minute { //nolint:forbidigo // virtual time
			w.Errorf("after %v the method gives %d, %v", time.Since(began), balance, err) //nolint:forbidigo // virtual time
		}
	})
}

func tailCalls(to pawl.Ref[*purse], name string) purseScript {
	return func(ctx context.Context, _ *purse) error {
		_, err := pawl.TailCall(ctx, to, (*purse).Do, name)
		return err
	}
}

func TestMoneyThatIsHandedOverArrives(t *testing.T) {
	for name, within := range map[string]time.Duration{"cancel": 24 * time.Hour, "deadline": time.Minute} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				w.scripts["hang"], w.scripts["credit"] = hangs, inTurn(hangs, adds(100))
				w.must(pawl.Tell(w.Context(), bobsPurse, (*purse).Do, "hang"))
				transfer := w.start(inTurn(adds(-100), tailCalls(bobsPurse, "credit")), pawl.Within(within))
				if w.Advance(time.Second); name == "cancel" {
					w.must(transfer.Cancel(w.Context(), "withdrawn"))
				}
				w.Crash()
				_, err := transfer.Wait(w.Context())
				w.must(err)
				w.wantBooks(-100, 100, 0)
			})
		})
	}
}

func TestACancelEndsAChainThatLosesNothing(t *testing.T) {
	defers := func(ctx context.Context, _ *purse) error { pawl.Defer(ctx, (*purse).Ended); return nil }
	for name, first := range map[string]purseScript{
		"only routed":     tailCalls(bobsPurse, "hang"),
		"deferred method": inTurn(defers, adds(-100), tailCalls(bobsPurse, "hang")),
		"ring":            inTurn(adds(1), hangs, tailCalls(bobsPurse, "back")),
	} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				w.scripts["hang"], w.scripts["back"] = hangsForEver, inTurn(adds(1), tailCalls(annsPurse, "pay"))
				if _, err := w.start(first, pawl.Within(90*time.Minute)).Wait(w.Context()); !errors.Is(err, pawl.ErrCanceled) {
					w.Errorf("the chain gives %v", err)
				}
				w.wantReports()
			})
		})
	}
}

func hangsForEver(ctx context.Context, _ *purse) error {
	_, err := pawl.Act(ctx, "wait", func(ctx context.Context) (int, error) { <-ctx.Done(); return 0, ctx.Err() }, pawl.ReadStep)
	return err
}

func (*purse) Ended(context.Context, pawl.Result[pawl.None]) (int, error) { return 0, nil }

// The second attempt pays in another order, and a cancel ends it before it has come to the recorded call.
func TestACancelDoesNotMakeAnotherOrderADifference(t *testing.T) {
	withPurses(t, func(w *purses) {
		order, payment := []int{1, 2}, (*pawl.Future[int])(nil)
		payment = w.start(func(ctx context.Context, p *purse) error {
			for _, cents := range order {
				if _, err := pawl.Call(ctx, bobsPurse, (*purse).Add, cents); err != nil {
					return err
				}
				if p.add(ctx, -cents); !w.isMended {
					return hangs(ctx, p)
				}
				if pawl.Attempt(ctx) == 2 {
					w.must(payment.Cancel(w.Context(), "too late"))
					<-time.After(time.Second)
					return pawl.ErrCanceled
				}
			}
			return nil
		})
		w.Advance(time.Minute)
		w.isMended, order = true, []int{2, 1}
		w.Crash()
		_, err := payment.Wait(w.Context())
		w.must(err)
		w.wantBooks(-3, 3, 0)
	})
}
