// Package order has the workflow that internal/bench/aged times and internal/bench/internal/cost counts: three actions and one event.
package order

import (
	"context"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/bench/internal/worker"
)

// Workflow is the name under which Run is registered.
const Workflow pawl.Workflow[pawl.None, string] = "order"

func echo(_ context.Context, text string) (string, error) { return text, nil }

// Run is the code of an order. It waits for the event "payment".
func Run(ctx context.Context, _ pawl.None) (string, error) {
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
