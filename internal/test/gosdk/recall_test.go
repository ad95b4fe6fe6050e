package gosdk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// A retried method remembers its calls.

// killedIn starts a script that ends by hanging, kills its worker there, calls between, and lets the script run again.
func (w *purses) killedIn(s purseScript, between func()) *pawl.Future[int] {
	f := w.start(inTurn(s, untilMended(hangs)))
	w.Advance(time.Minute)
	w.host.Kill()
	w.isMended = true
	between()
	w.Advance(time.Minute)
	w.host.Restart()
	return f
}

func (p *purse) Add(ctx context.Context, cents int) (int, error) {
	p.add(ctx, cents)
	return p.balance.Get(ctx), nil
}

func (p *purse) Price(context.Context, string) (int, error) { return p.price, nil }

func gives(cents func(context.Context, *purse) int, opts ...func(cents int) pawl.CallOption) purseScript {
	return func(ctx context.Context, p *purse) error {
		n := cents(ctx, p)
		var options []pawl.CallOption
		for _, o := range opts {
			options = append(options, o(n))
		}
		p.add(ctx, -n)
		_, err := pawl.Call(ctx, bobsPurse, (*purse).Add, n, options...)
		return err
	}
}

func wiresPrice(cents func(context.Context, *purse) int, opts ...pawl.ActOption) purseScript {
	return func(ctx context.Context, p *purse) error {
		n := cents(ctx, p)
		p.add(ctx, -n)
		return p.wireCents(ctx, n, opts...)
	}
}

// unrecordedPrice stands for any value from outside, such as the machine's time.
func unrecordedPrice(_ context.Context, p *purse) int { return p.price }

func named(int) pawl.CallOption      { return pawl.Once("give") }
func undoable(n int) pawl.CallOption { return pawl.Undo(bobsPurse, (*purse).Add, -n) }

func TestARetryGetsTheResultsOfItsCalls(t *testing.T) {
	asks := func(method func(*purse, context.Context, string) (int, error)) func(context.Context, *purse) int {
		return func(ctx context.Context, _ *purse) int {
			n, _ := pawl.Call(ctx, pawl.Actor[*purse]("shop"), method, "")
			return n
		}
	}
	for name, x := range map[string]struct {
		script     purseScript
		bob, wired int
	}{
		"gift":               {gives(func(context.Context, *purse) int { return 90 }), 90, 0},
		"two equal gifts":    {inTurn(gives(func(context.Context, *purse) int { return 45 }), gives(func(context.Context, *purse) int { return 45 })), 90, 0},
		"price from a call":  {wiresPrice(asks((*purse).Price)), 0, 90},
		"price that is read": {wiresPrice(asks((*purse).Quote)), 0, 90},
		"price for a call":   {gives(asks((*purse).Quote)), 90, 0},
	} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				w.price = 90
				_, err := w.killedIn(x.script, func() { w.price = 60 }).Wait(w.Context())
				w.must(err)
				w.wantBooks(-90, x.bob, x.wired)
			})
		})
	}
}

func (p *purse) Quote(context.Context, string) (int, error) { return p.price, nil }

func TestAnotherInputForAnEffectStopsTheMethod(t *testing.T) {
	skips := func(s purseScript) purseScript {
		return func(ctx context.Context, p *purse) error {
			if p.price < 90 {
				p.add(ctx, -p.price)
				return nil
			}
			return s(ctx, p)
		}
	}
	for name, x := range map[string]struct {
		script     purseScript
		reason     string
		bob, wired int
	}{
		"action":      {wiresPrice(unrecordedPrice), `the action "wire" now has another input`, 0, 90},
		"named call":  {gives(unrecordedPrice, named), "the call of purse.Add now has another input", 90, 0},
		"plain call":  {gives(unrecordedPrice), "the call of purse.Add now has another input", 90, 0},
		"not reached": {skips(gives(unrecordedPrice)), "the call of purse.Add was not reached", 90, 0},
	} {
		for _, accept := range []pawl.Acceptance{pawl.AcceptRecorded, pawl.AcceptNew} {
			t.Run(name+", "+string(accept), func(t *testing.T) {
				withPurses(t, func(w *purses) {
					w.price = 90
					w.killedIn(x.script, func() { w.price = 60 })
					id := w.held(x.reason)
					w.wantBooks(0, x.bob, x.wired)
					w.must(w.Admin().ResumeAccepting(w.Context(), id, accept))
					if accept == pawl.AcceptNew && name != "not reached" {
						w.wantBooks(-60, x.bob*150/90, x.wired*150/90)
					} else {
						w.wantBooks(-60, x.bob, x.wired)
					}
				})
			})
		}
	}
}

