package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

type debitedWallet struct {
	debits pawl.Value[int]
}

func (w *debitedWallet) Debit(ctx context.Context, amount int) (int, error) {
	w.debits.Set(ctx, w.debits.Get(ctx)+amount)
	return w.debits.Get(ctx), nil
}

func (w *debitedWallet) Total(ctx context.Context, _ pawl.None) (int, error) {
	return w.debits.Get(ctx), nil
}

var theWallet = pawl.Actor[*debitedWallet]("w")

// checkoutDesk runs scripts whose steps debit the wallet, look at it, or are actions.
type checkoutDesk struct {
	log   *outsideLog
	calls int `pawl:"cache"`
}

func (d *checkoutDesk) Checkout(ctx context.Context, script string) (_ string, err error) {
	d.log.change(func() { d.calls++ })
	for step := range strings.FieldsSeq(script) {
		switch step {
		case "debit":
			_, err = pawl.Call(ctx, theWallet, (*debitedWallet).Debit, 1, pawl.Once(step))
		case "=debit":
			_, err = pawl.Call(ctx, theWallet, (*debitedWallet).Debit, 1, pawl.Once(step), pawl.KeepStep)
		case "?debit": // a later release declares it
			opts := []pawl.CallOption{pawl.Once(step)}
			d.log.change(func() {
				if d.log.declares {
					opts = append(opts, pawl.KeepStep)
				}
			})
			_, err = pawl.Call(ctx, theWallet, (*debitedWallet).Debit, 1, opts...)
		case "bug":
			d.log.change(func() {
				if d.log.bug {
					err = pawl.ErrBadState
				}
			})
		case "tell":
			err = pawl.Tell(ctx, theWallet, (*debitedWallet).Debit, 1)
		case "more":
			_, err = pawl.Call(ctx, theWallet, (*debitedWallet).Debit, d.calls, pawl.Once(step))
		case "look":
			_, err = pawl.Call(ctx, theWallet, (*debitedWallet).Total, pawl.None{}, pawl.Once(step))
		case "below":
			_, err = pawl.Call(ctx, pawl.Actor[*checkoutDesk]("below"), (*checkoutDesk).Checkout, "debit book", pawl.Once(step))
		case "+vm":
			_, err = pawl.ActOn(ctx, "vm", d.log.request, "vm", pawl.Undo(pawl.Actor[*outsideDesk]("d"), (*outsideDesk).TakeBack, "vm"))
		case "document":
			return strings.Repeat("page ", 20_000), nil
		case "unready":
			if d.calls < 3 {
				err = errors.New("not ready")
			}
		default:
			_, err = pawl.ActOn(ctx, strings.Split(step, "/")[0], d.log.request, step)
		}
		if err != nil {
			return "", err
		}
	}
	return "done", nil
}

func hostCheckout(w *pawltest.World, o *outsideLog) {
	desks := map[string]*checkoutDesk{"c": {log: o}, "below": {log: o}}
	w.Host(func(app *pawl.App) {
		pawl.Register[debitedWallet](app)
		pawl.RegisterFunc(app, func(string) *outsideDesk { return &outsideDesk{o} })
		pawl.RegisterFunc(app, func(id string) *checkoutDesk { return desks[id] })
	})
}

func checkOut(ctx context.Context, script string) (string, error) {
	return pawl.Call(ctx, pawl.Actor[*checkoutDesk]("c"), (*checkoutDesk).Checkout, script)
}

func TestFailedCallKeepsWhatItHasDone(t *testing.T) {
	t.Parallel()
	for script, want := range map[string]struct {
		debited int
		parks   bool // instead of a second debit
	}{
		"debit book":      {1, false},
		"below":           {1, false},
		"debit +vm book":  {1, false},
		"look unready":    {0, false}, // a call without an effect is simply made again
		"=debit unready":  {1, false},
		"debit unready":   {1, true},
		"+vm debit book":  {1, true}, // the call may belong to the undone step
		"more book":       {1, true},
		"look debit book": {1, false},
	} {
		t.Run(script, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				hostCheckout(w, &outsideLog{refusals: map[string]int{"book": 2}})
				run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
					result, err := checkOut(ctx, script)
					if err != nil {
						return "", pawl.Retry(err)
					}
					return result, nil
				})
				if want.parks {
					wantParked(w, run, "undeclared_steps")
				} else {
					wantResult(w, run, 1, "done")
				}
				debited, err := pawl.Call(w.Context(), theWallet, (*debitedWallet).Total, pawl.None{})
				if parked := parkedNow(w); err != nil || debited != want.debited || (len(parked) > 0) != want.parks {
					w.Errorf("%d is debited (%v), and parked are %+v; want %+v", debited, err, parked, want)
				}
			})
		})
	}
}

// The first call for January is declined. The second one charges, and then fails.
func TestCallWithAStandingEffectMakesARefusalFinal(t *testing.T) {
	t.Parallel()
	for _, retries := range []bool{false, true} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outsideLog{refusals: map[string]int{"charge/1": 1, "book/1": 1}}
			hostCheckout(w, o)
			run := startFlow(w, func(ctx context.Context, _ int) (string, error) {
				for month := 1; month <= 2; month++ {
					script := fmt.Sprintf("charge/%d book/%d", month, month)
					if _, err := checkOut(ctx, script); err == nil {
						continue
					}
					if _, err := checkOut(ctx, script); err != nil && retries {
						return "", pawl.Retry(err)
					} else if err != nil {
						return "", err
					}
				}
				return "done", nil
			})
			if w.Advance(time.Minute); !retries {
				wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "", nil))
			}
			wantResult(w, aFlow.Start(w.Context(), "a", 0), 1, "done")
			o.want(w, "charge/1 book/1 charge/2 book/2", 0)
		})
	}
}

func TestRenewedChildFollowsItsDeclarations(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		child    string
		declares bool
		effects  string
		parks    bool
	}{
		{"+vm,*firewall,=mail,~price,boot", true, "vm firewall mail price unvm vm firewall boot", false},
		{"+vm,*firewall,boot", false, "vm firewall unvm", true},
		{"firewall,+vm,boot", false, "firewall vm unvm vm boot", false},
		{"*lock,-unlock,boot", true, "lock unlock lock boot unlock", false},
		{"*lock,-unlock,+vm,boot", true, "lock vm unlock unvm lock vm boot unlock", false},
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outsideLog{declares: c.declares, refusals: map[string]int{"boot": 1}}
			if run := o.start(w, "retry @"+c.child); c.parks {
				wantParkedFor(w, run, `must run again: ["firewall"]`)
				o.want(w, c.effects, 1)
				return
			}
			wantScriptDone(w)
			o.want(w, c.effects, 0)
		})
	}
}
