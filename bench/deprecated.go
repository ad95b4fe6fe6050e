package bench

import (
	"context"

	"github.com/pawl-go/pawl"
)

// Order is an actor that runs the actions of [JobOrder].
//
// Deprecated: use [Call] with [JobOrder], which runs a workflow.
type Order struct{ receipt pawl.Value[string] }

// Place runs the three actions, and returns their joined results.
func (o *Order) Place(ctx context.Context, in pawl.None) (receipt string, err error) {
	if receipt, err = runOrder(ctx, in); err == nil {
		o.receipt.Set(ctx, receipt)
	}
	return receipt, err
}
