package local

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/compressed"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// compressResults gives the record in w the compressed forms of the large results of an attempt's progress, which may be nil. It makes
// those that the sender has not made, except for results that are on record already: an attempt repeats those that it has sent lazily.
// A reference to a large value stays plain, since the sweep has to see it. mu is not held.
func (e *Engine) compressResults(w *record.Encoder, by engine.Attempt, g *engine.Progress) {
	if g == nil {
		return
	}
	for i := range g.Results {
		if r := &g.Results[i]; r.Compressed.IsOf(r.Outcome.Value) && !large.MayBeIn(r.Outcome.Value) {
			w.UseCompressed(r.Compressed)
		}
	}
	from := e.set.disk.LargeValuesFrom
	isLeft := func(r engine.Result) bool {
		return r.Note == 0 && compressed.IsLarge(r.Outcome.Value, from) && !large.MayBeIn(r.Outcome.Value) && !r.Compressed.IsOf(r.Outcome.Value)
	}
	if !slices.ContainsFunc(g.Results, isLeft) {
		return
	}
	var values [][]byte
	e.mu.read(func() {
		p := e.mu.flow.Requests[by.ID]
		for _, r := range g.Results {
			if p == nil || !isLeft(r) {
				continue
			}
			if k := p.KeptOf(r.ID); k == nil || k.Outcome == nil {
				values = append(values, r.Outcome.Value)
			}
		}
	})
	for _, value := range values {
		w.UseCompressed(compressed.Of(value, from != 0))
	}
}
