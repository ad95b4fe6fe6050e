// Package orders is an order service: it reserves, charges, waits for approvals, and undoes
// everything if an order fails. Start with [Order]. Package ordersrun kills it.
package orders

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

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

func init() { pawl.RegisterError("orders.refused", ErrRefused) }

// bank is the load that the bank takes from all replicas together. Customers take turns.
var bank = pawl.Limit{Name: "bank", AtOnce: 20, Share: "customer"}

// Order is the workflow of one order. The id of a run is the id of the order.
const Order pawl.Workflow[Purchase, string] = "order"

// order reserves and charges. If the run fails or is canceled, now or in three days, both are
// undone. No matter how the run ends, [Tracker.Close] tells the customer.
func (s *Shop) order(ctx context.Context, p Purchase) (string, error) {
	id := pawl.Self(ctx, Order).ID
	tracker, charge := pawl.Actor[*Tracker](id), Charge{id, p.Customer, p.Amount}
	ctx = pawl.WithLabel(ctx, "customer", p.Customer)

	// An undo also runs if an operator cancels a parked run, whose code cannot clean up.
	if _, err := pawl.Call(ctx, tracker, (*Tracker).Set, "new", pawl.Undo(tracker, (*Tracker).Close, pawl.None{})); err != nil {
		return "", err
	}
	accepted, err := pawl.ActOn(ctx, "accept", s.accept, id)
	if err != nil {
		return "", err
	}
	if !accepted {
		return "", fmt.Errorf("order %s is withdrawn: %w", id, pawl.ErrCanceled)
	}

	// Release 2 adds this action, and Patched skips it for orders that have passed this line.
	// The first condition is there only because one program plays both releases.
	if s.Release >= 2 && pawl.Patched(ctx, "screening") {
		if _, err := pawl.ActOn(ctx, "screen", s.screen, charge, pawl.ReadStep); err != nil {
			return "", err
		}
	}

	for _, product := range slices.Sorted(maps.Keys(p.Items)) { // a replay needs the same order
		stock, n := StockOf(id, product), p.Items[product]
		if _, err := pawl.Call(ctx, stock, (*Stock).Take, n, pawl.Undo(stock, (*Stock).Add, n)); err != nil {
			return "", err
		}
	}
	if _, err := pawl.ActOn(ctx, "charge", s.charge, charge, bank, pawl.Undo(tracker, (*Tracker).Refund, pawl.None{})); err != nil {
		return "", err
	}
	if p.Amount >= NeedsApproval {
		if err := s.awaitApproval(ctx, id, p); err != nil {
			return "", err
		}
	}
	return "shipped", pawl.Tell(ctx, tracker, (*Tracker).Close, pawl.None{}) // the run succeeds, so no undo runs
}

// awaitApproval returns an error if the manager refuses, the time is over, or the order is canceled.
// During the wait the run is on disk.
func (s *Shop) awaitApproval(ctx context.Context, id string, p Purchase) error {
	approval := pawl.Ask[Decision](ctx, "approval", p, pawl.Within(s.Patience))
	if _, err := pawl.ActOn(ctx, "mail", s.mailManager, approvalRequest{id, approval.ID()}); err != nil {
		return err
	}
	if _, err := pawl.Call(ctx, pawl.Actor[*Tracker](id), (*Tracker).Set, "waiting"); err != nil {
		return err
	}
	decision, err := approval.Wait(ctx)
	if err == nil && !decision.OK {
		return ErrRefused
	}
	return err
}
