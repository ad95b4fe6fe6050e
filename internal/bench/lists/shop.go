package main

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"runtime/debug"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/measure"
)

// cart is the input of an order, with about 500 bytes.
type cart struct {
	Items  string
	Unpaid bool
}

const order pawl.Workflow[cart, string] = "order"

func runOrder(ctx context.Context, c cart) (string, error) {
	receipt, err := pawl.Act(ctx, "reserve", func(context.Context) (string, error) { return c.Items[:100], nil })
	if err == nil && c.Unpaid {
		_, err = pawl.Receive[string](ctx, "payment", pawl.Within(24*time.Hour))
	}
	return receipt, err
}

// One customer has a tenth of all runs, and each other customer has runsPerCustomer.
const (
	largeCustomer   = "large"
	runsPerCustomer = 110
)

// shop is an application with its engine.
type shop struct {
	engine.Engine
	operator               engine.Operator
	ended, open, customers int
	placed                 atomic.Int64
}

// Join keeps the operator of the application's session.
func (s *shop) Join(ctx context.Context, c engine.Worker, h engine.Handler) (engine.Session, error) {
	session, err := s.Engine.Join(ctx, c, h)
	if err == nil {
		s.operator = session.Operator()
	}
	return session, err
}

// serve fills a shop, and then answers each task of its input with a figure. Its arguments are the directory, and the numbers of
// ended and open runs.
func serve(args []string) (err error) {
	ctx, s := context.Background(), &shop{}
	if _, err := fmt.Sscan(args[1]+" "+args[2], &s.ended, &s.open); err != nil {
		return err
	}
	s.customers = (s.ended + s.open) * 9 / 10 / runsPerCustomer
	engine.Register("shop", func(ctx context.Context, _ *url.URL, o engine.Options) (_ engine.Engine, err error) {
		s.Engine, err = engine.Open(ctx, "local:"+args[0]+"?durability=process", o)
		return s, err
	})
	app, err := pawl.Open(ctx, "shop:", pawl.Config{App: "lists", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, app.Close()) }()
	pawl.RegisterWorkflow(app, order, runOrder)
	if err := app.Start(ctx); err != nil {
		return err
	}
	return s.answer(app.Context(ctx))
}

func (s *shop) answer(ctx context.Context) error {
	usual := debug.SetGCPercent(400) // shortens the fill
	fill, err := measure.Load{Clients: 64, Ops: s.ended + s.open, Warm: -1, Untimed: true}.Run(ctx, func(int, int) error { return s.place(ctx) })
	if debug.SetGCPercent(usual); err != nil {
		return err
	}
	fmt.Fprintf(os.Stderr, "%d runs took %v, and %v of processor time\n", fill.Ops, fill.Took.Round(time.Second), fill.CPU.Round(time.Second))
	for tasks := json.NewDecoder(os.Stdin); tasks.More(); {
		var t task
		if err := tasks.Decode(&t); err != nil {
			return err
		}
		f, err := s.measure(ctx, jobs[t.Job], t.Duration)
		if err != nil {
			return fmt.Errorf("measure %s: %w", jobs[t.Job].name, err)
		}
		if err := json.NewEncoder(os.Stdout).Encode(f); err != nil {
			return err
		}
	}
	return nil
}

// place runs the next order. The runs of each customer, and the open runs, lie evenly among the others.
func (s *shop) place(ctx context.Context) error {
	n, all := s.placed.Add(1), int64(s.ended+s.open)
	const scatter = 2654435761 // a prime, so that each remainder comes once
	items := make([]byte, 240)
	_, _ = rand.Read(items) // it never fails
	c, customer := cart{Items: hex.EncodeToString(items), Unpaid: n*scatter%all < int64(s.open)}, largeCustomer
	if n%10 != 0 {
		customer = strconv.Itoa(int(n-n/10) % s.customers)
	}
	run := order.Start(pawl.WithLabel(pawl.WithLabel(ctx, "channel", "web"), "customer", customer), rand.Text(), c)
	if c.Unpaid {
		return run.Err()
	}
	_, err := run.Wait(ctx)
	return err
}
