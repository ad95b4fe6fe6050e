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

// Refund undoes a charge. Its type names the charge's input, an int, and the charge's result, a string.
const Refund pawl.UndoFunc[int, string] = "refund"

// order charges the customer, and ships. If it ends with a declared error, Pawl runs the undo of the charge.
func order(ctx context.Context, cents int) (string, error) {
	if _, err := pawl.ActOn(ctx, "charge", charge, cents, Refund.Undo()); err != nil {
		return "", err
	}
	return pawl.Act(ctx, "ship", ship)
}

func refund(ctx context.Context, cents int, key string, receipt *string) error {
	fmt.Println("refunded", cents) // a real refund cancels the key at the bank
	return nil
}

func charge(ctx context.Context, cents int) (string, error) {
	fmt.Println("charged", cents)
	return pawl.StepID(ctx), nil // the idempotency key for the bank
}

// ship fails for good. Final declares that; without it, Pawl would retry, as during an outage of the carrier.
func ship(context.Context) (string, error) {
	return "", pawl.Final(errors.New("no carrier goes there"))
}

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
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second}) // for each attempt of an action
	pawl.RegisterUndo(app, Refund, refund)
	pawl.RegisterWorkflow(app, Order, order)
	if err := app.Start(ctx); err != nil {
		return err
	}
	ctx, id := app.Context(ctx), rand.Text() // a second start with one id would find the first run
	_, failure := Order.Start(ctx, id, 2500).Wait(ctx)
	err = Order.WaitUndos(ctx, id)
	fmt.Println("the order failed:", failure)
	return err
}
