package local

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/pace"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// A checkpoint writes to the store the effects of the journal up to one of its records, so
// that opening need not read it again and old cycles can be deleted:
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
	bytes    int64           // of journal since the last one; guarded by the engine's mu
	previous engine.Position // the marker of the last checkpoint of a shared journal
	wake     chan struct{}   // one slot: a checkpoint is due, or an index can be written
}

// exclude waits until no checkpoint runs, and admits none until its result is called. It uses no mutex, since a
// checkpoint waits for the journal, and a wait for a mutex stops virtual time.
func (v *saver) exclude() (end func()) {
	v.busy <- struct{}{}
	return func() { <-v.busy }
}

func (v *saver) due() {
	select {
	case v.wake <- struct{}{}:
	default:
	}
}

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
		retry = nil
		// Records that were read recently are read again without a mapping.
		e.log.Unmap(queue.Index(e.last.Load()))
		if err := e.done.Seal(); err != nil {
			e.again.Warn("local engine: an index of ended invocations is not written; opening will take longer", "dir", e.set.dir, "error", err)
		}
		if !e.saveIsDue(least) {
			continue
		}
		if err := e.checkpoint(); err != nil {
			e.again.Warn("local engine: checkpoint is put off", "dir", e.set.dir, "error", err)
			retry = time.After(saveRetry)
		}
	}
}

func (e *Engine) saveIsDue(least int64) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	i := e.mu.f.importing
	return e.mu.failed == nil && (e.saver.bytes >= least || e.mu.f.pages.unsaved >= mostUnsaved) && (i == nil || i.rows == nil) // rows are read again as a whole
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

// checkpoint makes one. One runs at a time.
func (e *Engine) checkpoint() error {
	defer e.saver.exclude()()
	if err := e.st.RoomFor(e.set.checkpointBytes); err != nil {
		return err
	}
	began, c := e.set.Now(), e.beginCheckpoint()
	err := e.saveActors(c)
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
	if err := e.done.Save(c.marker); err != nil {
		e.again.Warn("local engine: an index of ended invocations is not written; opening will take longer", "dir", e.set.dir, "error", err)
	}
	if e.set.shared != nil {
		if err := errors.Join(e.saveMark(c.marker), e.showAge(began)); err != nil {
			return fmt.Errorf("make checkpoint: %w", err)
		}
		previous := e.saver.previous // the shelf may still fall back to it
		e.saver.previous = c.marker
		return e.dropOld(previous)
	}
	if err := e.earlier.keep(e.st.db, c, e.set); err != nil {
		e.again.Warn("local engine: a copy of the directory made from now on may not open", "dir", e.set.dir, "error", err)
	}
	return e.dropOld(c.marker)
}

// commitToDisk returns when the journal is flushed up to a record, whatever
// the durability.
func (e *Engine) commitToDisk(at engine.Position) error {
	var err error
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
	marker   engine.Position
	actors   []*actor
	changed  rowTracker // as of the marker
	flow     []byte     // row of the marker
	requests batches[taken]
	rest     batches[row] // of reminders and pauses
	upto     engine.Position
	bytes    int64
	ahead    engine.Position // the newest record of which the store has something
}

func (e *Engine) beginCheckpoint() *checkpointing {
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.mu.f
	c := &checkpointing{marker: f.last, actors: f.dirty, bytes: e.saver.bytes}
	f.dirty, f.pages.unsaved = nil, 0
	e.saver.bytes = 0
	e.st.empty = false
	if e.copied != nil {
		f.saved, f.history = f.last, e.copied.q.EpochOf(queue.Index(f.last))
	}
	c.changed, c.flow = f.rows.begin(), f.encodeMarker()
	return c
}

// takeRows takes the rows of the flow.
func (e *Engine) takeRows(c *checkpointing) {
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.mu.f
	for p := range e.requests {
		f.rows.take(p)
	}
	c.requests = f.rows.end()
	if c.changed.full {
		for _, of := range f.reminders.of {
			for _, r := range of {
				c.takeReminder(f, reminderKey{r.Actor, r.Name})
				e.rest()
			}
		}
		for id := range f.paused {
			c.takePause(f, id)
			e.rest()
		}
	}
	for k := range c.changed.reminders {
		c.takeReminder(f, k)
		e.rest()
	}
	for id := range c.changed.pauses {
		c.takePause(f, id)
		e.rest()
	}
	c.upto = f.last
}

