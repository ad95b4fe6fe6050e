// Command refund shows an order that is charged, cannot be shipped, and is refunded.
//
//	go run ./examples/refund
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/pawl-go/pawl"
)

// Order is a workflow. A real order would call a bank and a carrier: see examples/orders.
const Order pawl.Workflow[int, string] = "order"

// order charges the customer, waits for the warehouse, and ships. If it ends with an error, Pawl sends the undo of the charge.
func order(ctx context.Context, cents int) (string, error) {
	refund := pawl.Undo(till, (*Till).Refund, cents)
	if _, err := pawl.ActOn(ctx, "charge", charge, cents, refund); err != nil {
		return "", err
	}
	if _, err := pawl.Receive[bool](ctx, "packed", pawl.Within(72*time.Hour)); err != nil {
		return "", err
	}
	return pawl.Act(ctx, "ship", ship)
}

// Till is an actor that pays refunds.
type Till struct{}

var till = pawl.Actor[*Till]("shop")

// Refund takes a charge back.
func (t *Till) Refund(_ context.Context, cents int) (pawl.None, error) {
	fmt.Println("refunded", cents)
	return pawl.None{}, nil
}

// Settled returns when the earlier requests of the till have ended.
func (t *Till) Settled(context.Context, pawl.None) (pawl.None, error) { return pawl.None{}, nil }

func charge(ctx context.Context, cents int) (string, error) {
	fmt.Println("charged", cents)
	return pawl.StepID(ctx), nil // the idempotency key for the bank
}

func ship(context.Context) (string, error) { return "", errors.New("no carrier goes there") }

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
	pawl.Register[Till](app)
	pawl.RegisterWorkflow(app, Order, order, pawl.Checked())
	if err := app.Start(ctx); err != nil {
		return err
	}
	ctx, id := app.Context(ctx), rand.Text() // a second start with one id would find the first run
	placed := Order.Start(ctx, id, 2500)
	if err := pawl.Offer(ctx, Order.Ref(id), "packed", true); err != nil { // as the webhook of the warehouse would
		return err
	}
	_, failure := placed.Wait(ctx)
	_, err = pawl.Call(ctx, till, (*Till).Settled, pawl.None{})
	fmt.Println("the order failed:", failure)
	return err
}
