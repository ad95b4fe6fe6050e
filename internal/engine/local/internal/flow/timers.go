package flow

import (
	"container/heap"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Timers orders the delayed tells and the reminders in memory by their due time, for the application and for each actor.
type Timers struct {
	dueHeap
	byActor map[engine.Actor]*dueHeap // lacks the undos that wait for their turn
	// noneBefore is a time before which no timer is due, in memory or in the backlog, in Unix nanoseconds.
	noneBefore atomic.Int64
}

// DueItem is a delayed tell or a reminder, with its time.
type DueItem struct {
	When     time.Time
	Tell     *Pending
	Reminder *Reminder
}

// duePlaces has the indexes of a timer in its two heaps, each plus one. It has 0 for a heap that lacks the timer.
type duePlaces struct{ ofAll, ofActor int32 }

func (it DueItem) places() *duePlaces {
	if it.Tell != nil {
		return &it.Tell.heap
	}
	return &it.Reminder.heap
}

func (t *Timers) push(when time.Time, p *Pending, r *Reminder) {
	it := DueItem{when, p, r}
	heap.Push(&t.dueHeap, it)
	if p != nil && p.Request.AwaitsTurn() {
		return
	}
	own := t.byActor[it.Actor()]
	if own == nil {
		if t.byActor == nil {
			t.byActor = map[engine.Actor]*dueHeap{}
		}
		own = &dueHeap{isOfActor: true}
		t.byActor[it.Actor()] = own
	}
	heap.Push(own, it)
	t.noneBefore.Store(min(t.noneBefore.Load(), record.Nanos(when)))
}

func (t *Timers) remove(at duePlaces) {
	if at.ofAll == 0 {
		return
	}
	a := heap.Remove(&t.dueHeap, int(at.ofAll-1)).(DueItem).Actor()
	if at.ofActor == 0 {
		return
	}
	own := t.byActor[a]
	if heap.Remove(own, int(at.ofActor-1)); own.Len() == 0 {
		delete(t.byActor, a)
	}
}

// Shorten lets no tell with a delay wait for longer than that, from now on. Nothing is
// recorded: another opening does the same.
func (t *Timers) Shorten(now time.Time) {
	for i := range t.Items {
		it := &t.Items[i]
		if it.Tell == nil || !it.Tell.Request.Relative {
			continue
		}
		r := it.Tell.Request
		it.When = now.Round(0).Add(min(it.When.Sub(now), r.NotBefore.Sub(r.Created)))
		if own, at := t.byActor[r.Actor], int(it.Tell.heap.ofActor-1); at >= 0 {
			own.Items[at].When = it.When
			heap.Fix(own, at)
		}
	}
	heap.Init(&t.dueHeap)
}

// FirstOf is First among the timers of an actor.
func (t *Timers) FirstOf(a engine.Actor) (it DueItem, ok bool) {
	if own := t.byActor[a]; own != nil {
		return own.First()
	}
	return it, false
}

// NoneBefore returns a time before which no timer is due, in Unix nanoseconds. It is math.MaxInt64 without timers, and 0 until the
// first call of NoteFirstTimer. It needs no mutex.
func (t *Timers) NoneBefore() int64 { return t.noneBefore.Load() }

// NoteFirstTimer makes Timers.NoneBefore exact.
func (f *Flow) NoteFirstTimer() {
	first := int64(math.MaxInt64)
	if it, ok := f.Due.First(); ok {
		first = record.Nanos(it.When)
	}
	if stored := f.Ledger.Backlog.NextTimer; stored != 0 {
		first = min(first, stored)
	}
	f.Due.noneBefore.Store(first)
}

// dueHeap is a heap of timers that keeps their duePlaces up to date.
type dueHeap struct {
	Items     []DueItem
	isOfActor bool
}

// First gives the next item; ok is false if there is none.
func (h *dueHeap) First() (it DueItem, ok bool) {
	if len(h.Items) == 0 {
		return it, false
	}
	return h.Items[0], true
}

func (h *dueHeap) placeOf(it DueItem) *int32 {
	if h.isOfActor {
		return &it.places().ofActor
	}
	return &it.places().ofAll
}

// Len implements heap.Interface.
func (h *dueHeap) Len() int { return len(h.Items) }

// Less implements heap.Interface.
func (h *dueHeap) Less(i, j int) bool { return h.Items[i].When.Before(h.Items[j].When) }

// Swap implements heap.Interface.
func (h *dueHeap) Swap(i, j int) {
	h.Items[i], h.Items[j] = h.Items[j], h.Items[i]
	*h.placeOf(h.Items[i]), *h.placeOf(h.Items[j]) = int32(i+1), int32(j+1)
}

// Push implements heap.Interface.
func (h *dueHeap) Push(x any) {
	it := x.(DueItem)
	h.Items = append(h.Items, it)
	*h.placeOf(it) = int32(len(h.Items))
}

// Pop implements heap.Interface.
func (h *dueHeap) Pop() any {
	it := h.Items[len(h.Items)-1]
	h.Items[len(h.Items)-1] = DueItem{}
	h.Items = h.Items[:len(h.Items)-1]
	*h.placeOf(it) = 0
	return it
}

// checkPlaces is a part of the check of the flow's invariants.
func (h *dueHeap) checkPlaces() error {
	for i, it := range h.Items {
		if at := *h.placeOf(it); int(at) != i+1 || it.places().ofAll == 0 {
			return fmt.Errorf("due %d is referred to as %+v", i, *it.places())
		}
	}
	return nil
}
