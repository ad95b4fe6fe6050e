// Command refund shows an order that is charged, cannot be shipped, and is refunded.
//
//	go run ./examples/refund
package main

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/pawl-go/pawl"
)

// Order is an actor. A real one would call a bank and a carrier: see examples/orders.
type Order struct{}

// Place charges the customer and ships. If it ends with an error, Pawl sends the undo of the charge.
func (o *Order) Place(ctx context.Context, cents int) (string, error) {
	refund := pawl.Undo(pawl.Self(ctx, o), (*Order).Refund, cents)
	if _, err := pawl.Act(ctx, "charge", charge(cents), refund); err != nil {
		return "", err
	}
	return pawl.Act(ctx, "ship", ship)
}

// Refund takes the charge back.
func (o *Order) Refund(_ context.Context, cents int) (pawl.None, error) {
	fmt.Println("refunded", cents)
	return pawl.None{}, nil
}

// Settled returns when the earlier requests of the order have ended, its undos too.
func (o *Order) Settled(context.Context, pawl.None) (pawl.None, error) { return pawl.None{}, nil }

func charge(cents int) func(context.Context) (string, error) {
	return func(ctx context.Context) (string, error) {
		fmt.Println("charged", cents)
		return pawl.StepID(ctx), nil // the idempotency key for the bank
	}
}

func ship(context.Context) (string, error) { return "", errors.New("out of stock") }

func main() {
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) error {
	app, err := pawl.Open(ctx, "local:./data/refund", pawl.Config{App: "refund"})
	if err != nil {
		return err
	}
	defer app.Close()
	pawl.Register[Order](app)
	if err := app.Start(ctx); err != nil {
		return err
	}
	ctx, order := app.Context(ctx), pawl.Actor[*Order]("17")
	_, failure := pawl.Call(ctx, order, (*Order).Place, 2500)
	_, err = pawl.Call(ctx, order, (*Order).Settled, pawl.None{})
	fmt.Println("the order failed:", failure)
	return err
}
