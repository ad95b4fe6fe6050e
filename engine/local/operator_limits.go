package local

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
)

// mostOverrides bounds the overrides of limits, which are all in the marker of a checkpoint.
const mostOverrides = perHold

// SetLimit implements engine.Operator.
func (o operator) SetLimit(ctx context.Context, name string, x engine.Override) error {
	if err := new(x.Apply(engine.Limit{Name: name, Share: "any"})).Check(); err != nil {
		return err
	}
	return o.act(ctx, func(f *flow) (engine.Position, error) {
		if _, there := f.limits.overrides[name]; !there && x != (engine.Override{}) && len(f.limits.overrides) >= mostOverrides {
			return 0, &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("operators have changed %d limits, which is the maximum: reset one", mostOverrides)}
		}
		w := record.NewEncoder()
		defer w.Free()
		w.Call = o.as(ctx).call
		w.Override(name, x)
		return o.e.recordOp(w, func(engine.Position) { f.limits.override(name, x) })
	})
}

// limits describes the limits, and names the invocations that wait for them.
func (e *Engine) limits() *report.Limits {
	r, all := e.limiter, []report.Limit{}
	r.mu.Lock()
	for _, l := range r.limits {
		all = append(all, l.Use(r.now()))
	}
	r.mu.Unlock()
	slices.SortFunc(all, func(a, b report.Limit) int { return cmp.Compare(a.Name, b.Name) })
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, l := range all {
		for i, w := range l.Waiters {
			if id, _ := engine.ParseID(w.ID); e.mu.f.reqs[id] != nil {
				l.Waiters[i].Name = report.NameOf(e.mu.f.reqs[id].req)
			}
			e.rest()
		}
	}
	return &report.Limits{Items: all}
}
