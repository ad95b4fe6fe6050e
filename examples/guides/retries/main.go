// Command retries bills three missed months under a retry policy and two limits. The bank is down for February.
// See docs/guides/retries.md.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/pawl-go/pawl"
)

var (
	errBusy = errors.New("the bank is busy")
	bounded = pawl.Backoff{Attempts: 3, First: 10 * time.Millisecond, Timeout: time.Second}.On(func(err error) bool { return errors.Is(err, errBusy) })
	bank    = pawl.Limit{Name: "bank", AtOnce: 10}
	volume  = pawl.Limit{Name: "volume", Share: "tenant", RateEach: 1000}
	billed  = make(chan string, 100)
)

// Customer is billed each month.
type Customer struct{}

// Bill charges the month for which the reminder is due.
func (*Customer) Bill(ctx context.Context, amount int) (pawl.None, error) {
	if pawl.Attempt(ctx) == 1 {
		return pawl.None{}, errBusy // the method's policy retries
	}
	day, requests := pawl.Due(ctx), 0
	_, err := pawl.Act(ctx, "charge", func(context.Context) (pawl.None, error) {
		if requests++; requests == 1 || day.Month() == time.February {
			return pawl.None{}, errBusy
		}
		return pawl.None{}, nil
	}, bounded, bank, volume.Cost(amount))
	if pawl.OutcomeUnknown(err) {
		billed <- fmt.Sprintf("%s: given up after %d requests", day.Format(time.DateOnly), requests)
	} else if err == nil {
		billed <- fmt.Sprintf("%s: paid at request %d", day.Format(time.DateOnly), requests)
	}
	return pawl.None{}, err
}

func main() {
	app, err := pawl.Open(context.Background(), "local:./data/billing", pawl.Config{App: "billing"})
	check(err)
	defer app.Close()
	pawl.Register[Customer](app, pawl.Retried((*Customer).Bill, bounded))
	ctx := app.Context(context.Background())
	check(app.Start(ctx))
	monthly := pawl.Months(1, "UTC").From(time.Date(2026, 1, 31, 9, 0, 0, 0, time.UTC)).Misfire(pawl.FireAll)
	check(pawl.Schedule(ctx, pawl.Actor[*Customer]("ann"), "bill", (*Customer).Bill, 20, monthly))
	for range 3 {
		fmt.Println(<-billed)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
