package flow

import (
	"container/heap"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Turns knows for which invocation each scheduled undo waits at present. It is not recorded: after an opening all such undos are
// due, and the sweep looks at each of them again.
type Turns struct {
	// Due lists the undos at which the next sweep has to look.
	Due     []engine.ID
	waiting map[engine.ID]*Turn
	// watchers has the waiting undos by the invocation for which they wait.
	watchers map[engine.ID]map[engine.ID]struct{}
}

// Turn is the progress of an undo that awaits its turn.
type Turn struct {
	// Passed counts the first of engine.Undo.Awaits for which the undo waits no longer.
	Passed int
	// since is the time at which an awaited invocation has last begun or ended, or else that of the first look.
	since time.Time
}

// TurnOf returns the progress of an undo that awaits its turn.
func (f *Flow) TurnOf(id engine.ID) *Turn {
	t := &f.Turns
	if t.waiting == nil {
		t.waiting, t.watchers = map[engine.ID]*Turn{}, map[engine.ID]map[engine.ID]struct{}{}
	}
	if t.waiting[id] == nil {
		t.waiting[id] = &Turn{since: f.Now()}
	}
	return t.waiting[id]
}

// HoldsUp reports whether an open invocation keeps the undo p from beginning. If so, p becomes due when that may have changed.
func (f *Flow) HoldsUp(other, p *Pending) bool {
	id, until := p.Request.ID, f.Now().Add(engine.UndoPatience)
	turn := f.TurnOf(id)
	switch {
	case other.Status == Parked || other.Status == Failed:
		return false
	case !other.Request.AwaitsTurn():
		if until = turn.since.Add(engine.UndoPatience); !until.After(f.Now()) {
			return false
		}
	}
	watchers := f.Turns.watchers
	if watchers[other.Request.ID] == nil {
		watchers[other.Request.ID] = map[engine.ID]struct{}{}
	}
	watchers[other.Request.ID][id] = struct{}{}
	f.lookAgainAt(p, until)
	return true
}

// ExamineTurn passes an undo that is first in Flow.Due on to the sweep.
func (f *Flow) ExamineTurn(p *Pending) {
	f.Turns.Due = append(f.Turns.Due, p.Request.ID)
	f.lookAgainAt(p, f.Now().Add(engine.UndoPatience))
}

func (f *Flow) lookAgainAt(p *Pending, when time.Time) {
	at := int(p.heap.ofAll - 1)
	f.Due.Items[at].When = when
	heap.Fix(&f.Due.dueHeap, at)
}

// passTurn is called when an invocation leaves the schedule, is parked, or ends.
func (f *Flow) passTurn(id engine.ID) {
	t := &f.Turns
	if len(t.waiting)+len(t.watchers) == 0 {
		return
	}
	delete(t.waiting, id)
	first := len(t.Due)
	for watcher := range t.watchers[id] {
		if turn := t.waiting[watcher]; turn != nil {
			turn.since, t.Due = f.Now(), append(t.Due, watcher)
		}
	}
	delete(t.watchers, id)
	if len(t.Due) > first {
		slices.SortFunc(t.Due[first:], engine.ID.Compare) // so that a simulation repeats
		f.Alarm()
	}
}
