package local

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// compressResults compresses the large results of an attempt's progress, which may be nil, for the record in w. It leaves out the
// results that are on record already, since an attempt repeats those that it has sent lazily. mu is not held.
func (e *Engine) compressResults(w *record.Encoder, by engine.Attempt, g *engine.Progress) {
	from := e.set.disk.LargeValuesFrom
	isLarge := func(r engine.Result) bool { return record.Compresses(&r, from) }
	if g == nil || !slices.ContainsFunc(g.Results, isLarge) || !e.mayWrite(record.OpCompressed) {
		return
	}
	var values [][]byte
	e.mu.read(func() {
		p := e.mu.flow.Requests[by.ID]
		for _, r := range g.Results {
			if p == nil || !isLarge(r) {
				continue
			}
			if k := p.KeptOf(r.ID); k == nil || k.Outcome == nil {
				values = append(values, r.Outcome.Value)
			}
		}
	})
	for _, value := range values {
		w.Compress(value, from != 0)
	}
}
