package pawl

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// reading is a call of a read-only method that runs beside its caller. Its goroutine ends with
// the context of the call at the latest.
type reading struct {
	of   request
	done chan struct{} // closed when the fields below are set
	o    *engine.Outcome
	err  error
	// called replaces o and err if the method turns out not to be read-only any more.
	called *dispatch.Wait
}

// read begins a reading. It copies r.
func (r request) read(ctx context.Context) *reading {
	g := &reading{of: r, done: make(chan struct{})}
	read := r.reader() // a workflow names the call now
	go func() {
		defer close(g.done)
		g.o, g.err = hooked(ctx, r, OpCall, func(_ *request, ctx context.Context) (*engine.Outcome, error) { return read(ctx) })
		if errors.Is(g.err, ErrNoMethod) { // it is no longer read-only
			r.readOnly = false
			g.called, g.err = r.send(ctx)
		}
		g.err = r.about(g.err)
	}()
	return g
}

// wait returns the outcome. If ctx ends, only the wait ends.
func (g *reading) wait(ctx context.Context) (*engine.Outcome, error) {
	select {
	case <-g.done:
	case <-ctx.Done():
		return nil, g.of.about(context.Cause(ctx))
	}
	if g.called != nil {
		return g.called.Outcome(ctx)
	}
	return g.o, g.err
}
