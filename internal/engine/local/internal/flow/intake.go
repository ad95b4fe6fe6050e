package flow

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Work that has begun goes first. A new run is in the *intake* of its workflow from its start until its first attempt records something.
// That record queues behind all other work of the worker and the engine, so the size of the intake measures their lag. While the intake is
// full, or the sweep lags, the engine *holds* further starts: it suspends each on disk before its first attempt, and the sweep wakes
// them when there is room. A child belongs to work that has begun, so only a lack of memory holds it (residents.go). See decision 200.

const (
	// intakePerHost is the size of the intake for each worker of a workflow.
	intakePerHost = 256
	// passingPerHeld new starts may pass the held starts for each of those that begins. A start that passes costs no write and no read
	// of the store, so a backlog also shrinks under a load that is near the best rate.
	passingPerHeld = 3
	// crowdedPatience is StartingFor for a run that records its first action in advance. Only lag delays that record, or slow code before it.
	crowdedPatience = 10 * time.Second
)

// Intake has the new runs of each workflow that have recorded nothing yet. None of it is recorded.
type Intake struct {
	// OldestHeld is the time at which the oldest of the held starts of each workflow was held, as the sweep has last seen it, in Unix nanoseconds.
	OldestHeld map[string]int64

	byType map[string]*intake
}

// intake is the intake of one workflow.
type intake struct {
	begun fading // see roomForCommits

	room[newRun]
	mayPass int        // the number of new starts that may pass the held ones
	held    *HeldOrder // nil until a start is held
}

type newRun struct {
	p       *Pending
	entered time.Time
}

func (r newRun) isInRoom() bool { return r.p.admission.inIntake() }

// admission says how a run stands to the intake.
type admission uint8

const (
	_               admission = iota
	admitted                  // the run is in the intake
	admittedCrowded           // the same, and its worker is asked to record the first action in advance
	toBeHeld                  // the run is in Woken.Surplus
)

func (a admission) inIntake() bool { return a == admitted || a == admittedCrowded }

func (f *Flow) intakeOf(typ string) *intake {
	x := f.Intake.byType[typ]
	if x == nil {
		if x = new(intake); f.Intake.byType == nil {
			f.Intake.byType = map[string]*intake{}
		}
		f.Intake.byType[typ] = x
	}
	return x
}

// mayBeHeld reports whether p, which is in the flow, is a run to which nothing in memory refers, and which waits for no answer.
func (p *Pending) mayBeHeld() bool {
	r := p.Request
	return r.IsRun() && r.Kind == engine.KindTell && r.Undo == nil && r.Reminder == "" && p.Parent == nil && p.Child == nil && !p.Retrying &&
		p.Ending == nil && p.CancelMark == nil && p.Actor.Line.Len() == 1 && len(p.Asks()) == 0 && len(p.runJoins()) == 0
}

// isNewStart reports whether p may be held, and has not begun.
func (p *Pending) isNewStart() bool { return p.isUnbegunRun() && p.mayBeHeld() }

// IsHeld reports whether p is a held start, or a run that a new leader has held before its first suspension.
func (p *Pending) IsHeld() bool { return p.IsPutBack() && !p.WakesAt().IsZero() && p.rests == 0 }

// deliverStart delivers p, which has entered the flow or has received a place, unless p has to be held. A run gets its places first, so
// that the runs wait for places in the order of their starts.
func (f *Flow) deliverStart(p *Pending) {
	if _, misses := f.MissingPlace(p); misses || !f.holdsStart(p) {
		f.deliver(p)
	}
}

