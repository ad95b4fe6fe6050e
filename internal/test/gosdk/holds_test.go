package gosdk

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// An effect is a method's point of no return. Ann's purse begins at 0, so a payment that is whole leaves it at -100.

type purseScript = func(context.Context, *purse) error

// wire pays 100 at the bank.
func (w *purses) wire(ctx context.Context, opts ...pawl.ActOption) error {
	return w.wireCents(ctx, 100, opts...)
}

func (w *purses) wireCents(ctx context.Context, cents int, opts ...pawl.ActOption) error {
	_, err := pawl.ActOn(ctx, "wire", func(ctx context.Context, cents int) (int, error) {
		if _, isKnown := w.wires[pawl.StepID(ctx)]; !isKnown {
			w.wires[pawl.StepID(ctx)] = cents
		}
		return cents, w.bank(ctx)
	}, cents, opts...)
	return err
}

func (w *purses) wantBooks(ann, bob, wired int) {
	w.Helper()
	w.Advance(time.Minute)
	gotAnn, _ := pawl.Call(w.Context(), annsPurse, (*purse).Peek, "")
	gotBob, _ := pawl.Call(w.Context(), bobsPurse, (*purse).Peek, "")
	gotWired := 0
	for _, cents := range w.wires {
		gotWired += cents
	}
	if gotAnn != ann || gotBob != bob || gotWired != wired {
		w.Errorf("Ann has %d, Bob has %d, and %d are wired; want %d, %d and %d", gotAnn, gotBob, gotWired, ann, bob, wired)
	}
}

// held returns the id of the only parked invocation, which must hold its actor for a reason.
func (w *purses) held(reason string) string {
	w.Helper()
	w.Advance(time.Second)
	parked := w.parked()
	if len(parked) != 1 || !strings.Contains(parked[0].Why, "holds its actor") || !strings.Contains(parked[0].Why, reason) {
		w.Fatalf("parked: %+v\nwant one held method with %q", parked, reason)
	}
	return parked[0].ID
}

func (w *purses) must(err error) {
	if w.Helper(); err != nil {
		w.Fatal(err)
	}
}

func (w *purses) start(s purseScript, opts ...pawl.CallOption) *pawl.Future[int] {
	w.scripts["pay"] = s
	return pawl.Go(w.Context(), annsPurse, (*purse).Do, "pay", opts...)
}

// inTurn returns a script that runs others until one fails.
func inTurn(scripts ...purseScript) purseScript {
	return func(ctx context.Context, p *purse) error {
		for _, s := range scripts {
			if err := s(ctx, p); err != nil {
				return err
			}
		}
		return nil
	}
}

func adds(cents int) purseScript {
	return func(ctx context.Context, p *purse) error { p.add(ctx, cents); return nil }
}

func wires(opts ...pawl.ActOption) purseScript {
	return func(ctx context.Context, p *purse) error { return p.wire(ctx, opts...) }
}

func calls(to pawl.Ref[*purse], name string, opts ...pawl.CallOption) purseScript {
	return func(ctx context.Context, _ *purse) error {
		_, err := pawl.Call(ctx, to, (*purse).Do, name, opts...)
		return err
	}
}

// mails is an action that is refused until the test has mended the mail.
func mails(ctx context.Context, p *purse) error {
	_, err := pawl.ActOn(ctx, "mail", func(ctx context.Context, _ int) (int, error) { return 0, untilMended(decline)(ctx, p) }, 0)
	return err
}

func untilMended(s purseScript) purseScript {
	return func(ctx context.Context, p *purse) error {
		if p.isMended {
			return nil
		}
		return s(ctx, p)
	}
}

func hasBug(context.Context, *purse) error { panic("a bug") }

func failsPlainly(context.Context, *purse) error { return errors.New("a plain error") }

