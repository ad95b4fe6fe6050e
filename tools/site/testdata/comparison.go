package guides

import (
	"context"
	"time"

	"github.com/pawl-go/pawl"
)

var (
	charge     func(context.Context, Purchase) (string, error)
	ErrRefused error
)

type (
	Till     struct{}
	Purchase struct{}
)

var till = pawl.Actor[*Till]("shop")

func (*Till) Refund(context.Context, Purchase) (_ pawl.None, _ error) { return }

func place(ctx context.Context, p Purchase) (string, error) {
	pawl.ActOn(ctx, "charge", charge, p, pawl.Undo(till, (*Till).Refund, p))
	if ok, _ := pawl.Receive[bool](ctx, "approval", pawl.Within(72*time.Hour)); !ok {
		return "", ErrRefused
	}
	return "approved", nil
}
