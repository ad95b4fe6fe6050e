package local

import (
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/overlay"
)

// unsaved are the changes of an actor that a checkpoint has taken.
type unsaved struct {
	*changes
	actor *actor
}

// saveActors writes the changes of the actors into the store.
func (e *Engine) saveActors(c *checkpointing) error {
	todo, at := e.takeChanges(c.actors)
	c.ahead = max(c.marker, at)
	err := e.st.Healthy()
	if err == nil {
		err = e.commitToDisk(at)
	}
	for part := range slices.Chunk(todo, savedAtOnce) {
		if err == nil { // the writes of earlier parts are harmless: they are older than the journal
			err = e.writeChanges(part, c.ahead)
		}
		e.endChanges(part, err)
	}
	return err
}

// takeChanges takes the changes of the actors, which stay as they are from here on,
// and returns the newest record in them.
func (e *Engine) takeChanges(actors []*actor) (todo []unsaved, at engine.Position) {
	todo = make([]unsaved, 0, len(actors))
	e.mu.Lock()
	for _, a := range actors {
		e.catchUp(a)
		a.changes.saving = true
		todo = append(todo, unsaved{a.changes, a})
		e.rest()
	}
	at = e.mu.f.last
	e.mu.Unlock()
	for i := range todo {
		if todo[i].under != nil {
			e.fold(&todo[i])
		}
	}
	return todo, at
}

// fold makes one of the changes taken and those under them, which a checkpoint has failed
// to write: else there were more to look through after each that fails.
func (e *Engine) fold(u *unsaved) {
	both := &changes{saving: true}
	both.apply(u.under)
	both.apply(u.changes)
	e.mu.Lock()
	defer e.mu.Unlock()
	if u.actor.changes == u.changes {
		u.actor.changes = both
	} else {
		u.actor.changes.under = both
	}
	u.changes = both
}

// apply makes newer changes.
func (c *changes) apply(newer *changes) {
	if newer.wiped {
		c.wipe()
	}
	c.flat.Apply(&newer.flat)
	for cell, m := range newer.maps.From("") {
		c.mapOf(cell).Apply(m)
	}
}

// writeChanges writes some of them into the store, which then is ahead of its marker.
func (e *Engine) writeChanges(part []unsaved, ahead engine.Position) error {
	b := e.st.db.NewBatch()
	defer func() { _ = b.Close() }()
	if err := writeAhead(b, ahead); err != nil {
		return err
	}
	for _, u := range part {
		if err := u.save(b, u.actor.Actor()); err != nil {
			return err
		}
	}
	if err := e.showCells(b); err != nil {
		return err
	}
	return b.Commit(pebble.NoSync)
}

// save puts the changes into a batch.
func (c *changes) save(b *pebble.Batch, a engine.Actor) error {
	base := keys.Actor(a)
	if c.wiped {
		if err := b.DeleteRange(base, keys.After(base), nil); err != nil {
			return err
		}
	}
	if err := savePart(b, keys.AppendPrefix(slices.Clip(base), &engine.Key{}), &c.flat); err != nil {
		return err
	}
	for cell, m := range c.maps.From("") {
		if err := savePart(b, keys.AppendPrefix(slices.Clip(base), &engine.Key{Cell: cell, InMap: true}), m); err != nil {
			return err
		}
	}
	return nil
}

// savePart puts the changes of a part, whose keys begin with prefix, into a batch.
func savePart(b *pebble.Batch, prefix []byte, m *overlay.Map) error {
	key := func(name string) []byte { return append(slices.Clip(prefix), name...) }
	for begin, end := range m.Voids() {
		to := key(end)
		if end == overlay.End {
			to = keys.After(prefix)
		}
		if err := b.DeleteRange(key(begin), to, nil); err != nil {
			return err
		}
	}
	for name := range m.Deleted() {
		if next, _ := m.Below(name); next != name {
			continue // in one of the stretches
		}
		if err := b.Delete(key(name), nil); err != nil {
			return err
		}
	}
	for name, value := range m.Puts("") {
		if err := b.Set(key(name), value, nil); err != nil {
			return err
		}
	}
	return nil
}

// endChanges lets go of changes that were saved, or puts them back: those made since lie
// over them.
func (e *Engine) endChanges(part []unsaved, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, u := range part {
		switch a := u.actor; {
		case a.changes == u.changes && err != nil:
			u.saving = false
			e.mu.f.dirty = append(e.mu.f.dirty, a)
		case a.changes == u.changes:
			a.changes = nil
			e.mu.f.tidy(a)
		case err == nil:
			a.changes.under = nil
		}
		e.rest()
	}
}
