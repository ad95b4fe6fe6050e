package main

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/crash"
)

// orders is an order service. It adds two things to the airline and the bank: a slow method, so
// that one runs at every kill, and tells whose order matters.
var orders = crash.Workload{
	Unit: "orders", Units: math.MaxInt, Do: placeOrder, Audit: auditOrders,
	Register: func(app *pawl.App, opts ...pawl.TypeOption) {
		pawl.Register[Order](app, pawl.MaxAttempts(10_000))
		pawl.Register[Stock](app, opts...)
		pawl.Register[Parcel](app, opts...)
	},
}

// items are the contents of every order, in the order in which they are added and packed.
var items = []string{"box", "book", "bill"}

// payment is the time that the payment of an order takes.
const payment = 150 * time.Millisecond

// Order collects items until it is placed.
type Order struct{ items pawl.Value[[]string] }

// Add adds an item.
func (o *Order) Add(ctx context.Context, item string) (pawl.None, error) {
	o.items.Edit(ctx, func(all *[]string) { *all = append(*all, item) })
	return pawl.None{}, nil
}

// Place waits for the payment, takes from the stock, and has the items packed.
func (o *Order) Place(ctx context.Context, _ pawl.None) (int, error) {
	time.Sleep(payment)
	n, err := pawl.Call(ctx, pawl.Actor[*Stock]("books"), (*Stock).Take, pawl.None{}, pawl.Once("take"))
	if err != nil {
		return 0, err
	}
	for _, item := range o.items.Get(ctx) {
		if err := pawl.Tell(ctx, pawl.Actor[*Parcel](pawl.Self(ctx, o).ID), (*Parcel).Pack, item); err != nil {
			return 0, err
		}
	}
	return n, nil
}

// Stock counts the pieces that were taken.
type Stock struct{ taken pawl.Value[int] }

// Take takes a piece, and returns its number.
func (s *Stock) Take(ctx context.Context, _ pawl.None) (int, error) {
	return s.taken.Update(ctx, func(n int) int { return n + 1 }), nil
}

// Parcel has the id of its order.
type Parcel struct{ items pawl.Value[[]string] }

// Pack adds an item.
func (p *Parcel) Pack(ctx context.Context, item string) (pawl.None, error) {
	p.items.Edit(ctx, func(all *[]string) { *all = append(*all, item) })
	return pawl.None{}, nil
}

// Contents is not read-only, so it runs after the tells that were sent before it.
func (p *Parcel) Contents(ctx context.Context, _ pawl.None) ([]string, error) {
	return p.items.Get(ctx), nil
}

func placeOrder(ctx context.Context, unit int) error {
	order := pawl.Actor[*Order](strconv.Itoa(unit))
	for _, item := range items {
		if err := pawl.Tell(ctx, order, (*Order).Add, item); err != nil {
			return err
		}
	}
	_, err := pawl.Call(ctx, order, (*Order).Place, pawl.None{})
	return err
}

func auditOrders(ctx context.Context, units int) (differences []string, err error) {
	parcels := make([]*pawl.Future[[]string], units)
	for unit := range parcels {
		parcels[unit] = pawl.Go(ctx, pawl.Actor[*Parcel](strconv.Itoa(unit)), (*Parcel).Contents, pawl.None{})
	}
	for unit, parcel := range parcels {
		got, err := parcel.Wait(ctx)
		if err != nil {
			return nil, err
		}
		if !slices.Equal(got, items) {
			differences = append(differences, fmt.Sprintf("parcel %d has %v, want %v", unit, got, items))
		}
	}
	next, err := pawl.Call(ctx, pawl.Actor[*Stock]("books"), (*Stock).Take, pawl.None{})
	if next != units+1 {
		differences = append(differences, fmt.Sprintf("%d books were taken for %d orders", next-1, units))
	}
	return differences, err
}
