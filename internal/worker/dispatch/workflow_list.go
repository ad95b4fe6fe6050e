package dispatch

import (
	"context"
	"errors"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Invocations is engine.Operator.Invocations. A query for the run with one id reads only that run, however many runs there are.
func (c *Worker) Invocations(ctx context.Context, q engine.Query) iter.Seq2[engine.Info, error] {
	s := c.Session()
	if !q.OnlyRuns || q.ID == "" {
		return s.Operator().Invocations(ctx, q)
	}
	return func(yield func(engine.Info, error) bool) {
		in, err := s.Operator().Invocation(ctx, s.Origin().RunID(engine.Actor{Type: q.Type, ID: q.ID}))
		if err == nil && q.Selects(&in, s.Origin()) || err != nil && !errors.Is(err, engine.ErrNotFound) {
			yield(in, err)
		}
	}
}
