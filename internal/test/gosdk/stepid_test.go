package gosdk

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// payer pays at an outside service, with the id of its step as the key.
type payer struct{}

func (p *payer) Pay(ctx context.Context, _ pawl.None) (pawl.None, error) {
	paid <- pawl.StepID(ctx)
	return pawl.None{}, nil
}

func (p *payer) Order(ctx context.Context, _ pawl.None) (pawl.None, error) {
	if err := pawl.Schedule(ctx, pawl.Actor[*payer]("p"), "pay", (*payer).Pay, pawl.None{}, pawl.At(midnight)); err != nil {
		return pawl.None{}, err
	}
	if _, err := pawl.Call(ctx, pawl.Actor[*payer]("inner"), (*payer).Pay, pawl.None{}, pawl.Once("pay")); err != nil {
		return pawl.None{}, err
	}
	return pawl.TailSelf(ctx, (*payer).Pay, pawl.None{})
}

var (
	paid     = make(chan string)
	midnight = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
)

// TestStepIDs: two applications that do the same at the same moment, with the same keys, have
// different step ids. Otherwise a service that both of them pay would ignore the second
// payment.
func TestStepIDs(t *testing.T) {
	seen := map[string]int{}
	for i := range 3 {
		app, err := pawl.Open(t.Context(), "local:"+t.TempDir()+"?durability=process", pawl.Config{App: "shop"})
		if err != nil {
			t.Fatal(err)
		}
		pawl.Register[payer](app)
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		ctx := app.Context(t.Context())
		for _, opts := range [][]pawl.CallOption{nil, {pawl.Key("order-17")}} {
			if err := pawl.Go(ctx, pawl.Actor[*payer]("p"), (*payer).Order, pawl.None{}, opts...).Err(); err != nil {
				t.Fatal(err)
			}
			for range 3 {
				id := <-paid
				if before, known := seen[id]; known {
					t.Errorf("%s is a step of application %d and of %d", id, before, i)
				}
				seen[id] = i
			}
		}
		if err := app.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
