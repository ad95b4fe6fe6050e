package local

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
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
		if _, there := f.overrides[name]; !there && x != (engine.Override{}) && len(f.overrides) >= mostOverrides {
			return 0, &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("operators have changed %d limits, which is the maximum: reset one", mostOverrides)}
		}
		w := newEncoder()
		defer w.free()
		w.call = o.as(ctx).call
		w.override(name, x)
		return o.e.recordOp(w, func(engine.Position) { f.override(name, x) })
	})
}

// override applies the op override.
func (f *flow) override(name string, o engine.Override) {
	if f.overrides[name] = o; o == (engine.Override{}) {
		delete(f.overrides, name)
	}
	if f.limiter != nil {
		f.limiter.override(name, o)
	}
}

func (f *flow) replayOverride(b []byte) error {
	name, o, err := decodeOverride(b)
	if err == nil {
		f.override(name, o)
	}
	return err
}

func (w *encoder) overrides(all map[string]engine.Override) {
	for _, name := range slices.Sorted(maps.Keys(all)) {
		w.override(name, all[name])
	}
}

func (w *encoder) override(name string, o engine.Override) {
	at := w.open(opOverride)
	w.str(1, name)
	w.uint(2, uint64(o.AtOnce))
	w.uint(3, uint64(o.Rate))
	w.uint(4, uint64(o.Per))
	w.uint(5, uint64(o.Each))
	w.flag(6, o.Paused)
	w.shut(at)
}

func decodeOverride(b []byte) (name string, o engine.Override, err error) {
	d := decoder{b: b}
	for d.next() {
		switch d.n {
		case 1:
			name = string(d.p)
		case 2:
			o.AtOnce = int(d.v)
		case 3:
			o.Rate = int(d.v)
		case 4:
			o.Per = time.Duration(d.v)
		case 5:
			o.Each = int(d.v)
		case 6:
			o.Paused = d.v != 0
		}
	}
	return name, o, d.err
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
