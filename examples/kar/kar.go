// Package kar has actors that show the ideas of the paper "Reliable Actors with Retry
// Orchestration": a latch, and a caller whose callee calls back. The paper's
// accumulator is in examples/counter. docs/coming-from/kar.md explains them.
package kar

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl"
)

// Note is called with each event of a method. It returns at once, except where a
// demonstration stops the method.
type Note func(ctx context.Context, format string, args ...any)

// Open opens the application on an engine, and starts it with the given actor types.
func Open(ctx context.Context, engine string, note Note, types ...func(*pawl.App, Note)) (*pawl.App, error) {
	app, err := pawl.Open(ctx, engine, pawl.Config{App: "kar"})
	if err != nil {
		return nil, fmt.Errorf("open application: %w", err)
	}
	for _, register := range types {
		register(app, note)
	}
	if err := app.Start(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("start application: %w", err), app.Close())
	}
	return app, nil
}
