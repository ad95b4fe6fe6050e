package local

import (
	"cmp"
	"errors"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/queue"
)

// ownsFiles reports whether the engine's directory is the only place with its data.
func (e *Engine) ownsFiles() bool { return e.copied == nil && e.set.shared == nil }

// longestRetention is the longest time for which a cycle of the journal is kept after its end.
func (s *settings) longestRetention() time.Duration { return max(s.retain, s.keys) }

// erasePause is the time between two rounds of eraseFiles. It lets many erasures share the work.
func (s *settings) erasePause() time.Duration {
	return min(max(s.longestRetention()/2, time.Second), 5*time.Minute)
}

// keepErasing removes erased data from the files, until the engine is closed. It sets no timer while there are no marks.
func (e *Engine) keepErasing() {
	var compacted engine.Position // the store has nothing that is erased up to this record
	for {
		select {
		case <-e.quit:
			return
		case <-e.erasing:
		}
		for e.erased.Newest() != 0 {
			if err := e.eraseFiles(&compacted); err != nil && !e.hurried() {
				e.again.Warn("local engine: erased data stay in the files for now", "dir", e.set.dir, "error", err)
			}
			select {
			case <-e.quit:
				return
			case <-time.After(e.set.erasePause()):
			}
		}
	}
}

// eraseFiles is one round. It ends the cycle of the newest erasure, so that its retention begins, and rewrites
// the store. Marks whose cycles the journal has deleted are applied to the history, and removed.
func (e *Engine) eraseFiles(compacted *engine.Position) error {
	if last := e.erased.Newest(); last > *compacted {
		if err := cmp.Or(e.endCycle(last), e.checkpoint()); err != nil {
			return err
		}
		if err := e.compactStore(); err != nil {
			return err
		}
		*compacted = last
	}
	if err := e.checkpoint(); err != nil { // it deletes the cycles whose retention is over
		return err
	}
	defer e.saver.exclude()()
	gone := engine.Position(e.log.First())
	if segments := e.past.Segments(); !e.ownsFiles() && len(segments) > 0 { // such a history is not rewritten
		gone = engine.Position(queue.NewIndex(segments[0].Cycle, 0))
	}
	marks := e.erased.Before(min(gone, *compacted+1))
	if marks == nil {
		return nil
	}
	if e.ownsFiles() {
		err := e.past.Rewrite(e.lease.patience, func(at queue.Index, rec []byte) []byte { return e.erased.Strip(rec, engine.Position(at)) })
		if err != nil {
			return err
		}
	}
	return e.mark(marks, 0)
}

// endCycle lets the journal go on in a later cycle than that of a record, if the journal is the engine's own.
func (e *Engine) endCycle(of engine.Position) error {
	if q, ok := e.log.(alone); ok && q.Last().Cycle() == queue.Index(of).Cycle() {
		if err := q.Roll(); err != nil {
			return err
		}
	}
	_, err := e.recordProof() // for the marker of the next checkpoint
	return err
}

// compactStore rewrites the files of the store without deleted values, and removes the earlier states, which
// share the old files. The next checkpoint makes a new earlier state.
func (e *Engine) compactStore() error {
	if e.st.DB.Metrics().Snapshots.Count > 0 {
		return errors.New("a backup is reading the store")
	}
	if err := e.st.Purge(e.lease.patience, e.set.erasePause()); err != nil {
		return err
	}
	defer e.saver.exclude()()
	return e.earlier.RemoveAll()
}

// loadErased reads the marks, before the engine serves.
func (e *Engine) loadErased() error {
	e.erasing = make(chan struct{}, 1)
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
