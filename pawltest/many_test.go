package pawltest_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// Debtor is billed, and waits for its payment.
type Debtor struct{ paid pawl.Value[int] }

func (d *Debtor) Bill(ctx context.Context, _ pawl.None) (int, error) {
	amount, err := pawl.Receive[int](ctx, "paid", pawl.Within(time.Hour))
	d.paid.Set(ctx, d.paid.Get(ctx)+amount)
	return amount, err
}

func (d *Debtor) Books(ctx context.Context, _ pawl.None) (int, error) { return d.paid.Get(ctx), nil }

// collection bills debtors.
const collection pawl.Workflow[[]string, string] = "collection"

func billDebtors(ctx context.Context, ids []string) (text string, _ error) {
	var bills []*pawl.Question[int]
	for _, id := range ids {
		bills = append(bills, pawl.Delegate(ctx, id, pawl.Actor[*Debtor](id), (*Debtor).Bill, pawl.None{}))
	}
	results, err := pawl.All(ctx, bills...)
	for _, b := range results {
		if errors.Is(b.Err, pawl.ErrExpired) {
			text += b.Name + " expired;"
		} else {
			text += fmt.Sprint(b.Name, " ", b.Value, b.Err, ";")
		}
	}
	return text, err
}

// collect begins a run over a debtor whose payment comes early and twice, and one who never pays.
func collect(w *pawltest.World) *pawl.Future[string] {
	w.Host(func(app *pawl.App) { pawl.Register[Debtor](app); pawl.RegisterWorkflow(app, collection, billDebtors) })
	for range 2 {
		if err := pawl.Offer(w.Context(), pawl.Actor[*Debtor]("ann"), "paid", 30, pawl.Key("evt")); err != nil {
			w.Fatal(err)
		}
	}
	return collection.Start(w.Context(), "may", []string{"ann", "eve"})
}

func books(w *pawltest.World, id string) int {
	got, err := pawl.Call(w.Context(), pawl.Actor[*Debtor](id), (*Debtor).Books, pawl.None{})
	if err != nil {
		w.Fatal(err)
	}
	return got
}

func TestDelegatesAndOffersUnderFailures(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		got, err := collect(w).Wait(w.Context())
		if got != "ann 30 <nil>;eve expired;" || books(w, "ann") != 30 || books(w, "eve") != 0 {
			w.Errorf("got %q, %v", got, err)
		}
		for _, line := range []string{`offers the event "paid" to Debtor/ann`, "delegates Debtor/eve.Bill"} {
			if !strings.Contains(w.Timeline(), line) {
				w.Errorf("the timeline lacks %q", line)
			}
		}
	}, pawltest.Failures(1))
}

func TestCancelOfDelegatesAtEveryStep(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	pawltest.Explore(t, func(w *pawltest.World) {
		got, err := collect(w).Wait(w.Context())
		if err != nil && !errors.Is(err, pawl.ErrCanceled) {
			w.Fatal(err)
		}
		w.Settle()
		paid := books(w, "ann")
		if seen[fmt.Sprint(paid, err != nil)] = true; strings.HasPrefix(got, "ann 30") && paid != 30 || len(w.Pending()) > 0 {
			w.Errorf("the run has %q, ann has paid %d, and %v go on", got, paid, w.Pending())
		}
	}, pawltest.Cancels(1), pawltest.Failures(0))
	if !seen["30 true"] || !seen["0 true"] {
		t.Errorf("the results are only %v", seen)
	}
}

func TestOffersAndKeysLapse(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) { pawl.Register[Debtor](app) })
		unused := func(after time.Duration, offer int) (values string) {
			if w.Advance(after); offer > 0 {
				if err := pawl.Offer(w.Context(), pawl.Actor[*Debtor]("ann"), "paid", offer, pawl.Key("evt")); err != nil {
					w.Fatal(err)
				}
			}
			for o, err := range w.Admin().Offers(w.Context(), pawl.QuestionQuery{}) {
				values += fmt.Sprint(string(o.Value), err)
			}
			return values
		}
		const day = 24 * time.Hour
		if got := fmt.Sprintf("%q", []string{unused(0, 1), unused(6*day, 2), unused(day+time.Second, 0), unused(0, 3)}); got != `["1<nil>" "1<nil>" "" "3<nil>"]` {
			w.Error(got)
		}
	})
}
