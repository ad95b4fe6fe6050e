package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/pawl-go/pawl"
)

// Parcel is the actor of the program depot: its methods come to a halt in every way that
// there is.
type Parcel struct{}

// Charge asks a payment provider that is down.
func (*Parcel) Charge(context.Context, pawl.None) (pawl.None, error) {
	c, err := net.Dial("tcp", "127.0.0.1:1") //nolint:noctx // it is refused at once
	if err == nil {
		_ = c.Close()
	}
	return pawl.None{}, pawl.RetryAfter(err, time.Hour)
}

// Refund fails for good.
func (*Parcel) Refund(context.Context, pawl.None) (pawl.None, error) {
	return pawl.None{}, errors.New("the card has expired")
}

// Merge calls another parcel, once the other one runs too.
func (o *Parcel) Merge(ctx context.Context, other string) (pawl.None, error) {
	if err := os.WriteFile(pawl.Self(ctx, o).ID, nil, 0o600); err != nil {
		return pawl.None{}, err
	}
	for ctx.Err() == nil {
		if _, err := os.Stat(other); err == nil {
			break
		}
		time.Sleep(time.Millisecond) //nolint:forbidigo // the other one writes its file at the same time
	}
	return pawl.Call(ctx, pawl.Actor[*Parcel](other), (*Parcel).Refund, pawl.None{})
}

// Return calls a method that only a newer release has.
func (*Parcel) Return(ctx context.Context, _ pawl.None) (pawl.None, error) {
	_, err := pawl.CallRaw(ctx, "Parcel", "next", "GiveUp", nil)
	return pawl.None{}, err
}

// Audit calls its own actor as if it were called from outside.
func (o *Parcel) Audit(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.Call(outside, pawl.Actor[*Parcel](pawl.Self(ctx, o).ID), (*Parcel).Refund, pawl.None{})
}

// Declare asks for the parcel's value.
func (*Parcel) Declare(ctx context.Context, content string) (int, error) {
	return pawl.Ask[int](ctx, "value", content, pawl.Within(time.Hour)).Wait(ctx)
}

// customs holds a parcel for a month, and then waits for two payments.
func customs(ctx context.Context, sum int) (int, error) {
	err := pawl.Sleep(ctx, "inspection", 30*24*time.Hour)
	for paid := 0; err == nil && paid < 2; paid++ {
		var duty int
		duty, err = pawl.Receive[int](ctx, "paid")
		sum += duty
	}
	return sum, err
}

var outside context.Context

// depot is an application on an engine of its own in ./data.
func depot() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	dir, _ := filepath.Abs("data")
	app, err := pawl.Open(ctx, "local:"+dir, pawl.Config{App: "depot", Logger: slog.New(slog.DiscardHandler), DrainTimeout: 100 * time.Millisecond})
	if err == nil {
		outside = app.Context(ctx)
		pawl.Register[Parcel](app, pawl.Limited((*Parcel).Weigh, pawl.Limit{Name: "scales", AtOnce: 4, Share: "tenant"}))
		pawl.RegisterWorkflow(app, "customs", customs)
		if os.Getenv("CLAIMS") != "" {
			pawl.RegisterWorkflow(app, "claim", customs, pawl.LimitRuns(pawl.Limit{Name: "claims", Share: "tenant", Each: 1}))
		}
		err = app.Run(ctx)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// Weigh has a limit.
func (*Parcel) Weigh(context.Context, pawl.None) (int, error) { return 250, nil }
