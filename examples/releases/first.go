//go:build !second && !third

package main

import (
	"context"

	"github.com/pawl-go/pawl"
)

const release = "first"

func register(app *pawl.App) {
	pawl.Register[Order](app)
	pawl.Register[Stock](app)
}

// Wish is a customer's wish.
type Wish struct {
	Text string `json:"text"`
}

type wishes struct {
	note pawl.Value[Wish]
}

func (w *wishes) wish() *pawl.Value[Wish] { return &w.note }

// Take assigns a piece to an order.
func (s *Stock) Take(ctx context.Context, order string) (string, error) { return s.hand(ctx, order) }

func take(ctx context.Context, from pawl.Ref[*Stock], order string) (string, error) {
	return pawl.TailCall(ctx, from, (*Stock).Take, order)
}
