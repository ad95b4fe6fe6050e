package counter

import (
	"context"
	"fmt"

	"github.com/pawl-go/pawl"
)

// The jobs of Call.
const (
	JobCounter = "counter" // add to a counter, and return the new value
	JobOrder   = "order"   // a workflow runs three actions that do nothing, and returns their results
)

// orderWorkflow is the workflow of JobOrder.
const orderWorkflow pawl.Workflow[pawl.None, string] = "order"

// runOrder runs the three actions, and returns their joined results.
func runOrder(ctx context.Context, _ pawl.None) (receipt string, err error) {
	for _, step := range []string{"reserve", "charge", "ship"} {
		done, err := pawl.Act(ctx, step, func(context.Context) (string, error) { return step, nil })
		if err != nil {
			return "", err
		}
		receipt += done
	}
	return receipt, nil
}

// place places the nth order of a client.
func place(ctx context.Context, client, n int) error {
	receipt, err := pawl.Call(ctx, orderWorkflow.Ref(fmt.Sprint(client, "-", n)), orderWorkflow.Run, pawl.None{})
	if err == nil && receipt != "reservechargeship" {
		return fmt.Errorf("an order has the receipt %q", receipt)
	}
	return err
}