func TestTheInputOfAFirstActionSurvivesACrashDuringIt(t *testing.T) {
	withPurses(t, func(w *purses) {
		w.price, w.bank = 90, func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }
		w.killedIn(wiresPrice(unrecordedPrice), func() { w.price = 60 })
		w.held(`the action "wire" now has another input`)
	})
}

func TestAnEffectWithAnotherInputIsUndoneAndDoneAnew(t *testing.T) {
	for name, x := range map[string]struct {
		script     purseScript
		bob, wired int
	}{
		"action":     {wiresPrice(unrecordedPrice, purseRefund.Undo()), 0, 60},
		"named call": {gives(unrecordedPrice, named, undoable), 60, 0},
		"plain call": {gives(unrecordedPrice, undoable), 60, 0},
	} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				w.price = 90
				_, err := w.killedIn(x.script, func() { w.price = 60 }).Wait(w.Context())
				w.must(err)
				w.wantBooks(-60, x.bob, x.wired)
				w.wantReports()
			})
		})
	}
}

func TestAnUndoThatWouldWaitForItsMethodStopsIt(t *testing.T) {
	withPurses(t, func(w *purses) {
		w.price = 90
		w.killedIn(wiresPrice(unrecordedPrice, pawl.Undo(annsPurse, (*purse).Do, "")), func() { w.price = 60 })
		w.held("Its undo cannot run")
	})
}

func TestCallsInAnotherOrderAreNoDifference(t *testing.T) {
	for _, isParallel := range []bool{false, true} {
		withPurses(t, func(w *purses) {
			amounts := []int{1, 10, 100, 1000}
			pay := func(ctx context.Context, p *purse) error {
				for _, cents := range amounts {
					p.add(ctx, -cents)
					if f := pawl.Go(ctx, bobsPurse, (*purse).Add, cents); !isParallel {
						_, _ = f.Wait(ctx)
					}
				}
				return nil
			}
			_, err := w.killedIn(func(ctx context.Context, p *purse) error {
				if !p.isMended { // as if the kill had come in the middle
					amounts = amounts[:2]
				}
				return pay(ctx, p)
			}, func() { amounts = []int{1000, 10, 100, 1} }).Wait(w.Context())
			w.must(err)
			w.wantBooks(-1111, 1111, 0)
		})
	}
}

func TestAMethodPollsAnotherActor(t *testing.T) {
	polls := func(ctx context.Context, _ *purse) error {
		if n, err := pawl.Call(ctx, bobsPurse, (*purse).Price, ""); n == 0 || err != nil {
			return pawl.RetryAfter(errors.New("no price yet"), time.Minute)
		}
		return nil
	}
	for name, s := range map[string]purseScript{
		"first":           inTurn(polls, wires(), adds(-100)),
		"after an effect": inTurn(wires(), calls(bobsPurse, ""), polls, adds(-100)),
		"before an effect": func(ctx context.Context, p *purse) error {
			err := polls(ctx, p)
			return errors.Join(inTurn(wires(), adds(-100))(ctx, p), err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				payment := w.start(s)
				w.Advance(5 * time.Minute)
				w.Crash()
				w.Advance(5 * time.Minute)
				w.price = 1
				_, err := payment.Wait(w.Context())
				w.must(err)
				w.wantBooks(-100, 0, 100)
			})
		})
	}
}

func TestAMethodSumsMoreCallsThanAStepMayRecord(t *testing.T) {
	const many = 20_000
	_, ctx := open(t, func(app *pawl.App) {
		w := &purses{price: 1}
		w.scripts = map[string]purseScript{"sum": func(ctx context.Context, p *purse) error {
			for i := range many {
				n, err := pawl.Call(ctx, bobsPurse, (*purse).Price, fmt.Sprint(i))
				if p.add(ctx, n); err != nil {
					return err
				}
			}
			return nil
		}}
		pawl.RegisterFunc(app, func(string) *purse { return &purse{purses: w} })
	})
	if sum, err := pawl.Call(ctx, annsPurse, (*purse).Do, "sum"); sum != many || err != nil {
		t.Errorf("the sum is %d, %v", sum, err)
	}
}

