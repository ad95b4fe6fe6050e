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
type Debtor struct{ bills, paid pawl.Value[int] }

func (d *Debtor) Bill(ctx context.Context, _ pawl.None) (int, error) {
	d.bills.Set(ctx, d.bills.Get(ctx)+1)
	return pawl.OnAnswer(ctx, pawl.Ask[int](ctx, "paid", nil, pawl.Within(time.Hour)), (*Debtor).Paid)
}

func (d *Debtor) Paid(ctx context.Context, amount pawl.Result[int]) (int, error) {
	d.paid.Set(ctx, d.paid.Get(ctx)+amount.Value)
	return amount.Get()
}

func (d *Debtor) Books(ctx context.Context, _ pawl.None) ([2]int, error) {
	return [2]int{d.bills.Get(ctx), d.paid.Get(ctx)}, nil
}

// Collector bills debtors.
type Collector struct{}

func (*Collector) Collect(ctx context.Context, ids []string) (string, error) {
	var bills []*pawl.Question[int]
	for _, id := range ids {
		bills = append(bills, pawl.Delegate(ctx, id, pawl.Actor[*Debtor](id), (*Debtor).Bill, pawl.None{}))
	}
	return pawl.OnAll(ctx, bills, (*Collector).Collected)
}

func (*Collector) Collected(_ context.Context, bills []pawl.Result[int]) (text string, _ error) {
	for _, b := range bills {
		switch {
		case errors.Is(b.Err, pawl.ErrExpired):
			text += b.Name + " expired;"
		case errors.Is(b.Err, pawl.ErrCanceled):
			text += b.Name + " canceled;"
		default:
			text += fmt.Sprint(b.Name, " ", b.Value, b.Err, ";")
		}
	}
	return text, nil
}

// collect begins a run over a debtor whose payment comes early and twice, and one who never pays.
func collect(w *pawltest.World) *pawl.Future[string] {
	w.Host(func(app *pawl.App) { pawl.Register[Debtor](app); pawl.Register[Collector](app) })
	for range 2 {
		if err := pawl.Offer(w.Context(), pawl.Actor[*Debtor]("ann"), "paid", 30, pawl.Key("evt")); err != nil {
			w.Fatal(err)
		}
	}
	return pawl.Go(w.Context(), pawl.Actor[*Collector]("may"), (*Collector).Collect, []string{"ann", "eve"})
}

func books(w *pawltest.World, id string) [2]int {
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
		if got != "ann 30 <nil>;eve expired;" || books(w, "ann") != [2]int{1, 30} || books(w, "eve") != [2]int{1, 0} {
			w.Errorf("got %q, %v", got, err)
		}
		for _, line := range []string{`offers the event "paid" to Debtor/ann`, "delegates Debtor/eve.Bill", "ends until all 2 answers begin Collected"} {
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
		if seen[got] = true; err != nil && !errors.Is(err, pawl.ErrCanceled) {
			w.Fatal(err)
		}
		w.Settle()
		if paid := books(w, "ann")[1]; (paid == 30) != strings.HasPrefix(got, "ann 30") || len(w.Pending()) > 0 {
			w.Errorf("the run has %q, ann has paid %d, and %v go on", got, paid, w.Pending())
		}
	}, pawltest.Cancels(1), pawltest.Failures(0))
	if !seen["ann 30 <nil>;eve canceled;"] || !seen["ann canceled;eve canceled;"] {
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
