package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/dbos-inc/dbos-transact-golang/dbos"

	"github.com/pawl-go/pawl/internal/bench/internal/worker"
)

// paidOrder is the workflow of internal/bench/aged.
func paidOrder(c dbos.Context, _ string) (string, error) {
	reserved, err := echo(c, "reserve")
	if err != nil {
		return "", err
	}
	charged, err := echo(c, "charge")
	if err != nil {
		return "", err
	}
	payment, err := dbos.Recv[string](c, "payment", worker.Patience)
	if err != nil {
		return "", err
	}
	shipped, err := echo(c, "ship")
	return reserved + charged + payment + shipped, err
}

// launch hosts a workflow, with the default settings of DBOS.
func launch[In, Out any](ctx context.Context, url string, workflow dbos.Workflow[In, Out]) (dbos.Context, error) {
	c, err := dbos.NewContext(ctx, dbos.Config{
		AppName: "bench", DatabaseURL: url, ExecutorID: fmt.Sprint("worker-", os.Getpid()), Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return nil, fmt.Errorf("open dbos: %w", err)
	}
	dbos.RegisterWorkflow(c, workflow)
	if err := dbos.Launch(c); err != nil {
		return nil, fmt.Errorf("launch dbos: %w", err)
	}
	return c, nil
}

// work is a worker of internal/bench/aged.
func work(ctx context.Context, url string) error {
	c, err := launch(ctx, url, paidOrder)
	if err != nil {
		return err
	}
	defer dbos.Shutdown(c, time.Second)
	return worker.Serve(ctx, func(id string) (func() (string, error), error) {
		run, err := dbos.RunWorkflow(c, paidOrder, "", dbos.WithWorkflowID(id))
		return func() (string, error) {
			if err := dbos.Send(c, id, worker.Payment, "payment"); err != nil {
				return "", err
			}
			return run.GetResult()
		}, err
	})
}