func TestTheClockAndTheRandomValuesOfAMethodAreEqualInEachAttempt(t *testing.T) {
	withPurses(t, func(w *purses) {
		var seen []string
		sent := time.Now() //nolint:forbidigo // virtual time
		w.scripts["hang"] = hangs
		w.must(pawl.Tell(w.Context(), annsPurse, (*purse).Do, "hang"))
		w.bank = func(context.Context) error { <-time.After(time.Second); return nil }
		payment := w.start(func(ctx context.Context, p *purse) error {
			before := pawl.Now(ctx).Sub(sent)
			err := p.wire(ctx)
			seen = append(seen, fmt.Sprint(pawl.Arrived(ctx).Sub(sent), before, pawl.Now(ctx).Sub(sent), " ", pawl.UUID(ctx, "a"), pawl.Random(ctx, "b")))
			return errors.Join(err, untilMended(hangs)(ctx, p))
		})
		w.Advance(90 * time.Minute)
		w.isMended = true
		w.Crash()
		if _, err := payment.Wait(w.Context()); err != nil || len(seen) != 2 || seen[0] != seen[1] || !strings.HasPrefix(seen[0], "0s 0s 1h0m1s ") {
			w.Errorf("the attempts have seen %q; %v", seen, err)
		}
	})
}

func TestACallBackLeavesTheWaitingMethodWhole(t *testing.T) {
	for name, x := range map[string]struct {
		buy, callBack purseScript
		err           error
		ann           int
	}{
		"refusal":                 {inTurn(adds(-100), calls(bobsPurse, "shop"), decline), inTurn(), errPurseDeclined, 0},
		"success":                 {inTurn(adds(-100), calls(bobsPurse, "shop")), inTurn(), nil, -100},
		"call back that fails":    {inTurn(adds(-100), func(ctx context.Context, p *purse) error { _ = calls(bobsPurse, "shop")(ctx, p); return nil }), decline, nil, -100},
		"write on top of a write": {inTurn(adds(-100), calls(bobsPurse, "shop")), adds(5), pawl.ErrBadMethod, 0},
		"write after the call":    {inTurn(calls(bobsPurse, "shop"), adds(-100)), adds(5), nil, -95},
	} {
		t.Run(name, func(t *testing.T) {
			withPurses(t, func(w *purses) {
				w.scripts["shop"], w.scripts["address"] = calls(annsPurse, "address"), x.callBack
				if _, err := w.killedIn(x.buy, func() {}).Wait(w.Context()); !errors.Is(err, x.err) {
					w.Errorf("the purchase gives %v", err)
				}
				w.wantBalance(x.ann)
				w.wantReports()
			})
		})
	}
}

func TestARetryKeepsThePriceOfAWireThatMayStand(t *testing.T) {
	for _, retriesBeforeWire := range []bool{false, true} {
		withPurses(t, func(w *purses) {
			attempts := 0
			w.price = 90
			payment := w.start(func(ctx context.Context, p *purse) error {
				attempts++
				price, err := pawl.Call(ctx, bobsPurse, (*purse).Price, "")
				if w.price = 60; err != nil || retriesBeforeWire && attempts == 2 {
					return pawl.Retry(errors.Join(err, errBusy))
				}
				_, err = pawl.Act(ctx, "wire", func(ctx context.Context) (int, error) {
					w.wires[pawl.StepID(ctx)] = cmp.Or(w.wires[pawl.StepID(ctx)], price)
					if !retriesBeforeWire && attempts == 1 {
						return 0, context.DeadlineExceeded
					}
					return 0, nil
				}, pawl.Backoff{Attempts: 1})
				if err != nil {
					return pawl.Retry(err)
				}
				p.add(ctx, -price)
				return untilMended(hangs)(ctx, p)
			})
			w.Advance(time.Minute)
			w.isMended = true
			w.Crash()
			_, err := payment.Wait(w.Context())
			w.must(err)
			w.wantBooks(-90, 0, 90)
		})
	}
}
