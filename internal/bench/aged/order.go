package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/postgres"
	"github.com/pawl-go/pawl/internal/bench/internal/order"
	"github.com/pawl-go/pawl/internal/bench/internal/worker"
)

// work is Pawl's worker in Go. Its argument is the URL of the engine.
func work(args []string) error {
	ctx := context.Background()
	warnings := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
	app, err := pawl.Open(ctx, args[0], pawl.Config{App: "main", Component: fmt.Sprint("worker-", os.Getpid()), Logger: warnings})
	if err != nil {
		return err
	}
	defer app.Close()
	pawl.RegisterWorkflow(app, order.Workflow, order.Run)
	if err := app.Start(ctx); err != nil {
		return err
	}
	ctx = app.Context(ctx)
	return worker.Serve(ctx, func(id string) (func() (string, error), error) {
		run := order.Workflow.Start(ctx, id, pawl.None{})
		return func() (string, error) {
			if err := pawl.Offer(ctx, order.Workflow.Ref(id), "payment", worker.Payment); err != nil {
				return "", err
			}
			return run.Wait(ctx)
		}, run.Err()
	})
}
