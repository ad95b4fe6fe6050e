package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/postgres"
	"github.com/pawl-go/pawl/internal/bench/internal/flood"
	"github.com/pawl-go/pawl/internal/bench/internal/memory"
	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

const (
	orders  pawl.Workflow[bool, string]   = "order"  // its input is true for a child
	returns pawl.Workflow[string, string] = "return" // waits for an event, and then for an order as its child
)

var (
	ended      atomic.Int64
	work       time.Duration // is flood.Load.Work
	hangsUntil time.Time     // see flood.Load.Hang

	events, childResults flood.Stopwatch
)

func echo(_ context.Context, text string) (string, error) { return text, nil }

func order(ctx context.Context, isChild bool) (receipt string, _ error) {
	if !isChild {
		time.Sleep(time.Until(hangsUntil))
	}
	for began := time.Now(); work > 0 && time.Since(began) < work; {
		continue
	}
	for _, name := range []string{"reserve", "charge", "ship"} {
		done, err := pawl.ActOn(ctx, name, echo, name)
		if err != nil {
			return "", err
		}
		receipt += done
	}
	if ended.Add(1); isChild {
		childResults.Start()
	}
	return receipt, nil
}

func replace(ctx context.Context, id string) (string, error) {
	if _, err := pawl.Receive[pawl.None](ctx, "arrived"); err != nil {
		return "", err
	}
	events.Stop()
	receipt, err := pawl.Delegate(ctx, "replacement", orders.Ref("for-"+id), orders.Run, true).Wait(ctx)
	childResults.Stop()
	return receipt, err
}

func roles() spawn.Roles { return spawn.Roles{"steady": role(steady), "flood": role(overload)} }

// role makes a process of a job. Its arguments are the URL of the engine, and the load.
func role(job func(context.Context, flood.Load) (flood.Result, error)) func([]string) error {
	return func(args []string) error {
		var l flood.Load
		if err := json.Unmarshal([]byte(args[1]), &l); err != nil {
			return err
		}
		ctx := context.Background()
		work = l.Work
		app, err := pawl.Open(ctx, args[0], pawl.Config{App: "main", Logger: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))})
		if err != nil {
			return err
		}
		pawl.RegisterWorkflow(app, orders, order)
		pawl.RegisterWorkflow(app, returns, replace)
		if err := app.Start(ctx); err != nil {
			return err
		}
		r, err := job(app.Context(ctx), l)
		if err != nil {
			return err
		}
		r.EventP99, r.ChildP99 = events.P99(), childResults.P99()
		return json.NewEncoder(os.Stdout).Encode(r)
	}
}

// steady measures the rate of 64 clients that wait for their results.
func steady(ctx context.Context, l flood.Load) (flood.Result, error) {
	var placed atomic.Int64
	load := measure.Load{Clients: 64, Duration: l.Duration, Untimed: true}
	r, err := load.Run(ctx, func(int, int) error {
		_, err := orders.Start(ctx, strconv.FormatInt(placed.Add(1), 10), false).Wait(ctx)
		return err
	})
	if err != nil {
		return flood.Result{}, err
	}
	rate := float64(r.Ops) / r.Took.Seconds()
	return flood.Result{Started: rate, Ended: rate, PeakMiB: memory.PeakMiB()}, nil
}

func overload(ctx context.Context, l flood.Load) (flood.Result, error) {
	for n := range l.Probes() {
		if err := returns.Start(ctx, strconv.Itoa(n), strconv.Itoa(n)).Err(); err != nil {
			return flood.Result{}, err
		}
	}
	hangsUntil = time.Now().Add(l.Hang)
	return l.Run(ctx, flood.System{
		Ended: &ended,
		Start: func(id string) error {
			err := orders.Start(ctx, id, false).Err()
			if errors.Is(err, pawl.ErrOverloaded) {
				return fmt.Errorf("%w: %w", flood.ErrRefused, err)
			}
			return err
		},
		Probe: func(n int) error {
			events.Start()
			if err := pawl.Offer(ctx, returns.Ref(strconv.Itoa(n)), "arrived", pawl.None{}); err != nil {
				return err
			}
			_, err := returns.Attach(ctx, strconv.Itoa(n)).Wait(ctx)
			return err
		},
	})
}
