package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/engine"
)

// indexedAtOnce is the number of actors in one write of the indexer, and in one step of a build.
const indexedAtOnce = 256

// indexer writes the rows of indexes. It waits for no commit, so the rows may be ahead of the
// journal after a crash: see readIndexHead.
type indexer struct {
	wake chan struct{} // one slot
	busy chan struct{} // one slot, which guards the rest; no mutex, as in saver

	head  *indexHead   // nil: it has to be read
	list  []*index     // as of the last update
	taken []takenNotes // not written yet, the oldest first
}

type takenNotes struct {
	index *index
	notes notes
}

func (r *indexer) due() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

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
			e.again.Warn("local engine: the update of the indexes is put off", "dir", e.set.dir, "error", err)
			retry = time.After(saveRetry)
		case more:
			e.indexer.due()
		}
	}
}

// withIndexes brings the rows up to the newest record, which it returns. It calls f before they
// change again.
func (e *Engine) withIndexes(ctx context.Context, f func(*indexer) error) (engine.Position, error) {
	r := &e.indexer
	select {
	case r.busy <- struct{}{}:
		defer func() { <-r.busy }()
	case <-ctx.Done():
		return 0, context.Cause(ctx)
	}
	at, err := e.moveNotes()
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
			i := slices.IndexFunc(r.list, func(x *index) bool { return !r.head.of(x).Built })
			if more = i >= 0; !more || steps == 0 {
				return nil
			}
			if err := e.buildSome(r.list[i]); err != nil {
				return fmt.Errorf("build index: %w", err)
			}
		}
	})
	return more, err
}

// takeNotes takes the notes of all indexes, as of the record that it returns.
func (e *Engine) takeNotes() engine.Position {
	e.mu.Lock()
	defer e.mu.Unlock()
	r, f := &e.indexer, e.mu.f
	r.list, f.indexes.noted = f.indexes.all(), 0
	for _, x := range r.list {
		if x.notes != nil {
			r.taken, x.notes = append(r.taken, takenNotes{x, x.notes}), nil
		}
	}
	r.taken = slices.DeleteFunc(r.taken, func(t takenNotes) bool { return !slices.Contains(r.list, t.index) })
	return f.last
}

// moveNotes writes all notes, and removes the rows of indexes that are no longer declared.
func (e *Engine) moveNotes() (at engine.Position, err error) {
	r := &e.indexer
	if at = e.takeNotes(); r.head == nil {
		if r.head, err = e.readIndexHead(at); err != nil {
			return 0, err
		}
	}
	dropped := maps.Clone(r.head.Indexes)
	for _, x := range r.list {
		delete(dropped, x.number)
	}
	for number := range dropped {
		if err := e.writeIndexRows(at, func(b *pebble.Batch) error { return r.head.drop(b, number) }); err != nil {
			return 0, err
		}
	}
	for _, t := range r.taken {
		for ids := range slices.Chunk(slices.Sorted(maps.Keys(t.notes)), indexedAtOnce) {
			if err := e.writeIndexRows(at, func(b *pebble.Batch) error { return t.write(e.st.db, b, ids, r.head.of(t.index)) }); err != nil {
				return 0, err
			}
		}
	}
	r.taken = nil
	return at, nil
}

// buildSome reads the next actors into an index. Their values may change meanwhile, but every
// change leaves a note, which is written later.
func (e *Engine) buildSome(x *index) error {
	if ok, err := e.st.HasRoom(); !ok {
		return cmp.Or(err, errors.New("the disk is almost full: free some space"))
	}
	state := e.indexer.head.of(x)
	ids, next, err := e.nextToIndex(x, state.indexBuild)
	if err != nil {
		return err
	}
	read := takenNotes{index: x}
	for _, id := range ids {
		for cell, name := range x.Cells {
			value, _, err := e.lookup(engine.Actor{Type: x.typ, ID: id}, engine.Key{Cell: name})
			if err != nil {
				return err
			}
			read.notes.set(x, id, cell, value)
		}
	}
	return e.writeIndexRows(engine.Position(e.last.Load()), func(b *pebble.Batch) error {
		state.indexBuild = next
		return read.write(e.st.db, b, ids, state)
	})
}

// indexBuild says how far an index is built. The actors in memory come first, since a checkpoint
// may move them to a part of the store that was read already.
type indexBuild struct {
	Built  bool
	Stored bool     // the actors in memory are read
	From   []byte   // the next id in the store
	memory []string // the remaining ids in memory; nil: they are not listed yet
}

// nextToIndex returns the ids of the next step of a build, and the build after it.
func (e *Engine) nextToIndex(x *index, b indexBuild) (ids []string, next indexBuild, err error) {
	if b.Stored {
		if ids, err = e.st.actors(x.typ, string(b.From), indexedAtOnce); len(ids) < indexedAtOnce {
			return ids, indexBuild{Built: true}, err
		}
		return ids, indexBuild{Stored: true, From: []byte(ids[len(ids)-1] + "\x00")}, err
	}
	if b.memory == nil {
		b.memory = least(e.actorsInMemory(x.typ, "", math.MaxInt), math.MaxInt)
	}
	n := min(len(b.memory), indexedAtOnce)
	return b.memory[:n], indexBuild{Stored: n == len(b.memory), memory: b.memory[n:]}, nil
}
