// Command many waits for two approvals and three payments: one comes early and twice, one later, one never.
// See docs/guides/workflows.md.
package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/pawl-go/pawl"
)

// Bill waits for one payment, and Invoices bills the customers for a month.
const (
	Bill     pawl.Workflow[pawl.None, int]   = "bill"
	Invoices pawl.Workflow[string, []string] = "invoices"
)

func bill(ctx context.Context, _ pawl.None) (int, error) {
	return pawl.Receive[int](ctx, "paid", pawl.Within(3*time.Second))
}

func invoices(ctx context.Context, month string) (report []string, _ error) {
	votes, err := pawl.All(ctx, pawl.Ask[bool](ctx, "finance", nil), pawl.Ask[bool](ctx, "legal", nil))
	if err != nil || !votes[0].Value || !votes[1].Value {
		return nil, err
	}
	var children []*pawl.Question[int]
	for _, id := range []string{"ann", "bob", "eve"} {
		children = append(children, pawl.Delegate(ctx, id, Bill.Ref(month+"-"+id), Bill.Run, pawl.None{}))
	}
	bills, err := pawl.All(ctx, children...)
	for _, b := range bills {
		if b.Err != nil {
			report = append(report, b.Name+" has not paid")
		} else {
			report = append(report, fmt.Sprint(b.Name, " has paid ", b.Value))
		}
	}
	return report, err
}

func main() {
	app, err := pawl.Open(context.Background(), "local:./data/invoices", pawl.Config{App: "invoices"})
	check(err)
	defer app.Close()
	pawl.RegisterWorkflow(app, Bill, bill)
	pawl.RegisterWorkflow(app, Invoices, invoices)
	ctx, may := app.Context(context.Background()), Invoices.Ref("may")
	check(app.Start(ctx))

	check(pawl.Offer(ctx, Bill.Ref("may-ann"), "paid", 30, pawl.Key("evt_1")))
	check(pawl.Offer(ctx, Bill.Ref("may-ann"), "paid", 30, pawl.Key("evt_1")))
	run := Invoices.Start(ctx, "may", "may")
	check(pawl.Offer(ctx, may, "legal", true))
	check(pawl.Offer(ctx, may, "finance", true))
	check(pawl.Offer(ctx, Bill.Ref("may-bob"), "paid", 20, pawl.Key("evt_2")))
	report, err := run.Wait(ctx)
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
