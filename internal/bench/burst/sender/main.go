// Command sender is the application that internal/bench/burst measures. It starts many orders at once, and prints its times as JSON.
// It uses only names that earlier commits have too, since it is also built against those.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/postgres"
)

const (
	orders  pawl.Workflow[int, pawl.None] = "order" // its input is the number of its actions
	refunds pawl.Workflow[int, pawl.None] = "refund"
)

var (
	engine  = flag.String("engine", "", "URL of the engine")
	starts  = flag.Int("starts", 0, "number of orders")
	actions = flag.Int("actions", 0, "number of actions of an order")
	timeout = flag.Duration("timeout", 0, "time-out of a start")
)

func main() {
	flag.Parse()
	if err := run(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, "sender:", err)
		os.Exit(1)
	}
}

func echo(_ context.Context, n int) (int, error) { return n, nil }

func run(ctx context.Context) error {
	app, err := pawl.Open(ctx, *engine, pawl.Config{App: "main", Logger: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))})
	if err != nil {
		return err
	}
	ended := make(chan struct{}, *starts)
	pawl.RegisterWorkflow(app, refunds, func(context.Context, int) (pawl.None, error) { return pawl.None{}, nil })
	pawl.RegisterWorkflow(app, orders, func(ctx context.Context, actions int) (none pawl.None, _ error) {
		for n := range actions {
			if _, err := pawl.ActOn(ctx, "step", echo, n); err != nil {
				return none, err
			}
		}
		ended <- struct{}{}
		return none, nil
	})
	if err := app.Start(ctx); err != nil {
		return err
	}
	ctx = app.Context(ctx)
	if _, err := refunds.Start(ctx, "first", 0).Wait(ctx); err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(burst(ctx, ended))
}

// burst starts the orders, and then one refund. It returns when the code of as many orders has ended as were acknowledged.
func burst(ctx context.Context, ended <-chan struct{}) map[string]float64 {
	var failed atomic.Int64
	start := func(w pawl.Workflow[int, pawl.None], id int) {
		ctx, cancel := context.WithTimeout(ctx, *timeout)
		defer cancel()
		if w.Start(ctx, strconv.Itoa(id), *actions).Err() != nil {
			failed.Add(1)
		}
	}
	var launched, answered sync.WaitGroup
	launched.Add(*starts)
	began := time.Now()
	for id := range *starts {
		answered.Go(func() {
			launched.Done()
			start(orders, id)
		})
	}
	launched.Wait()
	otherBegan := time.Now()
	start(refunds, 0)
	figures := map[string]float64{"other": time.Since(otherBegan).Seconds()}
	answered.Wait()
	figures["acknowledged"], figures["failed"] = time.Since(began).Seconds(), float64(failed.Load())
	for range int64(*starts) - failed.Load() {
		<-ended
	}
	figures["ended"] = time.Since(began).Seconds()
	return figures
}
