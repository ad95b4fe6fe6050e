package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"sync/atomic"

	"github.com/dbos-inc/dbos-transact-golang/dbos"

	"github.com/pawl-go/pawl/internal/bench/internal/flood"
)

var ended atomic.Int64

func countedOrder(c dbos.Context, in string) (string, error) {
	receipt, err := order(c, in)
	if err == nil {
		ended.Add(1)
	}
	return receipt, err
}

// takeFlood runs a load of internal/bench/overload, and prints its result.
func takeFlood(ctx context.Context, url, load string) error {
	var l flood.Load
	if err := json.Unmarshal([]byte(load), &l); err != nil {
		return fmt.Errorf("--flood: %w", err)
	}
	c, err := launch(ctx, url, countedOrder)
	if err != nil {
		return err
	}
	r, err := l.Run(ctx, flood.System{Ended: &ended, Start: func(id string) error {
		_, err := dbos.RunWorkflow(c, countedOrder, "", dbos.WithWorkflowID(id))
		return err
	}})
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(r)
}
