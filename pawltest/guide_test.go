package pawltest_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const Purchase pawl.Workflow[int, string] = "purchase"

func (s *charges) purchase(ctx context.Context, amount int) (string, error) {
	if err := pawl.Sleep(ctx, "trial", 72*time.Hour); err != nil {
		return "", err
	}
	return pawl.ActOn(ctx, "charge", func(ctx context.Context, amount int) (string, error) {
		s.Charge(pawl.StepID(ctx), amount)
		return "receipt", nil
	}, amount)
}

func TestPurchaseIsChargedOnce(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		bank := new(charges) // a fake that charges once for each key
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, Purchase, bank.purchase)
		})
		run := Purchase.Start(w.Context(), "17", 20)
		w.Advance(72 * time.Hour)
		if _, err := run.Wait(w.Context()); err != nil || bank.total != 20 {
			w.Errorf("%d was charged for an order of 20: %v", bank.total, err)
		}
	})
}

// increments increments a counter twice, and checks the results.
func increments(w *pawltest.World) {
	w.Host(func(app *pawl.App) {
		pawl.Register[Cell](app)
		pawl.RegisterFunc(app, func(string) *Counter { return &Counter{} })
	})
	for want := 1; want <= 2; want++ {
		got, err := pawl.Call(w.Context(), pawl.Actor[*Counter]("c"), (*Counter).IncrNested, pawl.None{})
		if got != want || err != nil {
			w.Errorf("increment %d gives %d, %v", want, got, err)
		}
	}
}

func TestIncrements(t *testing.T) {
	pawltest.Run(t, increments)
}

func TestAccountAdd(t *testing.T) {
	alice := new(Account)
	ctx := pawltest.Context(t, "alice", alice)
	if got, err := alice.Add(ctx, 100); got != 100 || err != nil {
		t.Errorf("Add = %d, %v; want 100", got, err)
	}
}

func TestCounterReadsAndHandsOver(t *testing.T) {
	counter := new(Counter)
	ctx := pawltest.Context(t, "c", counter)
	pawltest.Stub(ctx, (*Cell).Get, func(pawl.Ref[*Cell], pawl.None) (int, error) { return 41, nil })

	_, err := counter.IncrTail(ctx, pawl.None{})
	if v := pawltest.Tailed(t, err, pawl.Actor[*Cell]("c"), (*Cell).Set); v != 42 {
		t.Errorf("it hands over %d, want 42", v)
	}
}

func TestOrderIsChargedOnce(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		service := new(charges) // outside: it outlives the process
		w.Host(func(app *pawl.App) {
			pawl.Register[Order](app)
			pawl.RegisterFunc(app, func(string) *Card { return &Card{service: service} })
		})
		if _, err := pawl.Call(w.Context(), pawl.Actor[*Order]("1"), (*Order).PayOnce, 20); err != nil {
			w.Error(err)
		}
		if service.total != 20 {
			w.Errorf("%d was charged for an order of 20", service.total)
		}
	})
}

// DurableCart keeps its total as state.
type DurableCart struct{ total pawl.Value[int] }

func (c *DurableCart) Add(ctx context.Context, price int) (int, error) {
	return c.total.Update(ctx, func(n int) int { return n + price }), nil
}

func TestDurableCart(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) { pawl.Register[DurableCart](app) })
		for n := range 2 {
			got, err := pawl.Call(w.Context(), pawl.Actor[*DurableCart]("c"), (*DurableCart).Add, 5)
			if want := 5 * (n + 1); got != want || err != nil {
				w.Errorf("the total is %d, %v; want %d", got, err, want)
			}
		}
	})
}

func TestReminderAfterACrash(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(clocks)
		if _, err := pawl.Call(w.Context(), clock, (*Clock).Start, time.Hour); err != nil {
			w.Fatal(err)
		}
		w.Crash()
		w.Advance(time.Hour)
		if n := ticks(w); n != 1 {
			w.Errorf("%d ticks after an hour, want 1", n)
		}
	})
}

// The report of a failure has the failed check, the timeline and the schedule.
func TestReportOfAFailure(t *testing.T) {
	report, schedule, _ := pawltest.Find(t, counting(incrOutside))
	said := report + "\n" + schedule
	for _, line := range []string{
		"increment 1 gives 2, <nil>",
		"------ the process dies, before the outcome of Counter/c.IncrOutside was recorded",
		"... 1s later",
		"------ and starts again",
		"Counter/c.IncrOutside  begins again (attempt 2)",
		"1@outcome:Counter/c.IncrOutside/1.1",
	} {
		if !strings.Contains(said, line) {
			t.Errorf("the report lacks %q:\n%s", line, said)
		}
	}
}

// openBank stands for a program's own function that opens and starts its app.
func openBank(ctx context.Context, engine string) (*pawl.App, error) {
	app, err := pawl.Open(ctx, engine, pawl.Config{App: "bank"})
	if err != nil {
		return nil, err
	}
	pawl.Register[Account](app)
	return app, app.Start(ctx)
}

// The examples of the package's page are tests.
func TestExamples(tt *testing.T) {
	t = tt
	defer func() { t = nil }()
	for _, example := range []func(){ExampleRun, ExampleContext, ExampleTailed, ExampleExplore} {
		example()
	}
}
