package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/queue"
)

// A checkpoint writes to the store the effects of the journal up to one of its records, so that opening need not read it again
// and old cycles can be deleted. Stopping the engine for that would delay calls, and a copy of the flow would double its memory:
//
//  1. Under the lock: note the newest record, the marker; take the list of
//     actors with changes.
//  2. Actor by actor, with short holds of the lock: take the changes. They may
//     be newer than the marker; applied again at opening they give the same.
//     The journal is flushed up to there, once, before they go into the store,
//     which may write them out at any time: the store is never ahead of the journal.
//  3. The rows of the flow, those of requests as of the marker, go into the store
//     together with the marker, all or none.
//  4. The store is flushed. Cycles of the journal below the marker's can go,
//     once they are past their retention.
//
// A checkpoint that fails half-way has no effect: the changes that it took are put back.

const (
	// entryOverhead is the approximate size of a journal entry without its record.
	entryOverhead = 16
	// savedAtOnce is how many actors are written into the store together.
	savedAtOnce = 500
	// saveRetry is how long to wait after a checkpoint that failed.
	saveRetry = 5 * time.Second
)

// saver makes checkpoints.
type saver struct {
	busy     chan struct{}   // one slot, filled while a checkpoint is made: the store and the journal behind its marker stay together
	bytes    int64           // is the size of the journal since the last checkpoint; the engine's mu guards it
	previous engine.Position // the marker of the last checkpoint of a shared journal
	wake     chan struct{}   // one slot: a checkpoint is due, or an index can be written

	shelfWaiting atomic.Pointer[func() error] // see Shared.PutOffCheckpointsWhile; may be nil
	isFreeing    atomic.Bool                  // see Shared.SaveDeletions
	isFailing    atomic.Bool                  // the last checkpoint has failed
	freesTables  atomic.Bool                  // the last estimate of Shared.Unsaved needs a compaction of all tables
}

// exclude waits until no checkpoint runs, and admits none until its result is called. It uses no mutex, since a
// checkpoint waits for the journal, and a wait for a mutex stops virtual time.
func (v *saver) exclude() (end func()) {
	v.busy <- struct{}{}
	return func() { <-v.busy }
}

// errShelf returns the reason for which the shelf takes no write now, or nil.
func (v *saver) errShelf() error {
	if waiting := v.shelfWaiting.Load(); waiting != nil {
		return (*waiting)()
	}
	return nil
}

func (v *saver) due() { signal(v.wake) }

// keepSaving makes checkpoints until the engine is closed.
func (e *Engine) keepSaving() {
	var retry <-chan time.Time
	tick := time.Tick(e.set.checkpointEvery) // nil if it is 0
	for {
		least := e.set.checkpointBytes
		select {
		case <-e.quit:
			return
		case <-tick:
			// A record moves the marker past the signs of life in an idle shared log, which every opening reads.
			if _, err := e.recordProof(); err == nil {
				least = 0
			}
		case <-e.saver.wake:
		case <-retry:
		}
		if retry = nil; e.saver.isFreeing.Load() {
			least = 0
		}
		// Records that were read recently are read again without a mapping.
		e.log.Unmap(queue.Index(e.last.Load()))
		if err := e.done.Seal(); err != nil {
			e.again.Warn("local engine: an index of ended invocations is not written; opening will take longer", "dir", e.set.dir, "error", err)
		}
		if !e.saveIsDue(least) {
			continue
		}
		if err := e.checkpointThen(e.leaveOld); err != nil {
			e.again.Warn("local engine: the checkpoint is postponed", "dir", e.set.dir, "error", err)
			retry = time.After(saveRetry)
		}
	}
}

func (e *Engine) saveIsDue(least int64) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	i := e.mu.flow.Importing
	return e.mu.failed == nil && (e.saver.bytes >= least || e.mu.flow.Pages.Unsaved >= flow.MostUnsaved) && (i == nil || i.Rows == nil) // rows are read again as a whole
}

// lastCheckpoint makes the next opening a quick one.
func (e *Engine) lastCheckpoint() {
	if err := e.checkpoint(); err != nil {
		e.again.Warn("local engine: no checkpoint at closing; opening will take longer", "dir", e.set.dir, "error", err)
	}
}

// Checkpoint makes a checkpoint although none is due.
func (e *Engine) Checkpoint() error {
	if err := e.enterRead(); err != nil {
		return err
	}
	defer e.reads.Done()
	return e.checkpoint()
}

// checkpoint makes one, and drops the old cycles of the journal.
func (e *Engine) checkpoint() error { return e.checkpointThen(e.dropOld) }

// checkpointThen makes a checkpoint. One runs at a time. A shared engine then calls drop with the oldest marker that an opening may need.
func (e *Engine) checkpointThen(drop func(marker engine.Position) error) (err error) {
	if e.onlyReads.Load() {
		return nil
	}
	defer e.endOnPanic("a checkpoint", &err)
	defer e.saver.exclude()()
	defer func() {
		e.saver.isFailing.Store(err != nil)
		e.listCheckpointFault(err)
	}()
	if err := cmp.Or(e.saver.errShelf(), e.st.RoomFor(e.set.checkpointBytes)); err != nil {
		return err
	}
	isFreeing := e.saver.isFreeing.Swap(false)
	began, c := e.set.Now(), e.beginCheckpoint()
	err = e.saveActors(c)
	if err == nil {
		_, err = e.buildIndexes(0) // no replay makes the notes before the marker again
	}
	e.takeRows(c)
	if err == nil {
		err = e.saveRows(c)
	}
	if err != nil {
		e.failCheckpoint(c)
		return fmt.Errorf("make checkpoint: %w", err)
	}
	e.noteCheckpoint(c.marker)
	if err := e.done.Save(c.marker); err != nil {
		e.again.Warn("local engine: an index of ended invocations is not written; opening will take longer", "dir", e.set.dir, "error", err)
	}
	if e.set.shared != nil {
		if err := errors.Join(e.saveMark(c.mark), e.showAge(began)); err != nil {
			return fmt.Errorf("make checkpoint: %w", err)
		}
		if e.releaseBrake(); isFreeing {
			e.shrink()
		}
		previous := e.saver.previous // the shelf may still fall back to it
		e.saver.previous = c.marker
		return drop(previous)
	}
	e.releaseBrake()
	e.keepEarlierState(c)
	return e.dropOld(c.marker)
}

