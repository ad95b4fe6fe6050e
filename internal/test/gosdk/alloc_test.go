//go:build !race

// The race detector makes pools drop objects, so a call allocates more with it.

package gosdk

import (
	"context"
	"errors"
	"strconv"
	"testing"

	"github.com/pawl-go/pawl"
)

// TestCallAllocations holds the number of allocations of a durable call, including engine and JSON.
func TestCallAllocations(t *testing.T) {
	ctx := openAccounts(t)
	alice := pawl.Actor[*account]("alice")
	n := testing.AllocsPerRun(1000, func() {
		if _, err := pawl.Call(ctx, alice, (*account).Deposit, deposit{Amount: 5}); err != nil {
			t.Fatal(err)
		}
	})
	if n > 11 {
		t.Errorf("%v allocations a call, want <= 11", n)
	}
	t.Logf("%v allocations a call", n)
}

// TestOrderAllocations is TestCallAllocations for an order of three actions.
func TestOrderAllocations(t *testing.T) {
	_, ctx := openIn(t, t.TempDir(), pawl.Config{}, func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *job { return &job{placeOrder} })
	})
	n := testing.AllocsPerRun(1000, func() {
		if _, err := pawl.Call(ctx, aJob, (*job).Run, pawl.None{}); err != nil {
			t.Fatal(err)
		}
	})
	if n > 120 {
		t.Errorf("%v allocations an order, want <= 120", n)
	}
	t.Logf("%v allocations an order", n)
}

// TestRunAllocations is the same for a run with a struct as its input, and three actions of which one has an undo.
func TestRunAllocations(t *testing.T) {
	const shop pawl.Workflow[payout, string] = "shop"
	echo := func(_ context.Context, p payout) (string, error) { return "done", nil }
	_, ctx := openIn(t, t.TempDir(), pawl.Config{}, func(app *pawl.App) {
		pawl.RegisterUndo(app, aRefund, func(context.Context, payout, string, *string) error { return nil })
		pawl.RegisterWorkflow(app, shop, func(ctx context.Context, p payout) (string, error) {
			_, reserving := pawl.ActOn(ctx, "reserve", echo, p)
			_, charging := pawl.ActOn(ctx, "charge", echo, p, aRefund.Undo())
			receipt, shipping := pawl.ActOn(ctx, "ship", echo, p)
			return receipt, errors.Join(reserving, charging, shipping)
		})
	})
	orders := 0
	n := testing.AllocsPerRun(1000, func() {
		orders++
		if _, err := shop.Start(ctx, strconv.Itoa(orders), payout{5}).Wait(ctx); err != nil {
			t.Fatal(err)
		}
	})
	if n > 280 {
		t.Errorf("%v allocations a run, want <= 280", n)
	}
	t.Logf("%v allocations a run", n)
}
