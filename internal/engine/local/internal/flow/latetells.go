package flow

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// lateTells are the tells of a record that enter the flow after the rest of it was applied. They
// get the places that a replay gives them.
type lateTells struct {
	tells   []*engine.Request      // nil for those that have entered
	byActor map[engine.Actor][]int // indexes of tells, ascending
	next    int                    // all tells before this index have entered
	now     time.Time              // see isScheduled
	fingers fingerprints

	// The first tell has these places, and the others follow.
	place  uint64
	listed engine.Cursor

	// tail is the tail call of the same record to an actor that is told. It follows the tell with
	// the index beforeTail.
	tail       *Pending
	beforeTail int
}

// newLateTells returns nil if the recorded requests are few, or not only tells.
func newLateTells(ef *Effects) *lateTells {
	if len(ef.Requests) <= FewTells || slices.ContainsFunc(ef.Requests, linked) {
		return nil
	}
	l := &lateTells{tells: make([]*engine.Request, 0, len(ef.Requests)), byActor: map[engine.Actor][]int{}, now: ef.Now, fingers: ef.Fingerprints}
	keyed := map[engine.ID]bool{}
	for _, r := range ef.Requests {
		if keyed[r.ID] {
			continue
		}
		if r.Keyed {
			keyed[r.ID] = true
		}
		l.byActor[r.Actor] = append(l.byActor[r.Actor], len(l.tells))
		l.tells = append(l.tells, r)
	}
	if len(l.tells) <= FewTells {
		return nil
	}
	return l
}

// linked reports whether applying r changes its sender too.
func linked(r *engine.Request) bool {
	return r.Kind != engine.KindTell || r.Once || r.Caller != nil || !r.Waiter.IsZero()
}

// putOff applies the requests of the record at a position by reserving their places. There are no
// other late tells.
func (f *Flow) putOff(l *lateTells, at engine.Position) {
	l.place, l.listed = f.Places+1, f.list.reserve(at, len(l.tells))
	f.Places += uint64(len(l.tells))
	f.lateTells, f.PutOffNow = l, true
}

// precede reports whether the tail call of p, recorded at a position, has to wait for tells of
// the same record. Until then p is in no line.
func (l *lateTells) precede(p *Pending, at engine.Position) bool {
	before := l.byActor[p.Request.Actor]
	if at != l.listed.At || len(before) == 0 {
		return false
	}
	l.tail, l.beforeTail = p, before[len(before)-1]
	p.Actor = &ActorEntry{Type: &p.Request.Actor.Type, ID: p.Request.Actor.ID}
	return true
}

// enterNextLate enters the oldest late tell.
func (f *Flow) enterNextLate() {
	l := f.lateTells
	f.enterLate(l.next)
	l.next++
	if l.next == len(l.tells) {
		f.lateTells = nil
	}
}

// enterLateOf enters the late tells to one actor.
func (f *Flow) enterLateOf(id engine.Actor) {
	for _, i := range f.lateTells.byActor[id] {
		f.enterLate(i)
	}
	delete(f.lateTells.byActor, id)
}

func (f *Flow) enterLate(i int) {
	l := f.lateTells
	r := l.tells[i]
	f.Seen++
	if r == nil {
		return
	}
	l.tells[i] = nil
	f.lateTells = nil // else Flow.Entry would enter the following tells to the actor first
	f.admit(r, l.fingers[r], isScheduled(r, l.now), l.place+uint64(i), engine.Cursor{At: l.listed.At, N: l.listed.N + uint32(i)})
	if l.tail != nil && i == l.beforeTail {
		f.moveIn(l.tail)
	}
	f.lateTells = l
}
