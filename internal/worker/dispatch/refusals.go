package dispatch

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/rewind"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A refusal that an effect or a wait has followed is final (docs/internals/books.md, rule 2): the code has acted on the
// refusal, so the next attempt has to find it again. This file applies the rule to a method's retry, and the engine to its
// resume. For the runs of workflows, package replay decides.

// waypoint is an action, a call made once or a note that an attempt has come to, or a question for which a method has waited. In the
// call of a type that is Opaque, the other nested calls are waypoints too.
type waypoint struct {
	id      engine.ID
	call    *Wait // nil unless it is a call
	waited  bool
	hasUndo bool
}

// noteUndoOnWay says that the waypoint of an action has an undo.
func (attempt *Attempt) noteUndoOnWay(id engine.ID) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	for i, point := range slices.Backward(attempt.way) {
		if point.id == id {
			attempt.way[i].hasUndo = true
			return
		}
	}
}

// entries describes the waypoints of a method. A step without a recorded result counts as failed. Worker.mu is held.
func (attempt *Attempt) entries() []rewind.Entry {
	entries := make([]rewind.Entry, len(attempt.way))
	for i, point := range attempt.way {
		e := rewind.Entry{Failed: true, Waited: point.waited, Order: i}
		var response engine.Response
		if p := point.call; p != nil && p.settled.Load() {
			response, e.Failed = p.resp, p.resp.Outcome.Failure != nil
		}
		if m := attempt.e.history.find(point.id); m != nil && (m.isRead() || m.isSpentLookup()) {
			e.Failed = false
		} else if m != nil {
			if e.Failed, e.Temporary = m.Failed || m.Doubt, m.Temporary; !m.Failed || m.Doubt || response.LeavesEffect {
				e.State = rewind.Stands
			}
		} else if point.waited {
			e.Failed = false
		} else if point.hasUndo {
			e.State = rewind.InDoubt
		}
		entries[i] = e
	}
	return entries
}

// finalRefusals returns the failed entries that a retry does not renew.
func (attempt *Attempt) finalRefusals() (final []engine.ID) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	entries, ids := attempt.entries(), make([]engine.ID, len(attempt.way))
	for i, point := range attempt.way {
		m := attempt.e.history.find(point.id)
		if entries[i].Failed = m != nil && m.Failed; m != nil {
			ids[i] = m.ID
		}
	}
	for i, s := range rewind.Rewind(entries, rewind.Cause{Reason: rewind.Retry}).Steps {
		if entries[i].Failed && s.Fate == rewind.Stay && !mutant.Is(mutant.FinalRefusalRenewed) {
			final = append(final, ids[i])
		}
	}
	return final
}
