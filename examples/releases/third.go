//go:build third

package main

import (
	"context"

	"github.com/pawl-go/pawl"
)

const release = "third"

func register(app *pawl.App) {
	pawl.Register[Order](app, pawl.ReadOnly((*Order).Look))
	pawl.Register[Stock](app, pawl.Formerly("Take", (*Stock).Reserve))
}

// Wish is a customer's wish.
type Wish struct {
	Text  string `json:"text"`
	Color string `json:"color"`
}

type wishes struct {
	wished pawl.Value[Wish] `pawl:"wish,was=note"`
	gift   pawl.Value[bool]
}

func (w *wishes) wish() *pawl.Value[Wish] { return &w.wished }

// Reserve assigns a piece to an order.
func (s *Stock) Reserve(ctx context.Context, order string) (string, error) { return s.hand(ctx, order) }

func take(ctx context.Context, from pawl.Ref[*Stock], order string) (string, error) {
	return pawl.TailCall(ctx, from, (*Stock).Reserve, order)
}

// Wrap makes the order a gift.
func (o *Order) Wrap(ctx context.Context, _ pawl.None) (bool, error) {
	o.gift.Set(ctx, true)
	return o.gift.Get(ctx), nil
}

// Wrapped reports whether the order is a gift.
func (o *Order) Wrapped(ctx context.Context, _ pawl.None) (bool, error) { return o.gift.Get(ctx), nil }
