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

type Purchase struct{}

const Refund pawl.UndoFunc[Purchase, string] = "refund"

func place(ctx context.Context, p Purchase) (string, error) {
	pawl.ActOn(ctx, "charge", charge, p, Refund.Undo())
	if ok, _ := pawl.Receive[bool](ctx, "approval", pawl.Within(72*time.Hour)); !ok {
		return "", ErrRefused
	}
	return "approved", nil
}
