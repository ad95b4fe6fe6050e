package pawl

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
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
	step   *dispatch.Reading // nil outside of workflows
}

// read begins a reading. It copies r.
func (r request) read(ctx context.Context) *reading {
	g := &reading{of: r, done: make(chan struct{})}
	if run := r.run(); run != nil {
		step, err := run.Read(r.call)
		if g.err = r.about(err); err == nil {
			g.step = step
		}
		if err != nil || step.Recorded() {
			close(g.done)
			return g
		}
	}
	go func() {
		defer close(g.done)
		g.o, g.err = hooked(ctx, r, OpCall, func(_ *request, ctx context.Context) (*engine.Outcome, error) { return r.comp.Read(ctx, r.call) })
		if errors.Is(g.err, ErrNoMethod) && g.step == nil { // it is no longer read-only
			r.readOnly = false
			g.called, g.err = r.send(ctx)
		}
		g.err = r.about(g.err)
	}()
	return g
}

// wait returns the outcome. If ctx ends, only the wait ends.
func (g *reading) wait(ctx context.Context) (*engine.Outcome, error) {
	if g.step == nil {
		return g.result(ctx)
	}
	if g.called == nil {
		o, err := g.step.Await(g.result).Outcome(ctx)
		if !errors.Is(err, ErrNoMethod) {
			return o, err
		}
		g.of.readOnly = false
		if g.called, err = g.of.send(ctx); err != nil {
			return nil, err
		}
	}
	return g.called.Outcome(ctx)
}

func (g *reading) result(ctx context.Context) (*engine.Outcome, error) {
	select {
	case <-g.done:
	case <-ctx.Done():
		return nil, g.of.describe(context.Cause(ctx))
	}
	if g.called != nil {
		return g.called.Outcome(ctx)
	}
	return g.o, g.err
}
