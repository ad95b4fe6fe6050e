package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/ordered"
	"github.com/pawl-go/pawl/internal/overlay"
)

// changes are the newest recorded writes of an actor that the store does not have yet.
// Reads lay them over the store. A checkpoint writes them as they are: later writes lie
// over them, and over the changes that a checkpoint failed to write.
type changes struct {
	flat   overlay.Map
	maps   ordered.Map[*overlay.Map] // by the names of their cells
	under  *changes                  // older ones
	wiped  bool                      // nothing older counts
	saving bool                      // a checkpoint is writing them
	late   [][]engine.Write          // yet to be made, see Engine.catchUp
}

// write applies the op writes. Writes that exceed one hold of the mutex are left to
// Engine.catchUp, and so are all later ones.
func (f *flow) write(a *actor, ws []engine.Write) {
	if len(ws) == 0 {
		return
	}
	f.indexes.write(a, ws)
	f.board.Written(a.Actor())
	c := f.change(a)
	if f.live && (len(c.late) > 0 || len(ws) > perHold/2) {
		c.late = append(c.late, ws)
		return
	}
	for i := range ws {
		c.write(&ws[i])
	}
	f.seen += len(ws)
}

// writeLate makes up to n of the late writes, and returns how many.
func (c *changes) writeLate(n int) int {
	ws := c.late[0]
	n = min(n, len(ws))
	for i := range n {
		c.write(&ws[i])
	}
	if c.late[0] = ws[n:]; n == len(ws) {
		c.late = c.late[1:]
	}
	return n
}

// change gives the actor's changes, and notes them for the next checkpoint.
func (f *flow) change(a *actor) *changes {
	if a.changes == nil || a.changes.saving {
		a.changes = &changes{under: a.changes}
		f.dirty = append(f.dirty, a)
	}
	return a.changes
}

// wipe drops all state of an actor.
func (f *flow) wipe(a *actor) {
	f.indexes.wipe(a)
	f.board.Written(a.Actor())
	f.change(a).wipe()
}

func (c *changes) wipe() {
	*c = changes{under: c.under, wiped: true, saving: c.saving}
}

func (c *changes) write(w *engine.Write) {
	m, name := &c.flat, w.Cell
	if w.InMap || w.Op == engine.Clear {
		m, name = c.mapOf(w.Cell), w.Entry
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
func (c *changes) mapOf(cell string) *overlay.Map {
	m, known := c.maps.Get(cell)
	if !known {
		m = &overlay.Map{}
		c.maps.Set(cell, m)
	}
	return m
}

// part gives the changes of the map that holds a key, or those of the flat cells; nil if
// there are none.
func (c *changes) part(k *engine.Key) *overlay.Map {
	if !k.InMap {
		return &c.flat
	}
	m, _ := c.maps.Get(k.Cell)
	return m
}
