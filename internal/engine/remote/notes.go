package remote

import (
	"slices"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// notes holds the results that were sent lazily (engine.Progress.Lazy), until the writer of the connection runs. An
// attempt repeats such results in its next record. When actions follow each other, that record is usually made before the
// writer runs, and the note then needs no message and no record of its own. No note waits for a timer.
type notes struct {
	mu   sync.Mutex
	held []note // oldest first
}

type note struct {
	by      engine.Attempt
	effects *engine.Effects
}

// mostNotes bounds the held notes, since each call passes over all of them.
const mostNotes = 64

// holdNote keeps lazy results, and wakes the writer.
func (s *session) holdNote(by engine.Attempt, e *engine.Effects) {
	s.notes.mu.Lock()
	s.notes.held = append(s.notes.held, note{by, e})
	full := len(s.notes.held) >= mostNotes
	s.notes.mu.Unlock()
	if full {
		s.sendNotes(nil)
	}
	s.out.nudge()
}

// sendNotes queues the notes that have to precede a call, and drops those that the call repeats. A call of an attempt follows
// the notes of its invocation, and any other call follows all notes. With nil it queues all notes.
func (s *session) sendNotes(before *wire.Call) {
	if before != nil && isClientRequest(before) {
		return
	}
	s.notes.mu.Lock()
	defer s.notes.mu.Unlock()
	s.notes.held = slices.DeleteFunc(s.notes.held, func(n note) bool {
		switch {
		case before == nil || before.By.ID.IsZero():
		case before.By.ID != n.by.ID:
			return false
		case n.isRepeatedBy(before):
			return true
		}
		c := &wire.Call{Op: wire.OpNote, By: n.by, Effects: n.effects}
		s.reportStarts(c)
		s.queue(c)
		return true
	})
}

// isRepeatedBy reports whether a call records all results of the note.
func (n note) isRepeatedBy(c *wire.Call) bool {
	if c.Op != wire.OpSend && c.Op != wire.OpFinish || c.By != n.by || c.Effects.Progress == nil {
		return false
	}
	for i := range n.effects.Progress.Results {
		r := &n.effects.Progress.Results[i]
		if !slices.ContainsFunc(c.Effects.Progress.Results, func(x engine.Result) bool { return x.ID == r.ID && x.Next.Equal(r.Next) }) {
			return false
		}
	}
	return true
}
