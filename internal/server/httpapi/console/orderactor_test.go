//go:build packages

package console_test

import (
	"cmp"
	"context"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/examples/orders"
)

// orderActor is an order as the methods of one actor, so that the page of that actor has
// actions, undos, a question, a deferred method and state.
type orderActor struct {
	id      string
	outside *partners
	status  pawl.Value[string] `pawl:"status,index"`
}

func (*orderActor) ActorType() string { return "Order" }

func (o *orderActor) post(ctx context.Context, action string, body any, opts ...pawl.ActOption) (string, error) {
	return pawl.Act(ctx, action, func(ctx context.Context) (string, error) {
		return o.outside.Post(ctx, "/"+action+"s", pawl.StepID(ctx), body)
	}, opts...)
}

func (o *orderActor) Place(ctx context.Context, p orders.Purchase) (string, error) {
	ctx = pawl.WithLabel(ctx, "customer", p.Customer)
	pawl.Defer(ctx, (*orderActor).Close)
	tea, n := pawl.Actor[*orders.Stock]("tea"), p.Items["tea"]
	if _, err := pawl.Call(ctx, tea, (*orders.Stock).Take, n, pawl.Once("take/tea"), pawl.Undo(tea, (*orders.Stock).Add, n)); err != nil {
		return "", err
	}
	refund := pawl.Undo(pawl.Self(ctx, o), (*orderActor).Refund, pawl.None{})
	if _, err := o.post(ctx, "charge", orders.Charge{Order: o.id}, pawl.Limit{Name: "bank", AtOnce: 20, Share: "customer"}, refund); err != nil {
		return "", err
	}
	if p.Amount < orders.NeedsApproval {
		return "shipped", nil
	}
	if _, err := o.post(ctx, "mail", "manager"); err != nil {
		return "", err
	}
	o.status.Set(ctx, "waiting")
	return pawl.TailSelf(ctx, (*orderActor).Decide, p)
}

func (o *orderActor) Decide(ctx context.Context, p orders.Purchase) (string, error) {
	if d, err := pawl.Ask[orders.Decision](ctx, "approval", p, pawl.Within(72*time.Hour)).Wait(ctx); !d.OK {
		return "", cmp.Or(err, orders.ErrRefused)
	}
	return "shipped", nil
}

func (o *orderActor) Refund(ctx context.Context, _ pawl.None) (string, error) {
	return o.post(ctx, "refund", orders.Charge{Order: o.id})
}

func (o *orderActor) Close(ctx context.Context, end pawl.Result[pawl.None]) (string, error) {
	status := "shipped"
	if end.Err != nil {
		status = "canceled"
	}
	o.status.Set(ctx, status)
	return o.post(ctx, "mail", status)
}
