package local

import (
	"cmp"
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Settle implements engine.Operator.
func (o operator) Settle(ctx context.Context, id engine.ID, s engine.Settlement) error {
	if s.Step == "" {
		return o.hold(ctx, id)
	}
	s, err := s.Apart(ctx, o.e)
	if err != nil {
		return err
	}
	return o.act(ctx, func(f *flow.Flow) (engine.Position, error) {
		p, err := o.e.fetchWithCallers(id)
		if waiting := f.Requests[id]; waiting != nil && waiting.FindingAwaitsHost() {
			p = waiting
		}
		if err = cmp.Or(err, o.e.meets(ctx, p)); p == nil || err != nil {
			return 0, cmp.Or[error](err, &engine.Error{Code: engine.ErrNotFound, Invocation: id.String(), Err: errors.New(
				"only a parked action can be settled: first run the settle command with only the id (no step), which parks the action, and then ask the provider")})
		}
		w := record.NewEncoder()
		defer w.Free()
		w.Call = o.as(ctx).call
		stay, err := f.WriteSettlement(w, p, &s, engine.PersonOf(ctx))
		if err != nil {
			return 0, err
		}
		if !f.ResumesWith(p, &s) {
			return o.e.recordOp(w, func(at engine.Position) { f.ApplyProgress(w, at) })
		}
		return o.e.resumeWithCalls(w, p, p.Facts(), stay)
	})
}

// hold has the failing actions of an invocation park it. An attempt that is running ends first.
func (o operator) hold(ctx context.Context, id engine.ID) error {
	o.e.hearAll(ctx)
	return o.act(ctx, func(f *flow.Flow) (engine.Position, error) {
		p, err := o.e.findFor(ctx, id)
		switch {
		case p != nil && p.Status == flow.Parked:
			return o.holdParked(ctx, f, p)
		case p != nil && (p.Status == flow.Failed || p.FindingAwaitsHost()):
			return 0, err
		case p == nil || !p.HasFailingAction():
			return 0, cmp.Or[error](err, &engine.Error{Code: engine.ErrNotFound, Invocation: id.String(), Err: errors.New(
				"none of its actions is being retried, so there is nothing to settle. An undo, a called method or a child has its own id: " +
					"`pawl problems` lists the retrying and the parked invocations")})
		}
		if p, err = o.e.takeIn(p); err != nil {
			return 0, err
		}
		w := record.NewEncoder()
		defer w.Free()
		w.Call = o.as(ctx).call
		return o.e.recordTryNow(w, p, f.WriteHolds(w, p))
	})
}

func (o operator) holdParked(ctx context.Context, f *flow.Flow, p *flow.Pending) (engine.Position, error) {
	w := record.NewEncoder()
	defer w.Free()
	w.Call = o.as(ctx).call
	if f.WriteParkedHolds(w, p); w.Empty() {
		return 0, nil
	}
	return o.e.recordOp(w, func(at engine.Position) { f.ApplyProgress(w, at) })
}
