// The examples of workflows have their own helper, since pkg.go.dev runs only examples whose helpers are in their file.

package pawl_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/pawl-go/pawl"
)

// withShop starts an app in a new directory, and calls run with a context for calls.
func withShop(register func(*pawl.App), run func(context.Context)) {
	check := func(err error) {
		if err != nil {
			log.Panic(err)
		}
	}
	dir, err := os.MkdirTemp("", "pawl-example-")
	check(err)
	defer os.RemoveAll(dir)
	app, err := pawl.Open(context.Background(), "local:"+dir+"?durability=process", pawl.Config{App: "shop"})
	check(err)
	defer app.Close()
	register(app)
	check(app.Start(context.Background()))
	run(app.Context(context.Background()))
}

// An order fails after its charge, so Pawl sends the undo of the charge.
func ExampleWorkflow() {
	const Order pawl.Workflow[int, string] = "order"
	const Refund pawl.UndoFunc[int, int] = "refund"
	refund := func(_ context.Context, cents int, _ string, _ *int) error {
		_, err := fmt.Println("refunded", cents)
		return err
	}
	charge := func(_ context.Context, cents int) (int, error) { return fmt.Println("charged", cents) }
	ship := func(_ context.Context, id string) (string, error) {
		return "", pawl.Final(errors.New("no carrier takes order " + id)) // a refusal
	}
	order := func(ctx context.Context, cents int) (string, error) {
		if _, err := pawl.ActOn(ctx, "charge", charge, cents, Refund.Undo()); err != nil {
			return "", err
		}
		return pawl.ActOn(ctx, "ship", ship, pawl.Self(ctx, Order).ID)
	}

	withShop(func(app *pawl.App) {
		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
		pawl.RegisterWorkflow(app, Order, order)
		pawl.RegisterUndo(app, Refund, refund)
	}, func(ctx context.Context) {
		_, err := Order.Start(ctx, "17", 2500).Wait(ctx)
		fmt.Println(errors.Join(err, Order.WaitUndos(ctx, "17")))
	})
	// Output:
	// charged 2500
	// refunded 2500
	// no carrier takes order 17
}

// A webhook reports payments before the run has started, and repeats the first payment.
func ExampleReceive() {
	const Invoice pawl.Workflow[int, []int] = "invoice"
	invoice := func(ctx context.Context, due int) (payments []int, _ error) {
		for due > 0 {
			cents, err := pawl.Receive[int](ctx, "paid", pawl.Within(14*24*time.Hour))
			if err != nil {
				return nil, err // pawl.ErrExpired, or a cancel
			}
			payments, due = append(payments, cents), due-cents
		}
		return payments, nil
	}

	withShop(func(app *pawl.App) {
		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
		pawl.RegisterWorkflow(app, Invoice, invoice)
	}, func(ctx context.Context) {
		webhook := func(event string, cents int) error {
			return pawl.Offer(ctx, Invoice.Ref("17"), "paid", cents, pawl.Key(event))
		}
		fmt.Println(webhook("event 1", 60), webhook("event 1", 60), webhook("event 2", 40))
		fmt.Println(Invoice.Start(ctx, "17", 100).Wait(ctx))
	})
	// Output:
	// <nil> <nil> <nil>
	// [60 40] <nil>
}

// A trip books its items side by side, at most two at a time.
func ExampleBranches() {
	const Trip pawl.Workflow[[]string, []string] = "trip"
	book := func(_ context.Context, item string) (string, error) { return item + ":booked", nil }
	trip := func(ctx context.Context, items []string) ([]string, error) {
		branches := pawl.Branches[string](ctx, 2)
		for _, item := range items {
			branches.Go(func(ctx context.Context) (string, error) { return pawl.ActOn(ctx, "book", book, item) })
		}
		return branches.Wait()
	}

	withShop(func(app *pawl.App) {
		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
		pawl.RegisterWorkflow(app, Trip, trip)
	}, func(ctx context.Context) {
		fmt.Println(Trip.Start(ctx, "rome", []string{"flight", "hotel", "car"}).Wait(ctx))
	})
	// Output: [flight:booked hotel:booked car:booked] <nil>
}

// An order waits for its child, which has its own id and events.
func ExampleWorkflow_Delegate() {
	const Order, Delivery pawl.Workflow[string, string] = "order", "delivery"
	delivery := func(ctx context.Context, item string) (string, error) {
		name, err := pawl.Receive[string](ctx, "signed")
		return name + " has the " + item, err
	}
	order := func(ctx context.Context, item string) (string, error) {
		return Delivery.Delegate(ctx, "parcel-"+pawl.Self(ctx, Order).ID, item).Wait(ctx)
	}

	withShop(func(app *pawl.App) {
		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
		pawl.RegisterWorkflow(app, Order, order)
		pawl.RegisterWorkflow(app, Delivery, delivery)
	}, func(ctx context.Context) {
		run := Order.Start(ctx, "17", "tea")
		fmt.Println(pawl.Offer(ctx, Delivery.Ref("parcel-17"), "signed", "Ann"))
		fmt.Println(run.Wait(ctx))
	})
	// Output:
	// <nil>
	// Ann has the tea <nil>
}
