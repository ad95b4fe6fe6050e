package local

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// An erasure ends the owners of large values, and the sweep deletes their chunks later, with all others that have no owner. So the marks
// stay until then. A further mark then makes each host rewrite its store once more.

// chunkErasure stands for the marks from a record on. Their chunks have had no owner since a time.
type chunkErasure struct {
	from  engine.Position
	since time.Time
}

// noteErasedChunks is called when the store has the erasures behind one record and up to another.
func (e *Engine) noteErasedChunks(behind, upto engine.Position) {
	x := &e.eraser
	if upto != x.ownMark && (e.st.HasChunks() || e.packs != nil) {
		x.chunks = append(x.chunks, chunkErasure{behind + 1, e.set.Now()})
	}
}

// eraseChunks returns the record before which no mark waits for chunks, or done if that is earlier.
func (e *Engine) eraseChunks(ctx context.Context, done engine.Position) (engine.Position, error) {
	x := &e.eraser
	swept := len(x.chunks)
	if swept == 0 {
		return done, nil
	}
	for oldest, err := range e.st.Unowned() {
		if err != nil {
			return 0, err
		}
		for swept > 0 && !oldest.Used.After(x.chunks[swept-1].since) {
			swept--
		}
		break
	}
	if swept > 0 {
		if err := e.rewriteWithoutChunks(ctx); err != nil {
			return 0, err
		}
	}
	if x.chunks = x.chunks[swept:]; len(x.chunks) > 0 {
		done = min(done, x.chunks[0].from)
	}
	return done, nil
}

func (e *Engine) rewriteWithoutChunks(ctx context.Context) error {
	if err := e.purgePacks(ctx); err != nil || !e.st.HasChunks() {
		return err
	}
	e.eraser.ownMark = engine.Position(e.last.Load())
	return e.mark([]ledger.ErasureMark{ledger.InvocationMark(engine.ID{})}, e.eraser.ownMark) // it hides nothing
}
