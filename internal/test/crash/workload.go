package crash

import (
	"context"

	"github.com/pawl-go/pawl"
)

// Workload is an application for a run in which the callers survive, and only other processes
// are killed (internal/test/failover). Its contexts belong to a worker of the application.
type Workload struct {
	Unit     string // name of its units, in the plural
	Units    int    // maximum number of units
	Register func(app *pawl.App, opts ...pawl.TypeOption)
	Prepare  func(ctx context.Context) error // called before the first unit; may be nil
	// Do submits a unit without an idempotency key, and waits for its answer.
	Do func(ctx context.Context, unit int) error
	// Audit returns the differences between the state and the expected one after the first units.
	Audit func(ctx context.Context, units int) (differences []string, err error)
}
