package leader

import (
	"context"
	"errors"
	"iter"

	"github.com/pawl-go/pawl/internal/engine/local"
)

// Import fills an empty engine with a copy, as engine.Archive describes. This process must be the leader.
func (e *Engine) Import(ctx context.Context, records iter.Seq2[[]byte, error]) error {
	e.mu.Lock()
	kept := e.kept
	e.mu.Unlock()
	if kept == nil {
		return errors.New("import: another process is the leader of this engine: restore into one that was never used")
	}
	return kept.Import(ctx, records)
}

// CheckChunks is local.Engine.CheckChunks if this process is the leader, for tests.
func (e *Engine) CheckChunks() error {
	e.mu.Lock()
	kept := e.kept
	e.mu.Unlock()
	if kept == nil || kept.Err() != nil {
		return nil //nolint:nilerr // an engine that has stopped no longer leads
	}
	return kept.CheckChunks()
}

// CheckChunks is that of each shard.
func (s *Shards) CheckChunks() error {
	errs := make([]error, len(s.opened))
	s.eachOpen(func(shard int, e *Engine) { errs[shard] = e.CheckChunks() })
	return errors.Join(errs...)
}

func (e *Engine) setKept(kept *local.Shared) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.kept = kept
}
