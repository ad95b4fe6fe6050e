package local

import (
	"iter"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// setAside puts p beside the flow, as scheduled, parked or failed.
func (f *flow) setAside(p *pending, s status) {
	p.status = s
	f.tally(p, s, 1)
	if p.older = f.beside[p.req.Actor]; p.older != nil {
		p.older.next = p
	}
	f.beside[p.req.Actor] = p
}

// takeUp undoes setAside: p goes into the flow, or is dropped.
func (f *flow) takeUp(p *pending) {
	f.tally(p, p.status, -1)
	switch {
	case p.next != nil:
		p.next.older = p.older
	case p.older != nil:
		f.beside[p.req.Actor] = p.older
	default:
		delete(f.beside, p.req.Actor)
	}
	if p.older != nil {
		p.older.next = p.next
	}
	p.older, p.next = nil, nil
}

// about yields an actor's requests in the flow, then those beside it: a parked step that
// holds the actor comes last, so that nothing is delivered when it goes.
func (f *flow) about(id engine.Actor) iter.Seq[*pending] {
	return func(yield func(*pending) bool) {
		if a := f.actors.Get(id); a != nil {
			for p := range a.line.All {
				if p.status == inFlow && !yield(p) {
					return
				}
			}
		}
		for p := f.beside[id]; p != nil; p = p.older {
			if !yield(p) {
				return
			}
		}
	}
}

// settle drops an invocation that is scheduled, parked or failed.
func (f *flow) settle(p *pending) {
	f.rows.gone(p)
	f.countRun(p, false)
	f.withdraw(p, nil)
	f.forgetStops(p)
	f.takeUp(p)
	delete(f.reqs, p.req.ID)
	f.list.remove(p)
	switch p.status {
	case scheduled:
		f.due.remove(p.heap)
	case parked:
		f.unhold(p)
	}
	p.status = ended
}

// park applies the op parked: p leaves the flow, and is kept without a return
// address. A step that was entered in place keeps its place, and so its actor.
func (f *flow) park(p *pending, attempts uint32, fail *engine.Failure, when time.Time, at engine.Position) {
	o := &engine.Outcome{Failure: engine.Parked(p.req, fail)}
	parent := p.parent
	f.rows.touch(p)
	f.bequeathParked(p, o)
	f.release(p, false)
	f.reminders.forgetFiring(p)
	if p.req.InPlace {
		f.tally(p, inFlow, -1)
		p.disown()
		p.actor.holder = p
		f.hold(p, true)
		p.component = nil
	} else {
		f.leave(p)
	}
	f.setAside(p, parked)
	if parent != nil && p.nested() && p.req.Once {
		f.keep(parent, kept{id: p.req.ID, name: p.req.Method, o: o, at: at})
	}
	f.answer(p, parent, engine.Response{ID: p.req.ID, Outcome: o, At: at})
	p.end = &record.Ending{ID: p.req.ID, Step: p.req.Step, Outcome: &engine.Outcome{Failure: fail}, Ended: when}
	p.req = independent(p.req)
	p.ending, p.begun, p.attempts = nil, false, max(p.attempts, attempts)
	if p.gone != nil {
		close(p.gone)
		p.gone = nil
	}
}

// independent is r without a return address.
func independent(r *engine.Request) *engine.Request {
	c := *r
	c.Caller, c.Depth, c.Kind, c.Waiter, c.Once = nil, 0, engine.KindTell, engine.ID{}, false
	c.Delegation = nil
	if r.Undo != nil {
		c.Undo = &engine.Undo{Of: r.Undo.Of, Rank: r.Undo.Rank, When: r.Undo.When}
	}
	return &c
}

// resume applies the op resumed: p enters the flow at its end, or goes on in
// the place that it has held. Its failed actions, calls and questions are made anew, except those in stay.
func (f *flow) resume(p *pending, stay []engine.ID, at engine.Position) {
	f.rows.touch(p)
	f.takeUp(p)
	p.end, p.lost, p.attempts = nil, 0, max(1, p.attempts)
	p.failures, p.namedWaits, p.retrying, p.announced = 0, 0, false, 0
	p.renew(func(k *kept) bool { return !slices.Contains(stay, k.id) })
	f.list.stand(p, at)
	if p.req = independent(p.req); p.status == failed {
		p.req.Within = 0 // its deadline has ended with it
	}
	if p.req.IsReport() {
		p.req.After, p.req.Undo.When = nil, engine.UndoOnError
	}
	if p.actor != nil && p.actor.holder == p {
		p.status = inFlow
		f.tally(p, inFlow, 1)
		p.actor.holder = nil
		f.deliver(p)
		f.hold(p, false)
		return
	}
	p.req.InPlace = false
	f.places++
	p.place = f.places
	f.enter(p)
}

// unhold gives the actor free that a parked step has held.
func (f *flow) unhold(p *pending) {
	a := p.actor
	if a == nil || a.holder != p {
		return
	}
	a.holder = nil
	a.line.Remove(p)
	if a.component != nil && !a.component.gone {
		o := &engine.Outcome{Failure: engine.Fail(engine.ErrCanceled, "dropped by an operator")}
		a.component.handler.Cancel(p.req, o, true)
	}
	f.hold(p, false)
	f.tidy(a)
}

// hold holds back the begins on p's actor, or lets them go on and delivers the requests
// held back meanwhile.
func (f *flow) hold(p *pending, on bool) {
	a := p.actor
	if !on {
		f.deliverLine(a)
	}
	f.tellPause(a)
}

// pause applies the op paused.
func (f *flow) pause(id engine.Actor, on bool) {
	if f.paused[id] == on {
		return
	}
	if on {
		f.paused[id] = true
	} else {
		delete(f.paused, id)
	}
	f.rows.paused(id)
	if a := f.actors.Get(id); a != nil {
		f.tellPause(a)
	}
}

// tellPause tells the component of an actor whether anything may begin there.
func (f *flow) tellPause(a *actor) {
	if a.component != nil && !a.component.gone {
		a.component.handler.Pause(a.Actor(), a.holder != nil || f.still(a.Actor()))
	}
}

// still reports whether an operator has paused an actor, or is purging it.
func (f *flow) still(id engine.Actor) bool { return f.paused[id] || f.purging[id] > 0 }
