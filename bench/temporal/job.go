package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"sync/atomic"
	"time"

	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/workflow"

	"github.com/pawl-go/pawl/bench/measure"
)

// counter is a workflow for one key. Each call is an update, which returns the new value.
func counter(ctx workflow.Context, n int64) error {
	err := workflow.SetUpdateHandler(ctx, "add", func(_ workflow.Context, amount int64) (int64, error) {
		n += amount
		return n, nil
	})
	if err != nil {
		return err
	}
	if err := workflow.Await(ctx, func() bool { return workflow.GetInfo(ctx).GetContinueAsNewSuggested() }); err != nil {
		return err
	}
	return workflow.NewContinueAsNewError(ctx, counter, n)
}

// counters starts the workflows of all keys, so that they are in the worker's cache, and returns the operation
// that adds to one.
func (s *server) counters(ctx context.Context, clients, keys int) (operation, error) {
	var next atomic.Int64
	_, err := measure.Load{Clients: min(keys, 16), Ops: keys, Warm: -1, Untimed: true}.Run(ctx, func(int, int) error {
		key := strconv.FormatInt(next.Add(1)-1, 10)
		if _, err := s.client.ExecuteWorkflow(ctx, client.StartWorkflowOptions{ID: key, TaskQueue: taskQueue}, counter, int64(0)); err != nil {
			return err
		}
		return s.add(ctx, key)
	})
	if err != nil {
		return nil, fmt.Errorf("start the counters: %w", err)
	}
	random := make([]*rand.Rand, clients)
	for i := range random {
		random[i] = rand.New(rand.NewPCG(1, uint64(i)))
	}
	return func(ctx context.Context, c int) error { return s.add(ctx, strconv.Itoa(random[c].IntN(keys))) }, s.settle(ctx)
}

func (s *server) add(ctx context.Context, key string) error {
	update, err := s.client.UpdateWorkflow(ctx, client.UpdateWorkflowOptions{
		WorkflowID: key, UpdateName: "add", Args: []any{1}, WaitForStage: client.WorkflowUpdateStageCompleted,
	})
	var n int64
	if err == nil {
		err = update.Get(ctx, &n)
	}
	if err == nil && n < 1 {
		return fmt.Errorf("counter %s answered %d", key, n)
	}
	return err
}

// step is an activity that does nothing.
func step(_ context.Context, name string) (string, error) { return name, nil }

// order runs three activities. The results of local ones are recorded together, at the end of the workflow
// task: a crash repeats all three.
func order(ctx workflow.Context, local bool) (receipt string, err error) {
	ctx = workflow.WithActivityOptions(ctx, workflow.ActivityOptions{StartToCloseTimeout: time.Minute})
	ctx = workflow.WithLocalActivityOptions(ctx, workflow.LocalActivityOptions{StartToCloseTimeout: time.Minute})
	execute := workflow.ExecuteActivity
	if local {
		execute = workflow.ExecuteLocalActivity
	}
	for _, name := range []string{"reserve", "charge", "ship"} {
		var done string
		if err := execute(ctx, step, name).Get(ctx, &done); err != nil {
			return "", err
		}
		receipt += done
	}
	return receipt, nil
}

// orders returns the operation that runs a new order to its end.
func (s *server) orders(local bool) operation {
	return func(ctx context.Context, _ int) error {
		run, err := s.client.ExecuteWorkflow(ctx, client.StartWorkflowOptions{TaskQueue: taskQueue, EnableEagerStart: true}, order, local)
		var receipt string
		if err == nil {
			err = run.Get(ctx, &receipt)
		}
		if err == nil && receipt != "reservechargeship" {
			return fmt.Errorf("an order has the receipt %q", receipt)
		}
		return err
	}
}