func TestAnErrorAfterAnEffectHoldsTheActorUntilTheFix(t *testing.T) {
	const byWire, byCall = `the action "wire" took effect`, "the call of purse.Do took effect"
	for name, x := range map[string]struct {
		script     purseScript
		reason     string
		bob, wired int
	}{
		"debit, call, refusal":     {inTurn(adds(-100), calls(bobsPurse, "credit"), mails), byCall, 100, 0},
		"debit, wire, refusal":     {inTurn(adds(-100), wires(), mails), byWire, 0, 100},
		"wire, refusal, debit":     {inTurn(wires(), mails, adds(-100)), byWire, 0, 100},
		"debit, wire, panic":       {inTurn(adds(-100), wires(), untilMended(hasBug)), byWire, 0, 100},
		"wire, panic, debit":       {inTurn(wires(), untilMended(hasBug), adds(-100)), byWire, 0, 100},
		"call, plain error, debit": {inTurn(calls(bobsPurse, "credit"), untilMended(failsPlainly), adds(-100)), byCall, 100, 0},
		"debit, wire, own refusal": {inTurn(adds(-100), wires(), untilMended(decline)), byWire, 0, 100},
		"wire, refusal made its own": {inTurn(wires(), func(ctx context.Context, p *purse) error {
			if mails(ctx, p) != nil {
				return errPurseDeclined
			}
			return nil
		}, adds(-100)), byWire, 0, 100},
	} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				w.scripts["credit"] = adds(100)
				first := w.start(x.script)
				if _, err := first.Wait(w.Context()); !errors.Is(err, pawl.ErrOutcomeUnknown) {
					w.Errorf("the client gets %v", err)
				}
				later := pawl.Go(w.Context(), annsPurse, (*purse).Do, "pay")
				id := w.held(x.reason)
				w.wantBooks(0, x.bob, x.wired) // read-only methods answer, and the later request has not spent the old balance
				w.isMended = true
				w.must(w.Admin().Resume(w.Context(), id))
				if balance, err := pawl.Attach[int](w.Context(), first.ID()).Wait(w.Context()); balance != -100 || err != nil {
					w.Errorf("the first payment gives %d, %v", balance, err)
				}
				_, err := later.Wait(w.Context())
				w.must(err)
				w.wantBooks(-200, 2*x.bob, 2*x.wired)
			})
		})
	}
}

func TestAnErrorThatLeavesNothingHalfDoneIsAnAnswer(t *testing.T) {
	for name, x := range map[string]struct {
		script     purseScript
		bob, wired int
	}{
		"lookup, debit, refusal":   {inTurn(wires(pawl.ReadStep), adds(-100), mails), 0, 100},
		"safe to repeat":           {inTurn(wires(pawl.RepeatStep), adds(-100), mails), 0, 100},
		"call without an effect":   {inTurn(calls(bobsPurse, ""), adds(-100), mails), 0, 0},
		"call that only activates": {inTurn(calls(pawl.Actor[*purse]("new"), ""), adds(-100), mails), 0, 0},
		"call with an undo":        {inTurn(calls(bobsPurse, "credit", pawl.Undo(bobsPurse, (*purse).Do, "debit")), adds(-100), mails), 0, 0},
		"counted login":            {inTurn(calls(bobsPurse, "credit"), decline), 100, 0},
		"own refusal, no write":    {inTurn(wires(), decline), 0, 100},
	} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				w.scripts["credit"], w.scripts["debit"] = adds(100), adds(-100)
				w.activate = func(ctx context.Context, p *purse) error { p.visits.Set(ctx, p.visits.Get(ctx)+1); return nil }
				if _, err := w.start(x.script).Wait(w.Context()); !errors.Is(err, errPurseDeclined) {
					w.Errorf("the client gets %v", err)
				}
				w.wantBooks(0, x.bob, x.wired)
				w.wantReports()
			})
		})
	}
}

func TestAHeldMethodContinuesOnTheNextRelease(t *testing.T) {
	withPurses(t, func(w *purses) {
		w.start(inTurn(adds(-100), wires(), untilMended(hasBug)))
		w.held("a bug")
		behind := pawl.Go(w.Context(), annsPurse, (*purse).Do, "")
		w.isMended = true
		w.Host(w.register)
		if balance, err := behind.Wait(w.Context()); balance != -100 || err != nil {
			w.Errorf("the next request gets %d, %v", balance, err)
		}
		w.wantBooks(-100, 0, 100)
	})
}

func TestAnOperatorEndsAHeldMethod(t *testing.T) {
	for name, x := range map[string]struct {
		end func(w *purses, id string) error
		ann int
	}{
		"with its writes": {func(w *purses, id string) error { return w.Admin().ResumeAccepting(w.Context(), id, pawl.AcceptWrites) }, -100},
		"without them":    {func(w *purses, id string) error { return w.Admin().Skip(w.Context(), id) }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				w.scripts["pay"] = inTurn(adds(-100), wires(), mails)
				w.must(pawl.Tell(w.Context(), annsPurse, (*purse).Do, "pay"))
				id := w.held("status 400")
				if err := w.Admin().Cancel(w.Context(), id, "withdrawn"); err == nil {
					w.Error("a plain cancel has ended it")
				}
				w.must(x.end(w, id))
				w.wantBalance(x.ann)
				w.wantReports()
			})
		})
	}
}

