package pawltest_test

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

// parkedPayment is an order whose call "pay", two Once calls down, has charged and is parked. The order is a failed tell.
type parkedPayment struct {
	*till
	w          *pawltest.World
	order, pay string                      // the ids
	afterFix   func(context.Context) error // ends "pay" once its bug is fixed
}

func newParkedPayment(w *pawltest.World) *parkedPayment {
	b, _ := newTill(w)
	p := &parkedPayment{till: b, w: w}
	calls := func(next string) func(context.Context) (string, error) {
		return func(ctx context.Context) (string, error) {
			return pawl.Call(ctx, payer(next), (*Payer).Do, next, pawl.Once(next))
		}
	}
	b.code["order"], b.code["checkout"] = calls("checkout"), calls("pay")
	b.code["pay"] = func(ctx context.Context) (string, error) {
		if _, _ = b.charge(ctx, "card", nil, refund); p.afterFix == nil {
			panic("a bug")
		}
		return "", p.afterFix(ctx)
	}
	_ = pawl.Tell(w.Context(), payer("order"), (*Payer).Do, "order")
	w.Settle()
	pending := w.Pending()
	if len(pending) != 2 {
		w.Fatalf("pending: %v", pending)
	}
	p.pay, p.order = pending[0].ID, pending[1].ID
	if !strings.Contains(pending[0].Actor, "pay") {
		p.pay, p.order = p.order, p.pay
	}
	p.afterFix = func(context.Context) error { return nil }
	return p
}

// resume resumes an invocation after a crash, so that the rules hold for recorded data.
func (p *parkedPayment) resume(id string) error {
	p.w.Crash()
	defer p.w.Advance(time.Minute)
	return p.w.Admin().Resume(p.w.Context(), id)
}

func (p *parkedPayment) mustResume(id string) {
	if err := p.resume(id); err != nil {
		p.w.Fatalf("resume: %v", err)
	}
}

func (p *parkedPayment) wantOneCharge() {
	if got := p.standing(p.w); got != "card" || len(p.w.Pending()) > 0 {
		p.w.Errorf("these stand: %q; pending: %v", got, p.w.Pending())
	}
}

func TestRepeatedCallIsNotResumed(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		p := newParkedPayment(w)
		p.mustResume(p.order)
		if err := p.resume(p.pay); err == nil || !strings.Contains(err.Error(), "skip it") {
			w.Errorf("the resume of the repeated call gives %v", err)
		}
		if err := w.Admin().Skip(w.Context(), p.pay); err != nil {
			w.Errorf("skip: %v", err)
		}
		p.wantOneCharge()
	})
}

func TestRepetitionFindsTheKeysOfAResumedCall(t *testing.T) {
	for _, end := range []error{nil, errors.New("it fails, and is refunded")} {
		pawltest.Run(t, func(w *pawltest.World) {
			p := newParkedPayment(w)
			p.afterFix = func(context.Context) error { return end }
			p.mustResume(p.pay)
			p.afterFix = func(context.Context) error { return nil }
			p.mustResume(p.order)
			p.wantOneCharge()
		})
	}
}

func TestResumedCallIsNotRepeatedWhileItRuns(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		p := newParkedPayment(w)
		p.afterFix = func(context.Context) error { return pawl.RetryAfter(errors.New("not yet"), time.Hour) }
		p.mustResume(p.pay)
		p.afterFix = func(context.Context) error { return nil }
		p.mustResume(p.order)
		if in, _ := w.Admin().Invocation(w.Context(), p.order); !strings.Contains(in.Why, "when that call has ended") {
			w.Errorf("the order: %+v", in)
		}
		w.Advance(2 * time.Hour)
		p.mustResume(p.order)
		p.wantOneCharge()
	})
}

// parkedDeposit is a failed tell whose Once call has parked before any action. The call has no key by which anybody could recognize its repetition.
type parkedDeposit struct {
	parkedPayment
	deposits int // the runs of the call's code that have succeeded
	input    string
	got      string // the result that the caller has received
}

func newParkedDeposit(w *pawltest.World) *parkedDeposit {
	b, _ := newTill(w)
	p := &parkedDeposit{parkedPayment: parkedPayment{till: b, w: w}, input: "pay"}
	b.code["order"] = func(ctx context.Context) (_ string, err error) {
		p.got, err = pawl.Call(ctx, payer("pay"), (*Payer).Do, p.input, pawl.Once("pay"))
		return "", err
	}
	b.code["pay"] = func(ctx context.Context) (string, error) {
		if p.afterFix == nil {
			return "", &pawl.Error{Code: pawl.ErrBadState}
		}
		if err := p.afterFix(ctx); err != nil {
			return "", err
		}
		p.deposits++
		return fmt.Sprint("deposit ", p.deposits), nil
	}
	b.code["pay more"] = b.code["pay"]
	_ = pawl.Tell(w.Context(), payer("order"), (*Payer).Do, "order")
	w.Settle()
	for _, in := range w.Pending() {
		if strings.Contains(in.Actor, "pay") {
			p.pay = in.ID
		} else {
			p.order = in.ID
		}
	}
	p.afterFix = func(context.Context) error { return nil }
	return p
}

// In whichever order an operator resumes a parked call and its caller, the call succeeds once, and the caller gets that result.
func TestParkedCallSucceedsOnce(t *testing.T) {
	failsOnce := func(p *parkedDeposit, err error) {
		fixed := p.afterFix
		p.afterFix = func(context.Context) error { p.afterFix = fixed; return err }
	}
	for name, repair := range map[string]func(p *parkedDeposit){
		"the call first":   func(p *parkedDeposit) { p.mustResume(p.pay); p.mustResume(p.order) },
		"the caller first": func(p *parkedDeposit) { p.mustResume(p.order); p.mustResume(p.pay) },
		"the caller while the call is open": func(p *parkedDeposit) {
			failsOnce(p, pawl.RetryAfter(errors.New("not yet"), time.Hour))
			p.mustResume(p.pay)
			p.mustResume(p.order)
			p.w.Crash()
			p.w.Advance(2 * time.Hour)
		},
		"the call fails, and is resumed again behind its caller": func(p *parkedDeposit) {
			failsOnce(p, errors.New("still wrong"))
			p.mustResume(p.pay)
			p.mustResume(p.order)
			p.mustResume(p.pay)
		},
	} {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				p := newParkedDeposit(w)
				if repair(p); p.deposits != 1 || p.got != "deposit 1" || len(w.Pending()) > 0 {
					w.Errorf("%d deposits; the caller has got %q; pending: %v", p.deposits, p.got, w.Pending())
				}
			})
		})
	}
}

func TestResumedCallWithAnotherInputStopsItsCaller(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		p := newParkedDeposit(w)
		p.mustResume(p.pay)
		p.input = "pay more"
		p.mustResume(p.order)
		pending := w.Pending()
		if p.deposits != 1 || len(pending) != 1 || !strings.Contains(pending[0].Why, "now has another input") {
			w.Fatalf("%d deposits; pending: %v", p.deposits, pending)
		}
		_ = w.Admin().Skip(w.Context(), pending[0].ID)
	})
}
