package flow

import "github.com/pawl-go/pawl/internal/contract/engine"

// rowTracker tracks the rows of the flow that the next checkpoint has to write. The rows of
// requests are all of one moment, that of the marker, although they are taken bit by bit:
// the row of a request is taken before the request changes. Records of reminders and pauses
// replace their whole state, so their rows may be newer than the marker.
type rowTracker struct {
	// Full is true if the next checkpoint writes all rows, and removes all others.
	Full bool
	// number counts the checkpoints that have taken rows.
	number uint32
	// taking is true while a checkpoint takes rows.
	taking bool
	// taken has the rows that this checkpoint has taken so far.
	taken Batches[Taken]
	// removed lists the invocations that have ended and had rows.
	removed []engine.ID
	// reminders has the reminders that have changed.
	reminders map[ReminderKey]struct{}
	// pauses has the actors that were paused or unpaused.
	pauses map[engine.Actor]struct{}
}

// ReminderKey names a reminder.
type ReminderKey struct {
	Actor engine.Actor
	Name  string
}

// rowState is the state of a request's row in the store.
type rowState struct {
	saved bool   // the store has a row, or will with the checkpoint being made
	dirty bool   // it is older than the request
	seen  uint32 // the last checkpoint that has seen the request, or was made before it was there
}

// add is called for a request that is new.
func (t *rowTracker) add(p *Pending) { p.row = rowState{dirty: true, seen: t.number} }

// touch is called before a request changes. The request is no longer plain then.
func (t *rowTracker) touch(p *Pending) {
	t.take(p)
	p.row.dirty, p.plain = true, false
}

// gone is called before a request is dropped.
func (t *rowTracker) gone(p *Pending) {
	t.touch(p)
	if p.row.saved {
		t.removed = append(t.removed, p.Request.ID)
		p.row.saved = false
	}
}

// take takes the row of a request, if the checkpoint that is taking rows needs it.
func (t *rowTracker) take(p *Pending) {
	if !t.taking || p.row.seen == t.number {
		return
	}
	p.row.seen = t.number
	if p.row.dirty || t.Full {
		t.taken.Add(p.Taken())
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
func (t *rowTracker) end() Batches[Taken] {
	rows := t.taken
	t.taking, t.taken = false, nil
	return rows
}

func (t *rowTracker) reminder(r *Reminder) {
	if t.reminders == nil {
		t.reminders = map[ReminderKey]struct{}{}
	}
	t.reminders[ReminderKey{r.Actor, r.Name}] = struct{}{}
}

func (t *rowTracker) paused(id engine.Actor) {
	if t.pauses == nil {
		t.pauses = map[engine.Actor]struct{}{}
	}
	t.pauses[id] = struct{}{}
}