func TestKeptWritesAreNotMadeAgainByARepetition(t *testing.T) {
	withPurses(t, func(w *purses) {
		w.scripts["pay"] = inTurn(adds(-100), wires(), mails)
		purseOrder.Start(w.Context(), "1", "pay")
		w.must(w.Admin().ResumeAccepting(w.Context(), w.held("status 400"), pawl.AcceptWrites))
		w.Advance(time.Second)
		w.isMended = true
		w.Advance(10 * time.Minute)
		w.wantBalance(-100)
	})
}

func TestTheCallersOfAHeldMethodWaitAndRunNoUndo(t *testing.T) {
	withPurses(t, func(w *purses) {
		w.scripts["forward"] = inTurn(adds(100), wires(), mails)
		w.scripts["undo"] = func(context.Context, *purse) error { w.Error("an undo has run"); return nil }
		payment := w.start(inTurn(adds(-100), calls(bobsPurse, "forward", pawl.Undo(bobsPurse, (*purse).Do, "undo"))), pawl.Within(time.Minute))
		id := w.held("status 400")
		w.Advance(time.Hour)
		w.host.Drain()
		w.isMended = true
		w.host.Restart()
		if balance, err := pawl.Attach[int](w.Context(), payment.ID()).Wait(w.Context()); balance != -100 || err != nil {
			w.must(w.Admin().Resume(w.Context(), id))
		}
		w.wantBooks(-100, 100, 100)
	})
}

func TestAHeldCallBackKeepsTheMethodBelowItWaiting(t *testing.T) {
	withPurses(t, func(w *purses) {
		w.scripts["shop"], w.scripts["charge"] = calls(annsPurse, "charge"), inTurn(wires(), mails, adds(-100))
		payment := w.start(inTurn(calls(bobsPurse, "shop"), adds(1)))
		id := w.held("status 400")
		w.isMended = true
		w.must(w.Admin().Resume(w.Context(), id))
		if balance, err := pawl.Attach[int](w.Context(), payment.ID()).Wait(w.Context()); balance != -99 || err != nil {
			w.Errorf("the payment gives %d, %v", balance, err)
		}
	})
}

func TestACycleIsBrokenWhereNoEffectStands(t *testing.T) {
	withPurses(t, func(w *purses) {
		pause := func(d time.Duration) purseScript {
			return func(context.Context, *purse) error { <-time.After(d); return nil }
		}
		w.scripts["ask"] = inTurn(pause(time.Second), calls(annsPurse, ""))
		asks := pawl.Go(w.Context(), bobsPurse, (*purse).Do, "ask")
		_, err := w.start(inTurn(adds(-100), wires(), pause(time.Minute), calls(bobsPurse, ""))).Wait(w.Context())
		w.must(err) // although its call is the one that closes the cycle
		if _, err := asks.Wait(w.Context()); !errors.Is(err, pawl.ErrDeadlock) {
			w.Errorf("the other call gets %v", err)
		}
	})
}

func TestAClientThatRepeatsItsKeyHearsOfAHeldCallee(t *testing.T) {
	withPurses(t, func(w *purses) {
		w.scripts["forward"] = inTurn(wires(), mails, adds(-100))
		for range 2 {
			_, err := w.start(calls(bobsPurse, "forward"), pawl.Key("k")).Wait(w.Context())
			if err == nil || !strings.Contains(err.Error(), "purse/bob.Do has stopped") {
				w.Errorf("the client gets %v", err)
			}
		}
		w.must(w.Admin().Skip(w.Context(), w.held("status 400")))
	})
}

func TestNoRequestPassesAMethodThatWasHeld(t *testing.T) {
	withPurses(t, func(w *purses) {
		w.start(func(ctx context.Context, p *purse) error {
			if !w.isMended {
				return inTurn(wires(), hasBug)(ctx, p)
			}
			if err := p.wire(ctx, pawl.KeepStep); err != nil || pawl.Attempt(ctx) == 2 {
				return pawl.Retry(errors.Join(err, errBusy))
			}
			return adds(-100)(ctx, p)
		})
		id := w.held("a bug")
		behind := pawl.Go(w.Context(), annsPurse, (*purse).Do, "")
		w.isMended = true
		w.must(w.Admin().Resume(w.Context(), id))
		if balance, err := behind.Wait(w.Context()); balance != -100 || err != nil {
			w.Errorf("the next request gets %d, %v", balance, err)
		}
	}, pawl.PassWhileRetrying())
}