func (c *checkpointing) takeReminder(f *flow, k reminderKey) {
	r := row{key: reminderRowKey(k)}
	if x := f.reminders.get(k.actor, k.name); x != nil {
		now := *x
		r.value = now.encode
	}
	c.rest.add(r)
}

func (c *checkpointing) takePause(f *flow, id engine.Actor) {
	r := row{key: pausedRowKey(id)}
	if f.paused[id] {
		r.value = func() []byte { return []byte{1} }
	}
	c.rest.add(r)
}

// saveRows writes the rows of the flow and the marker, and flushes the store.
func (e *Engine) saveRows(c *checkpointing) error {
	b := e.st.db.NewBatch()
	defer func() { _ = b.Close() }()
	if err := c.write(b); err != nil {
		return err
	}
	if err := writeAhead(b, max(c.ahead, c.upto)); err != nil {
		return err
	}
	if err := e.commitToDisk(c.upto); err != nil {
		return err
	}
	if err := b.Commit(pebble.NoSync); err != nil {
		return err
	}
	if err := e.st.flush(); err != nil {
		return err
	}
	if c.changed.full {
		e.mu.Lock()
		defer e.mu.Unlock()
		e.mu.f.rows.full = false
	}
	return nil
}

// write puts the rows into a batch: first the removals, since an id may be there again.
func (c *checkpointing) write(b *pebble.Batch) (err error) {
	if c.changed.full {
		err = b.DeleteRange([]byte{keys.Flow}, []byte{keys.Flow + 1}, nil)
	}
	var pacer pace.Pacer
	for i, id := range c.changed.removed {
		pacer.Each(i)
		err = errors.Join(err, b.Delete(requestRowKey(id), nil))
	}
	for r := range c.requests.all {
		pacer.Step()
		err = errors.Join(err, b.Set(requestRowKey(r.req.ID), r.encode(), nil))
	}
	for r := range c.rest.all {
		pacer.Step()
		if r.value == nil {
			err = errors.Join(err, b.Delete(r.key, nil))
		} else {
			err = errors.Join(err, b.Set(r.key, r.value(), nil))
		}
	}
	return errors.Join(err, b.Set([]byte{keys.Flow, rowMarker}, c.flow, nil))
}

// failCheckpoint makes the next one write all rows: which of them the store
// has is not known any more.
func (e *Engine) failCheckpoint(c *checkpointing) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.mu.f.rows.full = true
	e.saver.bytes += c.bytes
}

// restore brings the flow back as of the newest checkpoint, and returns its
// marker; 0 if there is none.
func (e *Engine) restore() (marker engine.Position, err error) {
	f := e.mu.f
	found, err := restoreFlow(f, e.st.db)
	if err != nil || !found {
		f.rows.full = true
		return 0, err
	}
	e.st.empty = false
	f.saved, e.saver.previous = f.last, f.last
	return f.last, e.sameHistory()
}

// restoreFlow reads the rows of the newest checkpoint into the empty flow. It reports
// whether there is one.
func restoreFlow(f *flow, r pebble.Reader) (found bool, err error) {
	v, closer, err := r.Get([]byte{keys.Flow, rowMarker})
	if errors.Is(err, pebble.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, readFailed(err)
	}
	err = f.decodeMarker(v)
	if err = errors.Join(err, closer.Close()); err == nil {
		err = restoreRows(f, r)
	}
	if err != nil {
		return false, fmt.Errorf("read checkpoint: %w", err)
	}
	return true, nil
}

func restoreRows(f *flow, r pebble.Reader) (err error) {
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: []byte{keys.Flow, rowMarker + 1}, UpperBound: []byte{keys.Flow + 1}})
	if err != nil {
		return readFailed(err)
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	var saved []*savedRequest
	for ok := it.First(); ok; ok = it.Next() {
		k := it.Key()
		switch k[1] {
		case rowRequest:
			s := &savedRequest{}
			if err := s.decode(it.Value(), &f.names); err != nil {
				return err
			}
			saved = append(saved, s)
		case rowReminder:
			r := &reminder{}
			if err := r.decodeRow(it.Value()); err != nil {
				return err
			}
			f.schedule(r)
		case rowPaused:
			typ, id, ok := keys.CutPart(k[2:])
			if !ok {
				return record.ErrBad
			}
			f.paused[engine.Actor{Type: typ, ID: string(id)}] = true
		}
	}
	f.rows.reminders = nil
	if err := f.adoptRows(saved); err != nil {
		return err
	}
	return readFailed(it.Error())
}
