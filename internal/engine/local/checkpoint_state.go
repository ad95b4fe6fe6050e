package local

import (
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/bug"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/queue"
)

// unsaved are the changes of an actor that a checkpoint has taken.
type unsaved struct {
	*flow.Changes
	actor *flow.ActorEntry
}

// saveActors writes the changes of the actors into the store.
func (e *Engine) saveActors(c *checkpointing) error {
	todo, at := e.takeChanges(c.actors)
	c.ahead = max(c.marker, at)
	err := e.st.Healthy()
	if err == nil {
		err = e.commitToDisk(at)
	}
	if j := e.set.shared; j != nil && err == nil { // now, while the journal has the marker in memory and knows its place
		c.mark, err = j.Mark(queue.Index(c.marker))
	}
	for part := range slices.Chunk(todo, savedAtOnce) {
		if err == nil { // the writes of earlier parts are harmless: they are older than the journal
			err = e.writeChanges(part, c)
		}
		e.endChanges(part, err)
	}
	return err
}

// takeChanges takes the changes of the actors, which stay as they are from here on,
// and returns the newest record in them.
func (e *Engine) takeChanges(actors []*flow.ActorEntry) (todo []unsaved, at engine.Position) {
	todo = make([]unsaved, 0, len(actors))
	e.mu.hold(func() {
		for _, a := range actors {
			e.catchUp(a)
			a.Changes.BeginSaving()
			todo = append(todo, unsaved{a.Changes, a})
			e.shareMutex()
		}
		at = e.mu.flow.Last
	})
	for i := range todo {
		if todo[i].Under != nil {
			e.fold(&todo[i])
		}
	}
	return todo, at
}

// fold makes one of the changes taken and those under them, which a checkpoint has failed
// to write: else there were more to look through after each that fails.
func (e *Engine) fold(u *unsaved) {
	both := &flow.Changes{Saving: true}
	both.Apply(u.Under)
	both.Apply(u.Changes)
	e.mu.Lock()
	defer e.mu.Unlock()
	if u.actor.Changes == u.Changes {
		u.actor.Changes = both
	} else {
		u.actor.Changes.Under = both
	}
	u.Changes = both
}

// writeChanges writes some of them into the store, which then is ahead of its marker.
func (e *Engine) writeChanges(part []unsaved, c *checkpointing) error {
	size := 0
	for _, u := range part {
		size += store.PutBytes(u.actor.Actor(), u.Changes)
	}
	// A batch that grows by doubling needs up to three times its size, at the peak of the engine's memory. The added quarter is for
	// deletions and the index of runs.
	b := e.newBatch(size+size/4, c)
	defer b.Close()
	var ofLedger *flow.Changes
	for _, u := range part {
		if u.actor.Actor() == ledger.Actor {
			ofLedger = u.Changes
		}
		if err := store.SaveChanges(b, u.actor.Actor(), u.Changes); err != nil {
			return err
		}
	}
	if err := e.writeAhead(b.Batch, c, ofLedger); err != nil {
		return err
	}
	if err := e.showFields(b.Batch); err != nil {
		return err
	}
	return e.st.Commit(b)
}

// newBatch returns a batch of a checkpoint with room for some bytes.
func (e *Engine) newBatch(size int, c *checkpointing) *store.Batch {
	return e.st.NewBatch(size, store.ValueLog{At: c.ahead, From: e.set.disk.LargeValuesFrom, Now: e.set.Now()})
}

// writeAhead completes a batch of a checkpoint, which has some changes of the ledger or nil.
func (e *Engine) writeAhead(b *pebble.Batch, c *checkpointing, ofLedger *flow.Changes) error {
	_, err := query(e, "for the index of runs", func() (any, error) {
		return nil, runindex.Save(e.st.DB, b, ofLedger, c.ahead, e.views.IndexRules(c.origin))
	})
	if _, isPanic := errors.AsType[*bug.Panic](err); isPanic && !e.mu.isBroken() || ledger.IsUnreadable(err) { // the index is a cache, which the next list builds again
		err = runindex.Drop(b)
	}
	return errors.Join(store.WriteAhead(b, c.ahead), err)
}

// endChanges lets go of changes that were saved, or puts them back: those made since lie
// over them.
func (e *Engine) endChanges(part []unsaved, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, u := range part {
		e.mu.flow.Indexes.Moment.Keep(u.actor)
		switch a := u.actor; {
		case a.Changes == u.Changes && err != nil:
			u.Saving = false
			e.mu.flow.Dirty = append(e.mu.flow.Dirty, a)
		case a.Changes == u.Changes:
			a.Changes = nil
			e.mu.flow.Tidy(a)
		case err == nil:
			a.Changes.Under = nil
		}
		e.shareMutex()
	}
}
