//go:build !race

// The race detector makes pools drop objects, so a call allocates more with it.

package gosdk

import (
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
	if n > 115 {
		t.Errorf("%v allocations an order, want <= 115", n)
	}
	t.Logf("%v allocations an order", n)
}
