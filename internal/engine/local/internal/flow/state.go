package flow

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/overlay"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/sys/ordered"
)

// Changes are the newest recorded writes of an actor that the store does not have yet.
// Reads lay them over the store. A checkpoint writes them as they are: later writes lie
// over them, and over the changes that a checkpoint failed to write.
type Changes struct {
	// Flat has the changes of the durable fields that are no maps.
	Flat overlay.Map
	// Maps has the changes of each map, by the name of its durable field.
	Maps ordered.Map[*overlay.Map]
	// Under are older changes, which a checkpoint is writing or has failed to write.
	Under *Changes
	// Wiped is true if nothing older counts.
	Wiped bool
	// Saving is true while a checkpoint writes these changes.
	Saving bool
	// Late lists the writes that are recorded and not made yet, since they were too many for one hold.
	Late [][]engine.Write
	// created has entries of the ledger that are only in these changes: see Flow.bookNew.
	created map[ledgerEntry]struct{}
}

// BeginSaving hands the changes to a checkpoint. From now on the store may have any of them, also if the checkpoint fails.
func (c *Changes) BeginSaving() { c.Saving, c.created = true, nil }

// Write applies the op writes. Writes that exceed one hold of the mutex are left to
// Engine.catchUp, and so are all later ones.
func (f *Flow) Write(a *ActorEntry, ws []engine.Write) {
	if len(ws) == 0 {
		return
	}
	f.Indexes.write(a, ws)
	f.Board.Written(a.Actor())
	c := f.change(a)
	if f.Live && (len(c.Late) > 0 || len(ws) > PerHold/2) {
		c.Late = append(c.Late, ws)
		return
	}
	for i := range ws {
		c.write(&ws[i])
	}
	f.Seen += len(ws)
}

// WriteLate makes up to n of the late writes, and returns how many.
func (c *Changes) WriteLate(n int) int {
	ws := c.Late[0]
	n = min(n, len(ws))
	for i := range n {
		c.write(&ws[i])
	}
	c.Late[0] = ws[n:]
	if n == len(ws) {
		c.Late = c.Late[1:]
	}
	return n
}

// change gives the actor's changes, and notes them for the next checkpoint.
func (f *Flow) change(a *ActorEntry) *Changes {
	if a.Changes == nil || a.Changes.Saving {
		a.Changes = &Changes{Under: a.Changes}
		f.Dirty = append(f.Dirty, a)
	}
	return a.Changes
}

// wipe drops all state of an actor.
func (f *Flow) wipe(a *ActorEntry) {
	f.Indexes.wipe(a)
	f.Board.Written(a.Actor())
	f.change(a).wipe()
}

func (c *Changes) wipe() {
	*c = Changes{Under: c.Under, Wiped: true, Saving: c.Saving}
}

func (c *Changes) write(w *engine.Write) {
	m, name := &c.Flat, w.Field
	if w.InMap || w.Op == engine.Clear {
		m, name = c.mapOf(w.Field), w.Entry
	}
	switch w.Op {
	case engine.Put:
		m.Set(name, w.Value)
	case engine.Delete:
		m.Delete(name)
	case engine.Clear:
		m.Clear()
	}
}

// mapOf gives the changes of a map, to write to.
func (c *Changes) mapOf(field string) *overlay.Map {
	m, known := c.Maps.Get(field)
	if !known {
		m = &overlay.Map{}
		c.Maps.Set(field, m)
	}
	return m
}

// Part gives the changes of the map that holds a key, or those of the flat durable fields; nil if
// there are none.
func (c *Changes) Part(k *engine.Key) *overlay.Map {
	if !k.InMap {
		return &c.Flat
	}
	m, _ := c.Maps.Get(k.Field)
	return m
}

// Apply makes newer changes.
func (c *Changes) Apply(newer *Changes) {
	if newer.Wiped {
		c.wipe()
	}
	c.Flat.Apply(&newer.Flat)
	for field, m := range newer.Maps.From("") {
		c.mapOf(field).Apply(m)
	}
}

// Writes are the changes as an operator would make them.
func (c *Changes) Writes() []engine.Write {
	ws := c.Flat.AppendWrites(nil, engine.Key{})
	for field, m := range c.Maps.From("") {
		ws = m.AppendWrites(ws, engine.Key{Field: field, InMap: true})
	}
	return ws
}

// ledgerEntry names an entry of a map of the ledger.
type ledgerEntry struct{ field, key string }

// book writes an entry of the ledger as a change of the ledger's actor. A nil value removes the entry.
func (f *Flow) book(field, key string, value []byte) {
	c := f.change(f.Entry(ledger.Actor))
	f.Seen++
	if value != nil {
		c.mapOf(field).Set(key, value)
	} else if _, created := c.created[ledgerEntry{field, key}]; created {
		delete(c.created, ledgerEntry{field, key})
		c.mapOf(field).Unset(key)
	} else {
		c.mapOf(field).Delete(key)
	}
}

// bookNew is book for an entry that the ledger does not have. Most questions, offers and chores are gone again before the next
// checkpoint, which then need not delete them from the store. That does not hold while the journal is applied, since
// the store may be newer than the record.
func (f *Flow) bookNew(field, key string, value []byte) {
	c := f.change(f.Entry(ledger.Actor))
	f.Seen++
	m := c.mapOf(field)
	if _, _, hidesOlder := m.Get(key); f.Live && !hidesOlder {
		if c.created == nil {
			c.created = map[ledgerEntry]struct{}{}
		}
		c.created[ledgerEntry{field, key}] = struct{}{}
	}
	m.Set(key, value)
}
