package guides

import (
	"context"
	"time"

	"github.com/pawl-go/pawl"
)

var (
	charge     func(context.Context) (string, error)
	ErrRefused error
)

type (
	Order    struct{}
	Purchase struct{}
)

func (o *Order) Refund(context.Context, Purchase) (_ pawl.None, _ error) { return }

func (o *Order) Place(ctx context.Context, p Purchase) (string, error) {
	pawl.Act(ctx, "charge", charge, pawl.Undo(pawl.Self(ctx, o), (*Order).Refund, p))
	approval := pawl.Ask[bool](ctx, "approval", p, pawl.Within(72*time.Hour))
	return pawl.OnAnswer(ctx, approval, (*Order).Decided)
}

func (o *Order) Decided(ctx context.Context, ok pawl.Result[bool]) (string, error) {
	if !ok.Value {
		return "", ErrRefused
	}
	return "approved", nil
}
