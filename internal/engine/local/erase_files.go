package local

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/queue"
)

// hasOnlyCopy reports whether the engine's directory is the only place with its data.
func (e *Engine) hasOnlyCopy() bool { return e.copied == nil && e.set.shared == nil }

// erasePause is the time between two rounds of eraseFiles. It lets many erasures share the work.
func (s *settings) erasePause() time.Duration {
	return min(max(s.retain/2, time.Second), 5*time.Minute)
}

// eraser is the progress of this host in removing erased data from its files. One round runs at a time.
type eraser struct {
	compacted engine.Position // the store has nothing that is erased up to this record
	rewritten engine.Position // the journal and the history have nothing that is erased up to this record
	isNoted   atomic.Bool     // the file erasureNoteName exists

	chunks  []chunkErasure  // the oldest first
	ownMark engine.Position // see rewriteWithoutChunks
}

// keepErasing calls round while there are marks, until ctx ends. It sets no timer while there are none.
func (e *Engine) keepErasing(ctx context.Context, round func(context.Context) error) {
	for {
		for e.erased.Newest() != 0 {
			if err := round(ctx); err != nil && ctx.Err() == nil {
				e.again.Warn("local engine: erased data stays in the files for now", "dir", e.set.dir, "error", err)
			}
			select {
			case <-ctx.Done():
				return
			case <-time.After(e.set.erasePause()):
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-e.erasing:
		}
	}
}

// eraseAsLeader is one round. It ends the cycle of the newest erasure, so that its retention begins. It removes the marks when no
// journal and no history has their records any more.
func (e *Engine) eraseAsLeader(ctx context.Context) error {
	last := e.erased.Newest()
	if last > e.eraser.compacted {
		if err := e.endCycle(last); err != nil {
			return err
		}
	}
	before := e.eraser.compacted
	done, err := e.eraseFiles(ctx, last, e.checkpoint)
	if e.eraser.compacted > before {
		e.noteErasedChunks(before, last)
	}
	if err == nil {
		done, err = e.eraseChunks(ctx, done)
	}
	if err != nil {
		return err
	}
	if segments := e.past.Segments(); !e.hasOnlyCopy() && len(segments) > 0 { // a shelf's history is not rewritten, and a standby may be away
		done = min(done, engine.Position(queue.NewIndex(segments[0].Cycle, 0)))
	}
	return errors.Join(e.dropErasureNote(), e.mark(e.erased.Before(done), 0))
}

// eraseFiles rewrites the store for the marks up to a record, and the history for those whose cycles the journal has deleted. It returns
// the record before which all marks are done.
func (e *Engine) eraseFiles(ctx context.Context, upto engine.Position, checkpoint func() error) (done engine.Position, _ error) {
	x := &e.eraser
	if upto > x.compacted {
		if err := checkpoint(); err != nil {
			return 0, err
		}
		if err := e.compactStore(ctx); err != nil {
			return 0, err
		}
		x.compacted = upto
	}
	if err := checkpoint(); err != nil { // it deletes the cycles whose retention is over
		return 0, err
	}
	defer e.saver.exclude()()
	done = min(engine.Position(e.log.First()), x.compacted+1)
	if newest := e.erased.NewestBefore(done); newest > x.rewritten && e.set.shared == nil {
		if err := e.past.Rewrite(ctx, func(at queue.Index, rec []byte) []byte { return e.erased.Strip(rec, engine.Position(at)) }); err != nil {
			return 0, err
		}
		x.rewritten = newest
	}
	return done, nil
}

// endCycle lets the journal continue in a later cycle than that of a record, unless the journal is in another system.
func (e *Engine) endCycle(of engine.Position) error {
	if q, ok := e.log.(interface{ Roll() error }); ok && e.set.shared == nil && e.log.Last().Cycle() == queue.Index(of).Cycle() {
		if err := q.Roll(); err != nil {
			return err
		}
	}
	_, err := e.recordProof() // for the marker of the next checkpoint
	return err
}

// compactStore rewrites the files of the store without deleted values, and removes the earlier states, which
// share the old files. The next checkpoint makes a new earlier state.
func (e *Engine) compactStore(ctx context.Context) error {
	if e.st.DB.Metrics().Snapshots.Count > 0 {
		return errors.New("a backup is reading the store")
	}
	if err := e.st.Purge(ctx, e.set.erasePause()); err != nil {
		return err
	}
	defer e.saver.exclude()()
	return e.earlier.RemoveAll()
}

// loadErased reads the marks, before the engine serves or stands by.
func (e *Engine) loadErased() error {
	for c, err := range e.ledger.Erasures() {
		if err != nil {
			return err
		}
		e.erased.Set([]ledger.ErasureMark{c.Mark}, c.UpTo)
		e.wakeEraser()
	}
	return nil
}

// wakeEraser tells keepErasing of new marks.
func (e *Engine) wakeEraser() { signal(e.erasing) }
