package flow

import (
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// setAside puts p beside the flow, as scheduled, parked or failed.
func (f *Flow) setAside(p *Pending, s Status) {
	p.Status = s
	f.tally(p, s, 1)
	if p.HoldsActor() {
		return
	}
	f.listUnpassed(p)
	p.Older = f.Beside[p.Request.Actor]
	if p.Older != nil {
		p.Older.next = p
	}
	f.Beside[p.Request.Actor] = p
}

// takeUp undoes setAside: p goes into the flow, or is dropped.
func (f *Flow) takeUp(p *Pending) {
	f.tally(p, p.Status, -1)
	if p.HoldsActor() {
		return
	}
	f.unlistUnpassed(p)
	switch {
	case p.next != nil:
		p.next.Older = p.Older
	case p.Older != nil:
		f.Beside[p.Request.Actor] = p.Older
	default:
		delete(f.Beside, p.Request.Actor)
	}
	if p.Older != nil {
		p.Older.next = p.next
	}
	p.Older, p.next = nil, nil
}

// about yields an actor's requests in the flow, then those beside it: a parked step that
// holds the actor comes last, so that nothing is delivered when it goes.
func (f *Flow) about(id engine.Actor) iter.Seq[*Pending] {
	return func(yield func(*Pending) bool) {
		if a := f.Actors.Get(id); a != nil {
			for p := range a.Line.All {
				if p.Status == InFlow && !yield(p) {
					return
				}
			}
		}
		for p := f.Beside[id]; p != nil; p = p.Older {
			if !yield(p) {
				return
			}
		}
		if a := f.Actors.Get(id); a != nil && a.Held() != nil {
			yield(a.Held())
		}
	}
}

// settle drops an invocation that is scheduled, parked or failed.
func (f *Flow) settle(p *Pending) {
	f.Rows.gone(p)
	f.dropSeries(p)
	f.countRun(p, false)
	f.withdraw(p, nil)
	f.forgetCancels(p)
	f.takeUp(p)
	f.Reminders.forgetLast(p)
	delete(f.Requests, p.Request.ID)
	f.list.remove(p)
	switch p.Status {
	case Scheduled:
		f.Due.remove(p.heap)
	case Parked:
		f.unhold(p)
	}
	p.Status = Ended
}

// Park applies the op parked: p leaves the flow, and is kept without a return
// address. A step that was entered in place keeps its place, and so its actor.
func (f *Flow) Park(p *Pending, attempts uint32, fail *engine.Failure, when time.Time, at engine.Position) {
	if fail.Holds() {
		f.holdMethod(p, attempts, fail, when, at)
		return
	}
	o := &engine.Outcome{Failure: engine.Parked(p.Request, fail)}
	parent := p.Parent
	f.Rows.touch(p)
	f.bequeathParked(p, o)
	f.release(p, false)
	f.Reminders.forgetFiring(p)
	p.stepAside()
	if p.Request.InPlace {
		f.tally(p, InFlow, -1)
		p.Disown()
		p.Actor.holder = p
		f.hold(p, true)
		p.Worker = nil
	} else {
		f.leave(p)
	}
	f.setAside(p, Parked)
	f.NudgeIfParked(p)
	f.passTurn(p.Request.ID)
	f.keepCall(parent, p, o, engine.LeftStanding, record.Nanos(when), at) // a resume may still give it an effect
	awaited := p.awaitedWhileParked()
	if awaited != nil { // its join gets no answer
		p.Request = Independent(p.Request)
	}
	f.answer(p, parent, engine.Response{ID: p.Request.ID, Outcome: o, At: at})
	p.End = &record.Ending{ID: p.Request.ID, Step: p.Request.Step, Outcome: &engine.Outcome{Failure: fail}, Ended: when}
	p.Request = Independent(p.Request)
	p.Request.Delegation = awaited
	p.Ending, p.Begun, p.Attempts = nil, false, max(p.Attempts, attempts)
	if p.Gone != nil {
		close(p.Gone)
		p.Gone = nil
	}
}

// awaitedWhileParked returns the delegation that p keeps when it is parked, or nil. A cancel that has
// reached p would not come again, so a canceled delegate answers that it is parked.
func (p *Pending) awaitedWhileParked() *engine.Delegation {
	if g := p.Request.Delegation; g != nil && g.OfRun && p.CancelMark == nil {
		return g
	}
	return nil
}

// Independent is r without a return address.
func Independent(r *engine.Request) *engine.Request {
	c := *r
	c.Caller, c.Depth, c.Kind, c.Waiter, c.Once = nil, 0, engine.KindTell, engine.ID{}, false
	c.Delegation, c.Unnamed, c.Lasts = nil, false, false
	if r.Undo != nil {
		c.Undo = new(*r.Undo)
		c.Undo.Replaces = engine.ID{}
	}
	return &c
}

// Resume applies the op resumed: p enters the flow at its end, or continues in
// the place that it has held. Its failed actions, calls and questions are made anew, except those in stay.
func (f *Flow) Resume(p *Pending, stay []engine.ID, at engine.Position) {
	r := p.Request
	if !p.HoldsActor() {
		r = Independent(r)
		r.Delegation = p.Request.Delegation
	}
	f.resumeAs(p, r, stay, at)
}

// resumeAs is Resume with the request that p has afterwards.
func (f *Flow) resumeAs(p *Pending, r *engine.Request, stay []engine.ID, at engine.Position) {
	f.Rows.touch(p)
	f.takeUp(p)
	f.noteResumed(p)
	p.restartAs(r, stay)
	f.list.stand(p, at)
	f.markRejoining(p)
	if p.Actor != nil && p.Actor.holder == p {
		p.Status = InFlow
		f.tally(p, InFlow, 1)
		p.Actor.holder = nil
		if p.Parent == nil {
			f.adopt(p)
		}
		f.deliver(p)
		f.hold(p, false)
		return
	}
	p.Request.InPlace = false
	f.Places++
	p.Place = f.Places
	f.enter(p)
}

// restartAs is the part of resumeAs that changes only p. The row is touched already.
func (p *Pending) restartAs(r *engine.Request, stay []engine.ID) {
	p.reclaimAbandoned()
	if p.End != nil { // else p is reopened, and may never have begun
		p.Attempts = max(1, p.Attempts)
	}
	p.End, p.Lost, p.Begun = nil, 0, false
	p.failures, p.namedWaits, p.Retrying, p.Announced = 0, 0, false, 0
	p.renewAllBut(stay)
	p.endStay()
	p.Request = r
	if p.Status == Failed {
		p.Request.Within = 0 // its deadline has ended with it
	}
	if p.Request.IsReport() {
		p.Request.After, p.Request.Undo.When = nil, engine.UndoOnError
	}
}

// unhold gives the actor free that a parked step has held.
func (f *Flow) unhold(p *Pending) {
	a := p.Actor
	if a == nil || a.holder != p {
		return
	}
	a.holder = nil
	a.Line.Remove(p)
	if a.Worker != nil && !a.Worker.Gone {
		o := &engine.Outcome{Failure: engine.Fail(engine.ErrCanceled, "dropped by an operator")}
		a.Worker.Handler.Cancel(p.Request, o, true)
	}
	f.hold(p, false)
	f.Tidy(a)
}

// hold holds back the begins on p's actor, or lets them continue and delivers the requests
// held back meanwhile.
func (f *Flow) hold(p *Pending, on bool) {
	a := p.Actor
	if !on {
		f.DeliverLine(a)
	}
	f.TellPause(a)
}

// Pause applies the op paused.
func (f *Flow) Pause(id engine.Actor, on bool) {
	if f.Paused[id] == on {
		return
	}
	if on {
		f.Paused[id] = true
	} else {
		delete(f.Paused, id)
	}
	f.Rows.paused(id)
	if a := f.Actors.Get(id); a != nil {
		f.TellPause(a)
	}
}

// TellPause tells the worker of an actor whether anything may begin there.
func (f *Flow) TellPause(a *ActorEntry) {
	if a.Worker != nil && !a.Worker.Gone {
		a.Worker.Handler.Pause(a.Actor(), a.holder != nil || f.still(a.Actor()))
	}
}

// still reports whether an operator has paused an actor, or is purging it.
func (f *Flow) still(id engine.Actor) bool { return f.Paused[id] || f.Purging[id] > 0 }
