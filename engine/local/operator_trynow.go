package local

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// TryNow implements engine.Operator.
func (o operator) TryNow(ctx context.Context, id engine.ID) error {
	o.e.hearAll(ctx)
	return o.act(ctx, func(f *flow) (engine.Position, error) {
		p, now := f.reqs[id], o.e.set.Now()
		if p == nil || p.status != inFlow || p.setback == nil {
			return 0, &engine.Error{Code: engine.ErrNotFound, Invocation: id.String(), Err: errors.New("nothing that is retrying has this id")}
		}
		at, err := o.e.recordProgress(o.as(ctx).call, record.OpResult, &record.ProgressOp{Invocation: id, When: now, Due: now, Kind: record.TriesNow})
		if err == nil && p.hosted() {
			p.component.handler.TryNow(p.req)
		}
		return at, err
	})
}
