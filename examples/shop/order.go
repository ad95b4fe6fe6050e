// Package shop is the part in Go of a shop in four languages: orders and shipments.
package shop

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl"
)

// Purchase is the input of Order.Place. The id of the order is that of the actor.
type Purchase struct {
	Customer string `json:"customer"`
	City     string `json:"city"`
	Amount   int    `json:"amount"`
}

// Receipt is the answer to the customer.
type Receipt struct {
	Order  string `json:"order"`
	Paid   int    `json:"paid"`
	City   string `json:"city"`
	Parcel int    `json:"parcel"` // number of the parcel among those for the city
}

// Order is one order.
type Order struct{ paid pawl.Value[int] }

// ErrNothing is returned for an empty order.
var ErrNothing = errors.New("an order has a customer, a city, and an amount above zero")

// Place has the stock sell the goods, and hands over the parcel. The sale is a nested call
// made once: if this process dies during the call, the next attempt joins it. The end
// of this step and the beginning of the shipment are one record, so a paid order is
// shipped, and the customer gets the answer of the shipment.
func (o *Order) Place(ctx context.Context, in Purchase) (Receipt, error) {
	if in.Customer == "" || in.City == "" || in.Amount <= 0 {
		return Receipt{}, ErrNothing
	}
	id := pawl.Self(ctx, o).ID
	paid, err := sell(ctx, id, in)
	if err != nil {
		return Receipt{}, err
	}
	o.paid.Set(ctx, paid)
	return pawl.TailCall(ctx, pawl.Actor[*Shipment](in.City), (*Shipment).Send, Parcel{Order: id, Paid: paid})
}

// Paid returns the amount paid for the order.
func (o *Order) Paid(ctx context.Context, _ pawl.None) (int, error) { return o.paid.Get(ctx), nil }

// sell calls the actor in Java by names, since it has no Go type.
func sell(ctx context.Context, order string, p Purchase) (paid int, err error) {
	in, err := json.Marshal(map[string]any{"order": order, "customer": p.Customer, "amount": p.Amount})
	if err != nil {
		return 0, err
	}
	out, err := pawl.CallRaw(ctx, "Stock", p.City, "sell", in, pawl.Once("sell"))
	if err != nil {
		return 0, fmt.Errorf("sell %s to %s: %w", order, p.Customer, err)
	}
	return paid, json.Unmarshal(out, &paid)
}

// Shipment holds the parcels for a city.
type Shipment struct {
	sent    pawl.Value[int]
	parcels pawl.Map[string, int] // number by order
}

// Parcel is the input of Shipment.Send.
type Parcel struct {
	Order string `json:"order"`
	Paid  int    `json:"paid"`
}

// Send assigns a number to the parcel.
func (s *Shipment) Send(ctx context.Context, p Parcel) (Receipt, error) {
	n := s.sent.Update(ctx, func(n int) int { return n + 1 })
	s.parcels.Set(ctx, p.Order, n)
	return Receipt{Order: p.Order, Paid: p.Paid, City: pawl.Self(ctx, s).ID, Parcel: n}, nil
}

// Sent returns the numbers of the parcels by order.
func (s *Shipment) Sent(ctx context.Context, _ pawl.None) (map[string]int, error) {
	sent := map[string]int{}
	for e, err := range s.parcels.All(ctx) {
		if err != nil {
			return nil, err
		}
		sent[e.Key] = e.Value
	}
	return sent, nil
}
