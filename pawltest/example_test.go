package pawltest_test

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// The t of a test function.
var t *testing.T

// A transfer is complete, at whichever step the process dies.
func ExampleExplore() {
	pawltest.Explore(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) {
			pawl.Register[Account](app)
			pawl.Register[Transfer](app)
		})
		alice, bob := pawl.Actor[*Account]("alice"), pawl.Actor[*Account]("bob")
		if _, err := pawl.Call(w.Context(), alice, (*Account).Add, 100); err != nil {
			w.Fatal(err)
		}
		move := Move{From: alice, To: bob, Amount: 30}
		got, err := pawl.Call(w.Context(), pawl.Actor[*Transfer]("rent"), (*Transfer).Nested, move)
		if got != 30 || err != nil {
			w.Errorf("the transfer gives %d, %v; want bob's 30", got, err)
		}
	})
}

// A trial charges once and only after two weeks, at whichever step the process dies.
func ExampleExplore_workflow() {
	const day = 24 * time.Hour
	const Trial pawl.Workflow[int, int] = "trial"
	pawltest.Explore(t, func(w *pawltest.World) {
		bank := map[string]int{} // the charges by their idempotency keys
		charge := func(ctx context.Context, cents int) (int, error) {
			bank[pawl.StepID(ctx)] = cents
			return cents, nil
		}
		trial := func(ctx context.Context, cents int) (int, error) {
			if err := pawl.Sleep(ctx, "trial", 14*day); err != nil {
				return 0, err
			}
			return pawl.ActOn(ctx, "charge", charge, cents)
		}
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, Trial, trial)
		})

		run := Trial.Start(w.Context(), "ann", 900)
		if w.Advance(13 * day); len(bank) != 0 {
			w.Errorf("charges during the trial: %v", bank)
		}
		w.Advance(2 * day)
		if _, err := run.Wait(w.Context()); len(bank) != 1 || err != nil {
			w.Errorf("charges: %v, %v; want one", bank, err)
		}
	}, pawltest.Failures(1))
}

// An example needs a t, so go test does not run it by itself.
func TestExampleOfWorkflow(running *testing.T) {
	t = running
	ExampleExplore_workflow()
}

// A drained worker hands its actors to another one, and a virtual day passes in
// a moment.
func ExampleRun() {
	pawltest.Run(t, func(w *pawltest.World) {
		register := func(app *pawl.App) {
			pawl.Register[Clock](app)
		}
		one := w.Host(register)
		w.Host(register)
		clock := pawl.Actor[*Clock]("c")
		if _, err := pawl.Call(w.Context(), clock, (*Clock).Start, time.Hour); err != nil {
			w.Fatal(err)
		}
		one.Drain()
		w.Advance(24 * time.Hour)
		if n, err := pawl.Call(w.Context(), clock, (*Clock).Ticks, pawl.None{}); n != 24 || err != nil {
			w.Errorf("%d ticks, %v; want 24", n, err)
		}
	})
}

// The process dies once, in the middle of a transfer.
func ExampleWorld_FailNext() {
	pawltest.Run(t, func(w *pawltest.World) {
		w.Component(openBank)
		w.FailNext(pawltest.BeforeOutcome, (*Account).Add)
		// ... call, and check
	})
}

// A direct call of a method, with a stub for its nested call.
func ExampleContext() {
	order := new(Order)
	ctx := pawltest.Context(t, "1", order)
	pawltest.Stub(ctx, (*Card).Charge, func(card pawl.Ref[*Card], amount int) (string, error) {
		return "receipt", nil
	})
	if receipt, err := order.PayOnce(ctx, 20); receipt != "receipt" || err != nil {
		t.Errorf("PayOnce = %q, %v", receipt, err)
	}
}

func ExampleTailed() {
	counter := new(Counter)
	ctx := pawltest.Context(t, "c", counter)
	pawltest.Stub(ctx, (*Cell).Get, func(pawl.Ref[*Cell], pawl.None) (int, error) { return 41, nil })
	_, err := counter.IncrTail(ctx, pawl.None{})
	if v := pawltest.Tailed(t, err, pawl.Actor[*Cell]("c"), (*Cell).Set); v != 42 {
		t.Errorf("it hands over %d, want 42", v)
	}
}
