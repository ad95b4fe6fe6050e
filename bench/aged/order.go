package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/bench/internal/worker"
	_ "github.com/pawl-go/pawl/engine/postgres"
)

const orders pawl.Workflow[pawl.None, string] = "order"

func echo(_ context.Context, text string) (string, error) { return text, nil }

func order(ctx context.Context, _ pawl.None) (string, error) {
	reserved, err := pawl.ActOn(ctx, "reserve", echo, "reserve")
	if err != nil {
		return "", err
	}
	charged, err := pawl.ActOn(ctx, "charge", echo, "charge")
	if err != nil {
		return "", err
	}
	payment, err := pawl.Receive[string](ctx, "payment", pawl.Within(worker.Patience))
	if err != nil {
		return "", err
	}
	shipped, err := pawl.ActOn(ctx, "ship", echo, "ship")
	return reserved + charged + payment + shipped, err
}

// work is Pawl's worker in Go. Its argument is the URL of the engine.
func work(args []string) error {
	ctx := context.Background()
	warnings := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
	app, err := pawl.Open(ctx, args[0], pawl.Config{App: "main", Component: fmt.Sprint("worker-", os.Getpid()), Logger: warnings})
	if err != nil {
		return err
	}
	defer app.Close()
	pawl.Edition(app, 2)
	pawl.RegisterWorkflow(app, orders, order)
	if err := app.Start(ctx); err != nil {
		return err
	}
	ctx = app.Context(ctx)
	return worker.Serve(ctx, func(id string) (func() (string, error), error) {
		run := orders.Start(ctx, id, pawl.None{})
		return func() (string, error) {
			if err := pawl.Offer(ctx, orders.Ref(id), "payment", worker.Payment); err != nil {
				return "", err
			}
			return run.Wait(ctx)
		}, run.Err()
	})
}
