package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/queue"
)

// indexedAtOnce is the number of actors in one write of the indexer, and in one step of a build.
const indexedAtOnce = 256

// indexer writes the rows of indexes. It waits for no commit, so the rows may be ahead of the
// journal after a crash: see readIndexHead.
type indexer struct {
	wake chan struct{} // one slot
	busy chan struct{} // one slot, which guards the rest; no mutex, as in saver

	head  *store.IndexHead   // nil: it has to be read
	list  []*flow.Index      // as of the last update
	taken []store.TakenNotes // not written yet, the oldest first
}

func (r *indexer) due() { signal(r.wake) }

// keepIndexing updates and builds the indexes until the engine is closed.
func (e *Engine) keepIndexing() {
	var retry <-chan time.Time
	for {
		select {
		case <-e.quit:
			return
		case <-e.indexer.wake:
		case <-retry:
		}
		switch more, err := e.buildIndexes(1); {
		case err != nil && !errors.Is(err, errClosed):
			e.again.Warn("local engine: the update of the indexes is postponed", "dir", e.set.dir, "error", err)
			retry = time.After(saveRetry)
		case more:
			e.indexer.due()
		}
	}
}

// withIndexes brings the rows up to the newest record, which it returns. It calls f before they
// change again.
func (e *Engine) withIndexes(ctx context.Context, f func(*indexer) error) (engine.Position, error) {
	return e.withIndexesAnd(ctx, nil, f)
}

// withIndexesAnd is withIndexes, and has a reader open at that record. The reader may be nil.
func (e *Engine) withIndexesAnd(ctx context.Context, fields *fieldReader, f func(*indexer) error) (engine.Position, error) {
	r := &e.indexer
	select {
	case r.busy <- struct{}{}:
		defer func() { <-r.busy }()
	case <-ctx.Done():
		return 0, context.Cause(ctx)
	}
	defer fields.close()
	at, err := e.moveNotes(fields)
	if err != nil {
		return 0, unavailable(fmt.Errorf("update indexes: %w", err))
	}
	return at, f(r)
}

// buildIndexes updates the indexes, and makes up to so many steps of their builds. It reports
// whether steps are left.
func (e *Engine) buildIndexes(steps int) (more bool, err error) {
	_, err = e.withIndexes(context.Background(), func(r *indexer) error {
		for ; ; steps-- {
			i := slices.IndexFunc(r.list, func(x *flow.Index) bool { return !r.head.Of(x).Built })
			more = i >= 0
			if !more || steps == 0 {
				return nil
			}
			if err := e.buildSome(r.list[i]); err != nil {
				return fmt.Errorf("build index: %w", err)
			}
		}
	})
	return more, err
}

// takeNotes takes the notes of all indexes, and opens a reader, as of the record that it returns.
func (e *Engine) takeNotes(fields *fieldReader) engine.Position {
	e.mu.Lock()
	defer e.mu.Unlock()
	fields.open()
	r, f := &e.indexer, e.mu.flow
	r.list, f.Indexes.Noted = f.Indexes.All(), 0
	for _, x := range r.list {
		if x.Notes != nil {
			r.taken, x.Notes = append(r.taken, store.TakenNotes{Index: x, Notes: x.Notes}), nil
		}
	}
	r.taken = slices.DeleteFunc(r.taken, func(t store.TakenNotes) bool { return !slices.Contains(r.list, t.Index) })
	return f.Last
}

// moveNotes writes all notes, and removes the rows of indexes that are no longer declared.
func (e *Engine) moveNotes(fields *fieldReader) (at engine.Position, err error) {
	defer e.endOnPanic("the update of the indexes", &err)
	r := &e.indexer
	at = e.takeNotes(fields)
	if err := e.mu.errBroken(); err != nil {
		return 0, err
	}
	if r.head == nil {
		if r.head, err = e.readIndexHead(at); err != nil {
			return 0, err
		}
	}
	dropped := maps.Clone(r.head.Indexes)
	for _, x := range r.list {
		delete(dropped, x.Number)
	}
	for number := range dropped {
		if err := e.writeIndexRows(at, func(b *pebble.Batch) error { return r.head.Drop(b, number) }); err != nil {
			return 0, err
		}
	}
	for _, t := range r.taken {
		for ids := range slices.Chunk(slices.Sorted(maps.Keys(t.Notes)), indexedAtOnce) {
			if err := e.writeIndexRows(at, func(b *pebble.Batch) error { return e.st.WriteNotes(t, b, ids, r.head.Of(t.Index)) }); err != nil {
				return 0, err
			}
		}
	}
	r.taken = nil
	return at, nil
}