// holdsStart reports whether p, which has just entered the flow, is a start that has to wait. If so, p is not delivered, and the engine puts it back.
func (f *Flow) holdsStart(p *Pending) bool {
	if !f.Live || !p.isNewStart() || p.admission != 0 {
		return false
	}
	if p.Request.Delegation != nil {
		return f.holdsChild(p)
	}
	typ := p.Request.Actor.Type
	x, size, othersWait := f.intakeOf(typ), f.intakeSize(typ), f.StoredRuns.Held[typ] > 0
	first, end := f.Ledger.Chores.Range()
	lags := x.count+1 >= size || int(end-first) > size // the last place is for a held start, so in_memory=1 holds each start
	yields := othersWait && (x.mayPass == 0 || x.held.outranks(p.Request))
	if lags || yields || !f.hasMemoryFor(typ) {
		f.holdOnDisk(p)
		return true
	}
	if othersWait {
		x.mayPass--
	}
	f.enterIntake(x, p)
	return false
}

// holdOnDisk leaves it to the engine to put p back.
func (f *Flow) holdOnDisk(p *Pending) {
	p.admission, f.Woken.Surplus = toBeHeld, append(f.Woken.Surplus, p)
	f.Alarm()
}

// OutrunsSweep reports whether a start of a client would be held although the workers have room, since the sweep has not yet woken the
// starts that it would pass; or whether the start would join many applicants for tickets.
func (f *Flow) OutrunsSweep(typ string) bool {
	if _, limited := f.runLimits[typ]; limited && len(f.Applicants.queue) > intakePerHost {
		return true
	}
	if f.StoredRuns.Held[typ] == 0 {
		return false
	}
	x := f.intakeOf(typ)
	return x.mayPass == 0 && x.count < f.intakeSize(typ)/4 && f.hasMemoryFor(typ)
}

// releaseStart notes that a held start has entered the flow.
func (f *Flow) releaseStart(p *Pending) {
	if typ := p.Request.Actor.Type; f.Live {
		x := f.intakeOf(typ)
		x.mayPass = min(x.mayPass+passingPerHeld, f.intakeSize(typ))
		f.enterIntake(x, p)
	}
}

// enterIntake adds p to an intake. A first action is not recorded in advance, so a slow action would look like lag. Therefore only a
// quarter of the intake has runs that may save that record.
func (f *Flow) enterIntake(x *intake, p *Pending) {
	x.enter(newRun{p, f.Now()})
	f.reside(p)
	if p.admission = admitted; x.count > f.intakeSize(p.Request.Actor.Type)/4 {
		p.admission = admittedCrowded
	}
}

// leaveIntake notes that p has recorded something, or leaves the flow.
func (f *Flow) leaveIntake(p *Pending) {
	was := p.admission
	if p.admission = 0; !was.inIntake() {
		return
	}
	typ := p.Request.Actor.Type
	x := f.Intake.byType[typ]
	f.roomForCommits(typ, 1)
	if x.leave(f, f.intakeSize(typ)/4); x.count == 0 { // frees the inputs of the runs
		x.order = slices.Delete(x.order, 0, len(x.order))
	}
}

// HasRoomToBegin reports whether the sweep may wake another held start of a workflow. It may fill half of the intake, and leaves the
// rest to the starts that pass. Without room, the clock gets an alarm when only a quarter is taken.
func (f *Flow) HasRoomToBegin(typ string) bool {
	x := f.intakeOf(typ)
	x.wanted = x.count >= max(1, f.intakeSize(typ)/2)
	return !x.wanted && f.hasMemoryForHeld(typ, x.held)
}

// ReviewIntake takes the runs out of the intake of a workflow that wait for something else than their worker and the engine.
func (f *Flow) ReviewIntake(typ string, now time.Time) {
	if len(f.Placement.Hosts[typ]) > 0 {
		f.intakeOf(typ).review(func(r newRun) bool { return f.awaitsFirstRecord(r, now) }, func(r newRun) { f.leaveIntake(r.p) })
	}
}

func (f *Flow) awaitsFirstRecord(r newRun, now time.Time) bool {
	p, patience := r.p, StartingFor
	if p.admission == admittedCrowded {
		patience = crowdedPatience
	}
	switch {
	case f.waitsForOthers(p) || f.Limits.Limiter.Awaited(p.Request.ID) != "":
		return false
	case p.Worker == nil: // no worker may run it yet, and so no later start either
		return true
	}
	return now.Sub(r.entered).Abs() < patience
}
