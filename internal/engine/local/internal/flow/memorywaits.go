package flow

import "time"

// This file decides which work waits because the leader's memory is full. residents.go has the sizes of the runs.

const (
	// residentPatience is the time without any progress of a workflow after which another run begins. The open runs may wait for that run.
	residentPatience = 10 * time.Second
	// lackRemembered is the time for which operators hear that a workflow has lacked memory. The sweep asks many times in a second.
	lackRemembered = 5 * time.Second
)

// fits reports whether a further run fits beside some runs of its workflow. The workflows with open runs have equal rights to half of
// the room, so large runs do not stop the small runs of another workflow. Expected returns the size with which a run counts at least.
func (f *Flow) fits(w *residents, beside load, expected func(*residents) int64) bool {
	var claimed, active int64
	for _, other := range f.Residents.workflows {
		claimed, active = claimed+other.claimed(expected(other)), active+min(other.count, 1)
	}
	next, room := expected(w), f.Residents.Room()
	return beside.count == 0 || claimed+next <= room || beside.claimed(next)+next <= room/2/active
}

// hasMemoryFor reports whether another run of a workflow fits. If not, the clock gets an alarm when a run of that workflow leaves.
func (f *Flow) hasMemoryFor(typ string) bool { return f.admitsRun(typ, false) }

// admitsRun is hasMemoryFor. For a child, the parents do not use up the right of their workflow, since they only leave when their children end.
func (f *Flow) admitsRun(typ string, isChild bool) bool {
	w := f.Residents.workflows[typ]
	if w == nil || w.count == 0 {
		return true
	}
	now, beside := f.Now(), w.load
	if isChild {
		beside = load{w.count - w.parents.count, w.bytes - w.parents.bytes}
	}
	fits := f.fits(w, beside, func(w *residents) int64 { return w.expected(now) })
	if w.wanted = !fits && now.Sub(w.progressed).Abs() < residentPatience; w.wanted {
		w.lacked = now
	}
	return !w.wanted
}

// hasMemoryForHeld is hasMemoryFor for the next run of an order, which may be nil. If only a child fits, a child is next.
func (f *Flow) hasMemoryForHeld(typ string, order *HeldOrder) bool {
	if f.hasMemoryFor(typ) {
		return true
	}
	if !order.hasChildren() || !f.admitsRun(typ, true) {
		return false
	}
	order.isChildNext = true
	return true
}

// holdsChild is holdsStart for a child.
func (f *Flow) holdsChild(p *Pending) bool {
	if f.Residents.Room == nil || f.CancelOf(p) != nil {
		return false
	}
	typ := p.Request.Actor.Type
	x := f.intakeOf(typ)
	othersWait := x.held.hasChildren()
	if othersWait && x.mayPass == 0 || !f.admitsRun(typ, true) {
		f.holdOnDisk(p)
		return true
	}
	if othersWait {
		x.mayPass--
	}
	f.reside(p)
	return false
}

// HoldsStranded reports whether the run of an actor that has waited for a worker does not fit. If so, the engine puts it back. A new
// leader finds all runs that the last one has executed, which may have had more memory, or may have died before it could hold them.
// These runs count with their present size, since a guess would delay runs that have fitted before.
func (f *Flow) HoldsStranded(a *ActorEntry) bool {
	if f.Residents.Room == nil || !a.Stranded() || f.Residents.runs[a.Next()] != nil {
		return false
	}
	p := a.Next()
	if _, misses := f.MissingPlace(p); misses || p.Status != InFlow || p.admission != 0 {
		return false
	}
	w := f.Residents.workflows[p.Request.Actor.Type]
	if w != nil && p.mayBeHeld() && f.CancelOf(p) == nil && !f.fits(w, w.load, func(*residents) int64 { return 0 }) {
		f.holdOnDisk(p)
		return true
	}
	f.reside(p)
	return false
}

// lacksMemory reports whether the held runs of a workflow wait for memory, and not for their workers.
func (f *Flow) lacksMemory(typ string, now time.Time) bool {
	w := f.Residents.workflows[typ]
	return w != nil && len(f.Placement.Hosts[typ]) > 0 && now.Sub(w.lacked).Abs() < lackRemembered
}

// IsFull reports whether the flow and some timers are so many requests that those of clients are refused.
func (f *Flow) IsFull(timers int) bool {
	return f.Residents.MostRequests > 0 && f.Count[InFlow]+timers >= f.Residents.MostRequests
}

// IsNearlyFull reports whether due reminders and delayed tells have to wait. They leave the last part of the room to clients.
func (f *Flow) IsNearlyFull() bool {
	return f.Residents.MostRequests > 0 && f.Count[InFlow] >= f.Residents.MostRequests/8*7
}
