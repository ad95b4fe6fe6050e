package pawltest

import (
	"context"

	"github.com/pawl-go/pawl"
)

const (
	// BeforeSync is the step at which pawl.Sync is about to record.
	//
	// Deprecated: Use pawl.Act, with [BeforeAction].
	BeforeSync Step = "sync"
	// AfterSync is the step at which pawl.Sync has recorded.
	//
	// Deprecated: Use pawl.Act, with [AfterResult].
	AfterSync Step = "synced"
)

// Start starts a worker.
//
// Deprecated: Use [World.Component].
func (w *World) Start(open func(ctx context.Context, engine string) (*pawl.App, error)) *Component {
	w.Helper()
	return w.Component(open)
}
