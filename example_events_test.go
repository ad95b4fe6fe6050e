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

const (
	Checkout pawl.Workflow[int, int]         = "checkout"
	Digest   pawl.Workflow[string, []string] = "digest"
	Claim    pawl.Workflow[int, int]         = "claim"
)

func checkout(ctx context.Context, price int) (int, error) {
	coupon := pawl.Ask[string](ctx, "coupon", nil)
	code, err := coupon.Wait(ctx)
	if err != nil {
		return 0, err
	}
	if code != "SPRING" {
		return price, coupon.Reply(ctx, "unknown code")
	}
	return price - 500, coupon.Reply(ctx, "accepted")
}

// startWorkflow starts an application that hosts one workflow.
func startWorkflow[In, Out any](w pawl.Workflow[In, Out], code func(context.Context, In) (Out, error)) (_ context.Context, stop func()) {
	dir, err := os.MkdirTemp("", "pawl")
	if err != nil {
		log.Fatal(err)
	}
	app, err := pawl.Open(context.Background(), "local:"+dir+"?durability=process", pawl.Config{App: "shop"})
	if err != nil {
		log.Fatal(err)
	}
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
	pawl.RegisterWorkflow(app, w, code)
	if err := app.Start(context.Background()); err != nil {
		log.Fatal(err)
	}
	return app.Context(context.Background()), func() {
		if err := errors.Join(app.Close(), os.RemoveAll(dir)); err != nil {
			log.Fatal(err)
		}
	}
}

func ExampleRequest() {
	ctx, stop := startWorkflow(Checkout, checkout)
	defer stop()

	for _, clickID := range []string{"first", "first", "second"} {
		verdict, err := pawl.Request[string](ctx, Checkout.Ref("c7"), "coupon", "SPRING", pawl.Key(clickID), Checkout.OrStart(2500))
		fmt.Printf("%q, too late: %v\n", verdict, errors.Is(err, pawl.ErrNotFound))
	}
	// Output:
	// "accepted", too late: false
	// "accepted", too late: false
	// "", too late: true
}

func ExampleReceiveBatch() {
	ctx, stop := startWorkflow(Digest, func(ctx context.Context, _ string) ([]string, error) {
		notes, err := pawl.ReceiveBatch[string](ctx, "note", pawl.Batch{Most: 100, Quiet: 5 * time.Minute, Longest: time.Hour})
		return notes, err
	})
	defer stop()

	for range 100 {
		err := pawl.Offer(ctx, Digest.Ref("ann"), "note", "Bo has replied", Digest.OrStart("ann@example.org"), pawl.NextRun())
		if err != nil {
			log.Fatal(err)
		}
	}
	notes, err := Digest.Attach(ctx, "ann").Wait(ctx)
	fmt.Println(len(notes), err)
	// Output: 100 <nil>
}

func ExampleWorkflow_Cancel() {
	ctx, stop := startWorkflow(Claim, func(_ context.Context, cents int) (int, error) { return cents, nil })
	defer stop()

	found, err := Claim.Cancel(ctx, "c7", "withdrawn", pawl.OrWait())
	fmt.Println(found, err)
	_, err = Claim.Start(ctx, "c7", 2500).Wait(ctx)
	fmt.Println(errors.Is(err, pawl.ErrCanceled))
	// Output:
	// false <nil>
	// true
}
