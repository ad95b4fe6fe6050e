// Package orders is an order service: it reserves, charges, waits for approvals, and takes
// everything back if an order fails. Begin with [Order.Place]. Package ordeal kills it.
package orders

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl"
)

// Purchase is the content of an order.
type Purchase struct {
	Customer string         `json:"customer"`
	Items    map[string]int `json:"items"` // the quantity of each product
	Amount   int            `json:"amount"`
}

// Decision is a manager's answer.
type Decision struct {
	OK bool `json:"ok"`
}

// NeedsApproval is the amount from which a manager decides.
const NeedsApproval = 1000

// ErrRefused is the error of an order that a manager has refused.
var ErrRefused = errors.New("refused by a manager")

// bank is the load that the bank takes from all replicas together. Customers take turns.
var bank = pawl.Limit{Name: "bank", AtOnce: 20, Share: "customer"}

// patient is the policy for requests to partners: a try that hangs is given up, an order never is.
var patient = pawl.Backoff{First: 200 * time.Millisecond, Max: 30 * time.Second, Timeout: 2 * time.Second}

// Order is the actor of one order.
type Order struct {
	id     string
	shop   *Shop
	status pawl.Value[string] `pawl:"status,index"` // waiting, shipped, refused or canceled; front.go finds orders by it
}

// Place reserves and charges. If the order fails or is cancelled, now or in three days, both are
// taken back. However it ends, the customer is told.
func (o *Order) Place(ctx context.Context, p Purchase) (string, error) {
	self := pawl.Self(ctx, o)
	ctx = pawl.WithLabel(ctx, "customer", p.Customer)
	pawl.Defer(ctx, (*Order).Close)
	if _, err := pawl.Act(ctx, "accept", func(ctx context.Context) (string, error) {
		return o.shop.Books.Mark(ctx, o.id, "accepted")
	}); err != nil {
		return "", err
	}

	if err := o.screen(ctx, p); err != nil {
		return "", err
	}

	for product, n := range p.Items { // in another order in each attempt, which does not matter
		stock := pawl.Actor[*Stock](product)
		if _, err := pawl.Call(ctx, stock, (*Stock).Take, n, pawl.Once("take/"+product), pawl.Undo(stock, (*Stock).Add, n)); err != nil {
			return "", err
		}
	}

	if _, err := pawl.Act(ctx, "charge", func(ctx context.Context) (string, error) {
		return o.shop.Partners.Post(ctx, "/charges", pawl.StepID(ctx), Charge{o.id, p.Customer, p.Amount})
	}, bank, patient, pawl.Undo(self, (*Order).Refund, pawl.None{})); err != nil {
		return "", err
	}

	if p.Amount < NeedsApproval {
		return "shipped", nil // a value drops the undos
	}
	approval := pawl.Ask[Decision](ctx, "approval", p, pawl.Within(o.shop.Patience))
	if _, err := o.mail(ctx, "manager", pawl.AnswerLink(o.shop.URL+"/answers", approval.ID(), Decision{OK: true})); err != nil {
		return "", err
	}
	o.status.Set(ctx, "waiting")
	return pawl.OnAnswer(ctx, approval, (*Order).Decided)
}

// Decided begins when the manager has answered, the time is over, or the order is cancelled. In
// between, the order is on disk and nowhere else.
func (o *Order) Decided(ctx context.Context, d pawl.Result[Decision]) (string, error) {
	if !d.Value.OK {
		return "", cmp.Or(d.Err, ErrRefused) // money, stock and mail follow
	}
	return "shipped", nil
}

// Refund takes the charge back, by the key that it had.
func (o *Order) Refund(ctx context.Context, _ pawl.None) (string, error) {
	return pawl.Act(ctx, "refund", func(ctx context.Context) (string, error) {
		return o.shop.Partners.Post(ctx, "/refunds", pawl.UndoneID(ctx), Charge{Order: o.id})
	}, bank, patient)
}

// Close writes the final status into the order's row, and mails it to the customer.
func (o *Order) Close(ctx context.Context, end pawl.Result[pawl.None]) (string, error) {
	status := "shipped"
	if errors.Is(end.Err, pawl.ErrCanceled) {
		status = "canceled"
	} else if end.Err != nil {
		status = "refused"
	}
	customer, err := pawl.Act(ctx, "mark", func(ctx context.Context) (string, error) {
		return o.shop.Books.Mark(ctx, o.id, status)
	})
	if err != nil {
		return "", err
	}
	o.status.Set(ctx, status)
	return o.mail(ctx, customer, status)
}

func (o *Order) mail(ctx context.Context, to, text string) (string, error) {
	return pawl.Act(ctx, "mail", func(ctx context.Context) (string, error) {
		return o.shop.Partners.Post(ctx, "/mails", pawl.StepID(ctx), Mail{o.id, to, text})
	}, patient)
}

// screen is the action that release 2 adds in the middle of Place. Orders that release 1 has begun
// need no special care. The condition is there only because one program plays both releases.
func (o *Order) screen(ctx context.Context, p Purchase) error {
	if o.shop.Release < 2 {
		return nil
	}
	_, err := pawl.Act(ctx, "screen", func(ctx context.Context) (string, error) {
		return o.shop.Partners.Post(ctx, "/screenings", pawl.StepID(ctx), Charge{o.id, p.Customer, p.Amount})
	}, patient)
	return err
}
