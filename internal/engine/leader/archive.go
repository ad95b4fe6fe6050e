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

func (e *Engine) setKept(kept *local.Shared) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.kept = kept
}