// buildSome reads the next actors into an index. Their values may change meanwhile, but every
// change leaves a note, which is written later.
func (e *Engine) buildSome(x *flow.Index) (err error) {
	defer e.endOnPanic("the build of an index", &err)
	if ok, err := e.st.HasRoom(); !ok {
		return cmp.Or(err, errors.New("the disk is almost full: free some space"))
	}
	state := e.indexer.head.Of(x)
	ids, next, err := e.nextToIndex(x, state.IndexBuild)
	if err != nil {
		return err
	}
	read := store.TakenNotes{Index: x}
	for _, id := range ids {
		for field, name := range x.Reads {
			value, _, err := e.lookup(engine.Actor{Type: x.Type, ID: id}, engine.Key{Field: name})
			if err != nil {
				return err
			}
			read.Notes.Set(x, id, field, value)
		}
	}
	return e.writeIndexRows(engine.Position(e.last.Load()), func(b *pebble.Batch) error {
		state.IndexBuild = next
		return e.st.WriteNotes(read, b, ids, state)
	})
}

// nextToIndex returns the ids of the next step of a build, and the build after it.
func (e *Engine) nextToIndex(x *flow.Index, b store.IndexBuild) (ids []string, next store.IndexBuild, err error) {
	if b.Stored {
		if ids, err = e.st.Actors(x.Type, string(b.From), indexedAtOnce); len(ids) < indexedAtOnce {
			return ids, store.IndexBuild{Built: true}, err
		}
		return ids, store.IndexBuild{Stored: true, From: []byte(ids[len(ids)-1] + "\x00")}, err
	}
	if b.Memory == nil {
		b.Memory = least(e.actorsInMemory(x.Type, "", math.MaxInt), math.MaxInt)
	}
	n := min(len(b.Memory), indexedAtOnce)
	return b.Memory[:n], store.IndexBuild{Stored: n == len(b.Memory), Memory: b.Memory[n:]}, nil
}

// readIndexHead reads the head when the flow is at a record. If the rows rest on a record that the
// journal has lost, it deletes them, and the indexes are built again.
func (e *Engine) readIndexHead(last engine.Position) (*store.IndexHead, error) {
	h, err := e.st.ReadIndexHead()
	if err != nil {
		return nil, err
	}
	switch fits, err := e.fitsJournal(h, last); {
	case err != nil:
		return nil, err
	case fits:
		return h, nil
	}
	e.set.Logger.Warn("local engine: the indexes are ahead of the journal, and are built again", "dir", e.set.dir)
	if err := e.st.DropIndexes(); err != nil {
		return nil, err
	}
	return e.readIndexHead(last)
}

func (e *Engine) fitsJournal(h *store.IndexHead, last engine.Position) (bool, error) {
	marker, _, err := store.RecordsOf(e.st.DB)
	if err != nil || h.At <= marker {
		return true, err
	}
	at := queue.Index(h.At)
	if h.At > last || !slices.ContainsFunc(e.log.Cycles(), func(c queue.CycleInfo) bool { return c.First <= at && at <= c.Last }) {
		return false, nil
	}
	record, err := e.log.Read(at)
	return crc32.Checksum(record, castagnoli) == h.Sum, err
}

// writeIndexRows writes a batch that reflects records up to at, with the head.
func (e *Engine) writeIndexRows(at engine.Position, fill func(*pebble.Batch) error) (err error) {
	h, b := e.indexer.head, e.st.DB.NewBatch()
	defer func() {
		_ = b.Close()
		if err != nil {
			e.indexer.head = nil // it differs from the store's
		}
	}()
	if at > h.At {
		record, err := e.log.Read(queue.Index(at))
		if err != nil {
			return fmt.Errorf("read journal: %w", err)
		}
		h.At, h.Sum = at, crc32.Checksum(record, castagnoli)
	}
	if err := errors.Join(e.st.Healthy(), fill(b)); err != nil {
		return err
	}
	return h.Commit(b)
}
