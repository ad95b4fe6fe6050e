package manual

import (
	"context"
	"errors"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// snippet: whole-method
type Purse struct{ cents pawl.Value[int] }

func (p *Purse) PayOut(ctx context.Context, cents int) (pawl.None, error) {
	if cents > p.cents.Get(ctx) {
		return pawl.None{}, ErrNoFunds
	}
	if _, err := pawl.ActOn(ctx, "wire", wireMoney, cents); err != nil {
		return pawl.None{}, err
	}
	p.cents.Set(ctx, p.cents.Get(ctx)-cents)
	// The money is paid. The mail can still fail, so send it in a separate request.
	return pawl.None{}, pawl.Tell(ctx, pawl.Self(ctx, p), (*Purse).SendReceipt, cents)
}

func (p *Purse) SendReceipt(ctx context.Context, cents int) (string, error) {
	return pawl.ActOn(ctx, "mail", mailReceipt, cents, pawl.KeepStep)
}

// end of snippet

func (p *Purse) Fill(ctx context.Context, cents int) (int, error) {
	return p.cents.Update(ctx, func(n int) int { return n + cents }), nil
}

var (
	wireMoney   = saying[int]("wire")
	mailReceipt = saying[int]("receipt for")
	purse       = pawl.Actor[*Purse]("ann")
)

func hostPurse(app *pawl.App) { pawl.Register[Purse](app) }

func (s stage) failures() {
	s.play("whole method", hostPurse, func(ctx context.Context, w *pawltest.World) {
		must(pawl.Call(ctx, purse, (*Purse).Fill, 100))
		must(pawl.Call(ctx, purse, (*Purse).PayOut, 70))
		say(must(pawl.Call(ctx, purse, (*Purse).Fill, 0)))
	})
}

func TestARefusedReceiptKeepsTheDebit(t *testing.T) {
	wire, mail := wireMoney, mailReceipt
	t.Cleanup(func() { wireMoney, mailReceipt = wire, mail })
	pawltest.Explore(t, func(w *pawltest.World) {
		wired := map[string]int{}
		wireMoney = func(ctx context.Context, cents int) (string, error) {
			wired[pawl.StepID(ctx)] = cents
			return "", nil
		}
		mailReceipt = func(context.Context, int) (string, error) { return "", pawl.Final(errors.New("status 400")) }
		host(w, hostPurse)
		ctx := w.Context()
		must(pawl.Call(ctx, purse, (*Purse).Fill, 100))
		must(pawl.Call(ctx, purse, (*Purse).PayOut, 70))
		_, err := pawl.Call(ctx, purse, (*Purse).PayOut, 70)
		if left := must(pawl.Call(ctx, purse, (*Purse).Fill, 0)); !errors.Is(err, ErrNoFunds) || left != 30 || len(wired) != 1 {
			w.Errorf("the second payment ends with %v, %d is left, and the bank has %v", err, left, wired)
		}
	}, pawltest.Failures(1))
}
