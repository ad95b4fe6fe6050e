package local

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// lateTells are the tells of a record that has too many for one hold of the mutex. They enter the
// flow in parts, after the rest of the record was applied, and get the places that a replay gives
// them.
//
// The delay cannot be observed. Locking the mutex enters all of them first. Only requests, outcomes
// and reads of state go ahead (guarded.lockAhead), and the line of an actor gets its late tells
// before any later request (flow.entry).
type lateTells struct {
	tells   []*engine.Request      // nil for those that have entered
	byActor map[engine.Actor][]int // indexes of tells, ascending
	next    int                    // all tells before this index have entered
	now     time.Time              // see isScheduled

	// The first tell has these places, and the others follow.
	place  uint64
	listed engine.Cursor
}

// fewTells is the number of tells that enter the flow in the hold of their record.
const fewTells = perHold / 4

// newLateTells returns nil if the recorded requests are few, or not only tells.
func newLateTells(ef *effects) *lateTells {
	if len(ef.Requests) <= fewTells || slices.ContainsFunc(ef.Requests, linked) {
		return nil
	}
	l := &lateTells{tells: make([]*engine.Request, 0, len(ef.Requests)), byActor: map[engine.Actor][]int{}, now: ef.now}
	keyed := map[engine.ID]bool{}
	for i, r := range ef.Requests {
		if ef.skips(i) || keyed[r.ID] {
			continue
		}
		if r.Keyed {
			keyed[r.ID] = true
		}
		l.byActor[r.Actor] = append(l.byActor[r.Actor], len(l.tells))
		l.tells = append(l.tells, r)
	}
	if len(l.tells) <= fewTells {
		return nil
	}
	return l
}

// linked reports whether applying r changes its sender too.
func linked(r *engine.Request) bool {
	return r.Kind != engine.KindTell || r.Once || r.Caller != nil || !r.Waiter.IsZero()
}

// concern reports whether a record with these effects and this outcome has to wait for the late tells.
func (l *lateTells) concern(ef *effects, o *engine.Outcome) bool {
	told := func(r *engine.Request) bool { return r != nil && l.byActor[r.Actor] != nil }
	return len(ef.Requests) > fewTells || slices.ContainsFunc(ef.Requests, told) || o != nil && told(o.Tail)
}

// putOff applies the requests of the record at a position by reserving their places. There are no
// other late tells.
func (f *flow) putOff(l *lateTells, at engine.Position) {
	l.place, l.listed = f.places+1, f.list.reserve(at, len(l.tells))
	f.places += uint64(len(l.tells))
	f.late = l
}

// enterNextLate enters the oldest late tell.
func (f *flow) enterNextLate() {
	l := f.late
	f.enterLate(l.next)
	if l.next++; l.next == len(l.tells) {
		f.late = nil
	}
}

// enterLateOf enters the late tells to one actor.
func (f *flow) enterLateOf(id engine.Actor) {
	for _, i := range f.late.byActor[id] {
		f.enterLate(i)
	}
	delete(f.late.byActor, id)
}

func (f *flow) enterLate(i int) {
	l := f.late
	r := l.tells[i]
	if f.seen++; r == nil {
		return
	}
	l.tells[i] = nil
	f.late = nil // else flow.entry would enter the following tells to the actor first
	f.admit(r, isScheduled(r, l.now), l.place+uint64(i), engine.Cursor{At: l.listed.At, N: l.listed.N + uint32(i)})
	f.late = l
}
