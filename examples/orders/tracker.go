package orders

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl"
)

// Tracker is the actor with the status of one order, which outlasts the order's run.
type Tracker struct {
	id     string
	shop   *Shop
	status pawl.Value[string] `pawl:"status,index"` // new, waiting, shipped, refused or canceled; front.go finds orders by it
}

// Set sets the status of an open order.
func (t *Tracker) Set(ctx context.Context, status string) (pawl.None, error) {
	t.status.Set(ctx, status)
	return pawl.None{}, nil
}

// Refund is the undo of the charge.
func (t *Tracker) Refund(ctx context.Context, _ pawl.None) (string, error) {
	return pawl.ActOn(ctx, "refund", t.shop.refund, refundRequest{t.id, pawl.UndoneID(ctx)}, bank)
}

// Close writes the final status into the order's row, and mails it to the customer. It comes twice
// if an operator cancels the run after the run's last step.
func (t *Tracker) Close(ctx context.Context, _ pawl.None) (string, error) {
	status, err := finalStatus(ctx, t.id)
	if err != nil || status == t.status.Get(ctx) {
		return "", err
	}
	customer, err := pawl.ActOn(ctx, "mark", t.shop.mark, row{t.id, status})
	if err != nil {
		return "", err
	}
	t.status.Set(ctx, status)
	return pawl.ActOn(ctx, "mail", t.shop.mail, Mail{t.id, customer, status})
}

// finalStatus waits for the outcome of a run, since only that says whether a cancellation came in time.
func finalStatus(ctx context.Context, id string) (string, error) {
	_, err := Order.Attach(ctx, id).Wait(ctx)
	switch {
	case err == nil:
		return "shipped", nil
	case errors.Is(err, pawl.ErrCanceled):
		return "canceled", nil
	case ctx.Err() != nil, pawl.Temporary(err), errors.Is(err, pawl.ErrParked), errors.Is(err, pawl.ErrNotFound):
		return "", err // the wait failed, but the run did not
	}
	return "refused", nil
}
