package engine

import (
	"context"
	"slices"
	"sync"
)

// Gaps lists the shards that the lists and reports of one view have left out. Without Gaps in its context, an operator needs the answer of
// each shard, as any decision from its answer does. It is safe for concurrent use.
type Gaps struct {
	mu      sync.Mutex
	shards  []int
	changed func(shards []int)
}

type gapsKey struct{}

// WithGaps returns a context with which an operator leaves out the shards that do not answer. Changed, which may be nil, gets all of
// them whenever there is a further one.
func WithGaps(ctx context.Context, changed func(shards []int)) context.Context {
	return context.WithValue(ctx, gapsKey{}, &Gaps{changed: changed})
}

// GapsOf returns the gaps of a context, or nil.
func GapsOf(ctx context.Context) *Gaps {
	g, _ := ctx.Value(gapsKey{}).(*Gaps)
	return g
}

// Add notes that a shard is left out.
func (g *Gaps) Add(shard int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if i, known := slices.BinarySearch(g.shards, shard); !known {
		if g.shards = slices.Insert(g.shards, i, shard); g.changed != nil {
			g.changed(g.shards)
		}
	}
}

// Has reports whether a shard is left out. The gaps may be nil.
func (g *Gaps) Has(shard int) bool {
	if g == nil {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.Contains(g.shards, shard)
}
