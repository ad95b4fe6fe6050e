package local

import (
	"cmp"
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// meets returns an error unless p meets the engine.Condition of an act. p may be nil. mu is held.
func (e *Engine) meets(ctx context.Context, p *flow.Pending) error {
	c := engine.ConditionOf(ctx)
	if c == nil || p == nil {
		return nil
	}
	in := e.mu.flow.Brief(p, e.set.Now())
	if c.Query.At != "" {
		p.DescribeSteps(&in, e.origin)
	}
	return c.Check(&in, e.origin)
}

// findFor is find for an act. It checks the condition before the act loads a stored invocation. mu is held.
func (e *Engine) findFor(ctx context.Context, id engine.ID) (*flow.Pending, error) {
	p, err := e.find(id)
	if err = cmp.Or(err, e.meets(ctx, p)); err != nil {
		return nil, err
	}
	return p, nil
}
