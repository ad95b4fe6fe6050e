package local

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// Two kinds of work are too long for one hold of the mutex, and must still look like one step:
// the many tells of a record, and the delivery of a long line. They are done late, in parts.
//
// The delay cannot be observed, because locking the mutex first does all late work. Only requests,
// outcomes and reads of state go ahead (guarded.lockAhead). An actor that they reach gets its
// share of the late work before anything else (flow.entry, flow.deliver).

// isLate reports whether there is late work.
func (f *flow) isLate() bool { return f.lateTells != nil || len(f.lateLine) > 0 }

// doLate does the next piece of late work.
func (f *flow) doLate() {
	if len(f.lateLine) > 0 {
		f.deliverNextLate()
	} else {
		f.enterNextLate()
	}
}

// awaitsLate reports whether a record with these effects and this outcome should wait for the late
// work, which it would else have to do in its own hold.
func (f *flow) awaitsLate(ef *effects, o *engine.Outcome) bool {
	reaches := func(r *engine.Request) bool {
		return r != nil && (f.lateTells != nil && f.lateTells.byActor[r.Actor] != nil || len(f.lateLine) > 0 && f.lateActor.Actor() == r.Actor)
	}
	return len(ef.Requests) > fewTells || slices.ContainsFunc(ef.Requests, reaches) || o != nil && reaches(o.Tail)
}

// deliverInParts delivers those requests of an actor that are delivered nowhere, in their order.
// mu is held, and there is no late work.
func (e *Engine) deliverInParts(a *actor) {
	f := e.mu.f
	f.lateActor, f.lateLine = a, slices.AppendSeq(make([]*pending, 0, a.line.Len()), a.line.All)
	e.mu.awaitLate()
}

// deliverLateOf delivers the rest of the late line if it is that of a.
func (f *flow) deliverLateOf(a *actor) {
	for len(f.lateLine) > 0 && f.lateActor == a {
		f.deliverNextLate()
	}
}

func (f *flow) deliverNextLate() {
	p, rest := f.lateLine[0], f.lateLine[1:]
	f.lateLine = nil // else flow.deliver would deliver the rest first
	if f.seen++; p.actor == f.lateActor && p.isLone() {
		f.deliver(p)
	}
	if len(rest) > 0 {
		f.lateLine = rest
	}
}

// lateTells are the tells of a record that enter the flow after the rest of it was applied. They
// get the places that a replay gives them.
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

// putOff applies the requests of the record at a position by reserving their places. There are no
// other late tells.
func (f *flow) putOff(l *lateTells, at engine.Position) {
	l.place, l.listed = f.places+1, f.list.reserve(at, len(l.tells))
	f.places += uint64(len(l.tells))
	f.lateTells = l
}

// enterNextLate enters the oldest late tell.
func (f *flow) enterNextLate() {
	l := f.lateTells
	f.enterLate(l.next)
	if l.next++; l.next == len(l.tells) {
		f.lateTells = nil
	}
}

// enterLateOf enters the late tells to one actor.
func (f *flow) enterLateOf(id engine.Actor) {
	for _, i := range f.lateTells.byActor[id] {
		f.enterLate(i)
	}
	delete(f.lateTells.byActor, id)
}

func (f *flow) enterLate(i int) {
	l := f.lateTells
	r := l.tells[i]
	if f.seen++; r == nil {
		return
	}
	l.tells[i] = nil
	f.lateTells = nil // else flow.entry would enter the following tells to the actor first
	f.admit(r, isScheduled(r, l.now), l.place+uint64(i), engine.Cursor{At: l.listed.At, N: l.listed.N + uint32(i)})
	f.lateTells = l
}
