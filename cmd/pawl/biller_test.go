package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"time"

	"github.com/pawl-go/pawl"
)

// Invoice is the actor of the program biller.
type Invoice struct{ notes pawl.Log[string] }

// invoices delegates n charges.
func invoices(ctx context.Context, n int) (pawl.None, error) {
	var all []*pawl.Question[pawl.None]
	for i := range n {
		all = append(all, pawl.Delegate(ctx, fmt.Sprint(i), pawl.Actor[*Invoice](fmt.Sprint(i)), (*Invoice).Charge, pawl.None{}))
	}
	_, err := pawl.All(ctx, all...)
	return pawl.None{}, err
}

// Charge has an action with an undo, and then one that keeps failing.
func (*Invoice) Charge(ctx context.Context, _ pawl.None) (pawl.None, error) {
	_, err := pawl.Act(ctx, "charge", func(context.Context) (int, error) { return 1, nil }, pawl.Undo(pawl.Actor[*Invoice]("bank"), (*Invoice).Note, "refund"))
	if err != nil {
		return pawl.None{}, err
	}
	return pawl.Act(ctx, "mail", func(context.Context) (pawl.None, error) {
		return pawl.None{}, pawl.RetryAfter(errors.New("no mail"), time.Hour)
	}, pawl.KeepStep)
}

func (v *Invoice) Note(ctx context.Context, text string) (string, error) {
	v.notes.Append(ctx, text)
	return text, nil
}

type Payment struct {
	Paid bool `json:"paid"`
}

// Collect waits for a payment.
func (*Invoice) Collect(ctx context.Context, _ pawl.None) (bool, error) {
	p, err := pawl.Ask[Payment](ctx, "paid", pawl.None{}).Wait(ctx)
	return p.Paid, err
}

// Flood sends n tells to the actor "full".
func (*Invoice) Flood(ctx context.Context, n int) (_ pawl.None, err error) {
	for i := 0; i < n && err == nil; i++ {
		err = pawl.Tell(ctx, pawl.Actor[*Invoice]("full"), (*Invoice).Note, "")
	}
	return pawl.None{}, err
}

// Print has a limit for each tenant, and does not end.
func (*Invoice) Print(ctx context.Context, _ pawl.None) (pawl.None, error) {
	<-ctx.Done()
	return pawl.None{}, ctx.Err()
}

// Crash ends its process if DIE is set, and else does not end.
func (v *Invoice) Crash(ctx context.Context, _ pawl.None) (pawl.None, error) {
	if os.Getenv("DIE") != "" {
		os.Exit(9)
	}
	return v.Print(ctx, pawl.None{})
}

func biller() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	app, err := pawl.Open(ctx, "local:./data?durability=process&"+os.Getenv("PARAMETERS"), pawl.Config{App: "billing", DrainTimeout: 100 * time.Millisecond})
	if err == nil {
		pawl.Register[Invoice](app, pawl.Limited((*Invoice).Print, pawl.Limit{Name: "printers", AtOnce: 10, Share: "tenant", Each: 1}))
		pawl.RegisterWorkflow(app, "collect", new(Invoice).Collect)
		pawl.RegisterWorkflow(app, "invoices", invoices)
		err = app.Run(ctx)
	}
	if stop(); err != nil {
		log.Fatal(err)
	}
}

// Leak puts a text into all that an invocation records.
func (v *Invoice) Leak(ctx context.Context, text string) (pawl.None, error) {
	if _, err := pawl.Act(ctx, "look up", func(context.Context) (string, error) { return text, nil }, pawl.ReadStep); err != nil {
		return pawl.None{}, err
	}
	return pawl.None{}, errors.New(text)
}
