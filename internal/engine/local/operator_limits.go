package local

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/limiter"
	"github.com/pawl-go/pawl/internal/engine/local/internal/places"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
)

// mostOverrides bounds the overrides of limits, which are all in the marker of a checkpoint.
const mostOverrides = flow.PerHold

// SetLimit implements engine.Operator.
func (o operator) SetLimit(ctx context.Context, name string, x engine.Override) error {
	if err := new(x.Apply(engine.Limit{Name: name, Share: "any"})).Check(); err != nil {
		return err
	}
	return o.act(ctx, func(f *flow.Flow) (engine.Position, error) {
		if _, there := f.Limits.Overrides[name]; !there && x != (engine.Override{}) && len(f.Limits.Overrides) >= mostOverrides {
			return 0, &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("operators have changed %d limits, which is the maximum: reset one", mostOverrides)}
		}
		w := record.NewEncoder()
		defer w.Free()
		w.Call = o.as(ctx).call
		w.Override(name, x)
		return o.e.recordOp(w, func(engine.Position) {
			f.Limits.Override(name, x)
			f.Alarm() // places may be free
		})
	})
}

// limits describes the limits, and names the invocations that wait for them.
func (e *Engine) limits() *report.Limits {
	all := e.limiter.Uses()
	e.mu.Lock()
	defer e.mu.endRead()
	for _, l := range all {
		for i, w := range l.Waiters {
			if id, _ := engine.ParseID(w.ID); e.mu.flow.Requests[id] != nil {
				l.Waiters[i].Name = report.NameOf(e.mu.flow.Requests[id].Request)
			}
			e.shareMutex()
		}
	}
	return &report.Limits{Items: e.withRunLimits(all)}
}

// withRunLimits adds the limits on open runs to those of the limiter, which also lists each name that an operator has changed. mu is held, and shared.
func (e *Engine) withRunLimits(all []report.Limit) []report.Limit {
	f := e.mu.flow
	for _, name := range f.NamesOfRunLimits() {
		all = slices.DeleteFunc(all, func(l report.Limit) bool { return l.Code == engine.Limit{Name: name} && l.Running+l.Waiting == 0 })
		all = append(all, cmp.Or(f.Limits.OpenRuns, places.New(f)).Use(name, e.set.Now(), e.shareMutex))
	}
	slices.SortStableFunc(all, func(x, y report.Limit) int { return cmp.Compare(x.Name, y.Name) })
	return all
}

// openLimiter gives the flow its limiter, before the epoch begins.
func (e *Engine) openLimiter() {
	f := e.mu.flow
	var unknown time.Time
	if f.LastSession > 0 {
		unknown = e.set.Now()
	}
	e.limiter = limiter.New(e.set.Now, unknown, f.Limits.Overrides)
	f.Limits.Limiter = e.limiter
}