// keepEarlierState keeps the state of a checkpoint for copies of the directory, which takes ten flushes. A short program saves them
// at its close: while the journal is in its first cycle, a copy opens from the journal alone.
func (e *Engine) keepEarlierState(c *checkpointing) {
	if c.isLast && e.copied == nil && queue.Index(c.marker).Cycle() == 1 {
		return
	}
	if err := e.earlier.Keep(e.st.DB, c.marker, c.bytes, e.set.Now(), e.set.retain, e.set.retainBytes); err != nil {
		e.again.Warn("local engine: a copy of the directory made from now on may not open", "dir", e.set.dir, "error", err)
	}
}

// commitToDisk returns when the journal is flushed up to a record, whatever
// the durability. A checkpoint calls it between taking something from the flow and writing that, so a broken engine saves nothing.
func (e *Engine) commitToDisk(at engine.Position) error {
	err := e.mu.errBroken()
	if err != nil {
		return err
	}
	if e.copied != nil {
		err = e.copied.waitSafe(e.lease.patience, queue.Index(at))
	} else {
		err = e.log.WaitDurable(context.Background(), queue.Index(at))
	}
	if err != nil && e.log.Err() != nil {
		e.failLater(err)
	}
	return err
}

// checkpoint in progress.
type checkpointing struct {
	marker engine.Position
	origin engine.Origin
	mark   []byte // of a shared journal at the marker
	actors []*flow.ActorEntry
	rows   *flow.Snapshot
	upto   engine.Position
	bytes  int64
	ahead  engine.Position // the newest record of which the store has something
	isLast bool            // the engine closes

	mentioned []large.ID // see chunkUses
}

func (e *Engine) beginCheckpoint() *checkpointing {
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.mu.flow
	c := &checkpointing{marker: f.Last, origin: f.Origin, actors: f.Dirty, bytes: e.saver.bytes, isLast: e.mu.closing}
	f.Dirty, f.Pages.Unsaved = nil, 0
	e.saver.bytes = 0
	c.mentioned, e.mu.chunks.mentioned = e.mu.chunks.mentioned, nil
	e.mu.chunks.taken = c.marker
	e.st.Empty = false
	if e.copied != nil {
		f.Saved, f.History = f.Last, e.copied.q.EpochOf(queue.Index(f.Last))
	}
	c.rows = f.BeginSnapshot()
	return c
}

// takeRows takes the rows of the flow.
func (e *Engine) takeRows(c *checkpointing) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.mu.flow.TakeRows(c.rows, e.shareMutex)
	c.upto = e.mu.flow.Last
}

// saveRows writes the rows of the flow and the marker, and flushes the store.
func (e *Engine) saveRows(c *checkpointing) error {
	b := e.newBatch(0, c)
	defer b.Close()
	if err := store.SaveRows(b, c.rows, &e.st.Fields); err != nil {
		return err
	}
	b.NoteUse(c.mentioned)
	c.ahead = max(c.ahead, c.upto)
	if err := e.writeAhead(b.Batch, c, nil); err != nil {
		return err
	}
	if err := e.commitToDisk(c.upto); err != nil {
		return err
	}
	if err := e.st.Commit(b); err != nil {
		return err
	}
	if err := e.st.Flush(); err != nil {
		return err
	}
	e.returnSpace()
	e.mu.Lock()
	defer e.mu.Unlock()
	e.mu.flow.SnapshotSaved(c.rows)
	return nil
}

// returnSpace compacts the value log in the background, if many of its values are deleted.
func (e *Engine) returnSpace() {
	if !e.st.BeginReclaim() {
		return
	}
	e.beside(func() {
		if err := e.st.Reclaim(e.lease.patience); err != nil && !e.hurried() {
			e.again.Warn("local engine: the space of deleted runs is not returned yet", "dir", e.set.dir, "error", err)
		}
	})
}

// failCheckpoint makes the next one write all rows: which of them the store
// has is not known any more.
func (e *Engine) failCheckpoint(c *checkpointing) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.mu.flow.SaveAllRows()
	e.saver.bytes += c.bytes
	e.mu.chunks.mentioned = append(e.mu.chunks.mentioned, c.mentioned...)
}

// restore brings the flow back as of the newest checkpoint, and returns its
// marker; 0 if there is none.
func (e *Engine) restore() (marker engine.Position, err error) {
	f := e.mu.flow
	found, err := store.RestoreFlow(f, e.st.DB, &e.st.Fields)
	if err != nil || !found {
		f.SaveAllRows()
		return 0, err
	}
	e.st.Empty = false
	f.Saved, e.saver.previous = f.Last, f.Last
	return f.Last, e.sameHistory()
}
