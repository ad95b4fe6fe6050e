// Command many waits for two approvals and three payments: one comes early and twice, one later, one never.
// See docs/reference/older-forms.md.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/pawl-go/pawl"
)

// Customer pays by a webhook.
type Customer struct{}

// Bill waits for the payment of a month.
func (c *Customer) Bill(ctx context.Context, month string) (int, error) {
	paid := pawl.Ask[int](ctx, "paid/"+month, nil, pawl.Within(3*time.Second))
	return pawl.OnAnswer(ctx, paid, (*Customer).Paid)
}

// Paid returns the amount, or the error if the wait timed out.
func (c *Customer) Paid(_ context.Context, amount pawl.Result[int]) (int, error) { return amount.Get() }

// Run is the invoice run of a month.
type Run struct{}

// Begin waits for two approvals.
func (r *Run) Begin(ctx context.Context, _ pawl.None) ([]string, error) {
	both := []*pawl.Question[bool]{pawl.Ask[bool](ctx, "finance", nil), pawl.Ask[bool](ctx, "legal", nil)}
	return pawl.OnAll(ctx, both, (*Run).Approved)
}

// Approved bills the customers, if both have agreed.
func (r *Run) Approved(ctx context.Context, votes []pawl.Result[bool]) ([]string, error) {
	if !votes[0].Value || !votes[1].Value {
		return nil, nil
	}
	var bills []*pawl.Question[int]
	for _, id := range []string{"ann", "bob", "eve"} {
		bills = append(bills, pawl.Delegate(ctx, id, pawl.Actor[*Customer](id), (*Customer).Bill, "may"))
	}
	return pawl.OnAll(ctx, bills, (*Run).Billed)
}

// Billed reports the payments.
func (r *Run) Billed(_ context.Context, bills []pawl.Result[int]) (report []string, _ error) {
	for _, b := range bills {
		if b.Err != nil {
			report = append(report, b.Name+" has not paid")
		} else {
			report = append(report, fmt.Sprint(b.Name, " has paid ", b.Value))
		}
	}
	return report, nil
}

func main() {
	app, err := pawl.Open(context.Background(), "local:./data/invoices", pawl.Config{App: "invoices"})
	check(err)
	defer app.Close()
	pawl.Register[Customer](app)
	pawl.Register[Run](app)
	ctx, run := app.Context(context.Background()), pawl.Actor[*Run]("may")
	check(app.Start(ctx))

	check(pawl.Offer(ctx, pawl.Actor[*Customer]("ann"), "paid/may", 30, pawl.Key("evt_1")))
	check(pawl.Offer(ctx, pawl.Actor[*Customer]("ann"), "paid/may", 30, pawl.Key("evt_1")))
	invoices := pawl.Go(ctx, run, (*Run).Begin, pawl.None{})
	check(pawl.Offer(ctx, run, "legal", true))
	check(pawl.Offer(ctx, run, "finance", true))
	check(pawl.Offer(ctx, pawl.Actor[*Customer]("bob"), "paid/may", 20, pawl.Key("evt_2")))
	report, err := invoices.Wait(ctx)
	check(err)
	for _, line := range report {
		fmt.Println(line)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
