package local

import "github.com/pawl-go/pawl/engine"

// rowTracker tracks the rows of the flow that the next checkpoint has to write. The rows of
// requests are all of one moment, that of the marker, although they are taken bit by bit:
// the row of a request is taken before the request changes. Records of reminders and pauses
// replace their whole state, so their rows may be newer than the marker.
type rowTracker struct {
	full      bool   // all rows are to be written, and all others removed
	number    uint32 // of the checkpoint that takes rows, or took them last
	taking    bool
	taken     batches[taken]
	removed   []engine.ID // had rows
	reminders map[reminderKey]struct{}
	pauses    map[engine.Actor]struct{}
}

type reminderKey struct {
	actor engine.Actor
	name  string
}

// rowState is the state of a request's row in the store.
type rowState struct {
	saved bool   // the store has a row, or will with the checkpoint being made
	dirty bool   // it is older than the request
	seen  uint32 // the last checkpoint that has seen the request, or was made before it was there
}

// add is called for a request that is new.
func (t *rowTracker) add(p *pending) { p.row = rowState{dirty: true, seen: t.number} }

// touch is called before a request changes.
func (t *rowTracker) touch(p *pending) {
	t.take(p)
	p.row.dirty = true
}

// gone is called before a request is dropped.
func (t *rowTracker) gone(p *pending) {
	t.touch(p)
	if p.row.saved {
		t.removed = append(t.removed, p.req.ID)
		p.row.saved = false
	}
}

// take takes the row of a request, if the checkpoint that is taking rows needs it.
func (t *rowTracker) take(p *pending) {
	if !t.taking || p.row.seen == t.number {
		return
	}
	p.row.seen = t.number
	if p.row.dirty || t.full {
		t.taken.add(p.taken())
		p.row.dirty, p.row.saved = false, true
	}
}

// begin starts taking the rows of the existing requests, and returns the changes tracked so
// far.
func (t *rowTracker) begin() (before rowTracker) {
	before = *t
	t.number++
	t.taking = true
	t.removed, t.reminders, t.pauses = nil, nil, nil
	return before
}

// end gives the rows that were taken.
func (t *rowTracker) end() batches[taken] {
	rows := t.taken
	t.taking, t.taken = false, nil
	return rows
}

func (t *rowTracker) reminder(r *reminder) {
	if t.reminders == nil {
		t.reminders = map[reminderKey]struct{}{}
	}
	t.reminders[reminderKey{r.Actor, r.Name}] = struct{}{}
}

func (t *rowTracker) paused(id engine.Actor) {
	if t.pauses == nil {
		t.pauses = map[engine.Actor]struct{}{}
	}
	t.pauses[id] = struct{}{}
}
