package webhook_test

import (
	"context"
	"errors"
	"testing"

	"github.com/pawl-go/pawl"
)

// Wallet fails after its effect.
type Wallet struct{ cents pawl.Value[int] }

func (w *Wallet) PayOut(ctx context.Context, cents int) (pawl.None, error) {
	w.cents.Set(ctx, -cents)
	_, err := pawl.Act(ctx, "wire", func(context.Context) (bool, error) { return true, nil }, pawl.Backoff{Attempts: 1})
	return pawl.None{}, errors.Join(err, errors.New("the receipt has bounced"))
}

func TestAHeldActorIsAnnounced(t *testing.T) {
	r := newReceiver(t)
	s := openShop(t, t.TempDir(), r.URL)
	defer s.stop()
	_, _ = pawl.Call(s.ctx, pawl.Actor[*Wallet]("ann"), (*Wallet).PayOut, 30)
	if n := r.next(t, "shop: Wallet/ann is held by Wallet.PayOut, and 0 request(s) wait: the receipt has bounced"); n.Event != "held" {
		t.Errorf("the notice is %+v", n)
	}
}
