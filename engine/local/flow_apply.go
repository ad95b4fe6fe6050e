package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// request applies the op request: r enters the flow at its end (the rules call
// and tell), or the schedule. Sender is the invocation that made a tell once.
// Finger is the fingerprint of a keyed r, else 0. It returns nil if the id is known already.
func (f *flow) request(r *engine.Request, finger uint64, sender engine.ID, later bool, at engine.Position) *pending {
	if f.reqs[r.ID] != nil {
		return nil
	}
	if r.Once && r.Kind == engine.KindTell {
		if s := f.reqs[sender]; s != nil && s.status == inFlow {
			f.keep(s, kept{id: r.ID})
		}
	}
	f.places++
	f.seen++
	return f.admit(r, finger, later, f.places, f.list.reserve(at, 1))
}

// admit adds a new request, with its places in the flow and in the list.
func (f *flow) admit(r *engine.Request, finger uint64, later bool, place uint64, listed engine.Cursor) *pending {
	p := f.spare.pending()
	p.req, p.asked, p.place, p.at, p.nth = r, listed.At, place, listed.At, listed.N
	f.rows.add(p)
	f.list.insert(p)
	f.reqs[r.ID] = p
	f.outdateKey(r.ID)
	f.bookDeadline(r)
	p.finger = finger
	if r.IsReport() {
		f.keepReport(p)
		return p
	}
	if later {
		f.setAside(p, scheduled)
		f.due.push(r.NotBefore, p, nil)
		f.timerAdded()
		return p
	}
	f.enter(p)
	return p
}

// enter puts p at the end of the flow. Its row is touched already.
func (f *flow) enter(p *pending) {
	p.status = inFlow
	f.tally(p, inFlow, 1)
	f.reminders.noteFiring(p)
	f.adopt(p)
	p.actor = f.entry(p.req.Actor)
	f.line(p)
	f.deliver(p)
}

// begin applies the op begin: an attempt after the first, or one that
// re-enters, begins.
func (f *flow) begin(id engine.ID, n uint32) {
	if p := f.reqs[id]; p != nil && p.status == inFlow {
		f.rows.touch(p)
		p.attempts, p.begun, p.idle, p.timing.waited = n, true, 0, 0
		p.announced, p.retrying = 0, false
		f.release(p, true)
	}
}

// outcome applies the op outcome: the rules end, tail-other and tail-self.
func (f *flow) outcome(p *pending, x *record.Ending, at engine.Position) {
	f.measure(p, x)
	f.sendUndos(x, at)
	if x.Outcome.Tail != nil {
		f.tail(p, x.Outcome.Tail, at)
		return
	}
	f.finish(p, x, at)
}

// tail makes t the present step of p: in place, at the end of the flow, or asleep.
func (f *flow) tail(p *pending, t *engine.Request, at engine.Position) {
	f.rows.touch(p)
	f.release(p, false)
	f.reminders.forgetFiring(p)
	f.countRun(p, false)
	if t.Generation != p.req.Generation || t.Within != p.req.Within { // a component of format 37 has made it
		t.Generation, t.Within = p.req.Generation, p.req.Within
	}
	if g := p.req.Delegation; g != nil && t.Delegation == nil { // as above
		t.Delegation = g
	}
	t.KeyScope, t.CleansUp = p.req.KeyScope, p.req.CleansUp // a component of format 40 does not know these
	p.closeStep()
	f.withdraw(p, t.After)
	var early []kept
	if t.After != nil && t.After.Join != nil {
		t, early = f.openJoin(p, t)
	}
	sleeps := t.After != nil
	if sleeps {
		if k := p.keptOf(t.After.Question); k != nil && k.o != nil {
			t, sleeps = answered(t, k.o), false
		}
	}
	p.keeps, p.setback, p.begun, p.cut, p.attempts, p.lost, p.asked = early, nil, false, false, 0, 0, at
	p.idle, p.rests, p.failures, p.namedWaits, p.announced, p.retrying = 0, 0, 0, 0, 0, false
	f.list.stand(p, at)
	f.bytes[inFlow] += len(t.Payload) - len(p.req.Payload)
	if t.InPlace {
		p.req = t
		f.deliver(p)
		return
	}
	old := p.actor
	old.line.Remove(p)
	f.tidy(old)
	f.places++
	p.req, p.place, p.component = t, f.places, nil
	if sleeps {
		f.sleep(p)
		return
	}
	if l := f.lateTells; l == nil || !l.precede(p, at) {
		f.moveIn(p)
	}
}

// moveIn adds p to the line of the actor of its new step.
func (f *flow) moveIn(p *pending) {
	p.actor = f.entry(p.req.Actor)
	p.actor.line.Add(p)
	f.deliver(p)
}

// finish removes p from the flow, so that it never runs again (the guarantee
// NoRetryAfterSuccess), and delivers its outcome to all that wait for it.
func (f *flow) finish(p *pending, x *record.Ending, at engine.Position) {
	parent := p.parent
	f.bequeath(p, x, p.undosAt(x.Outcome))
	f.rows.gone(p)
	f.release(p, false)
	f.reminders.forgetFiring(p)
	f.countRun(p, x.Flags&record.FlagForced != 0)
	f.withdraw(p, nil)
	f.forgetStops(p)
	if x.Flags&record.FlagForced != 0 && p.component != nil && !p.component.gone {
		p.status = ended
		f.tally(p, inFlow, -1)
		p.disown()
		f.tombs[p.req.ID] = p
	} else {
		f.leave(p)
		p.status = ended
	}
	delete(f.reqs, p.req.ID)
	f.list.remove(p)
	f.calleeLeft(parent)
	if parent != nil && p.nested() && p.req.Once {
		f.keep(parent, kept{id: p.req.ID, name: p.req.Method, o: x.Outcome, at: at})
	}
	f.answer(p, parent, engine.Response{ID: p.req.ID, Outcome: x.Outcome, At: at})
	f.complete(p.req, at)
	if x.Flags&record.FlagKept != 0 {
		f.keepFailed(p, x, at)
	} else if !f.live {
		f.spare.give(p)
	}
}

// calleeLeft notes an invocation that has an operator's outcome, and now waits for nothing.
func (f *flow) calleeLeft(parent *pending) {
	if f.live && parent != nil && parent.child == nil && parent.ending != nil {
		f.decided = append(f.decided, parent)
	}
}

// leave takes p out of its line, and from its caller's callees.
func (f *flow) leave(p *pending) {
	if p.status == inFlow {
		f.tally(p, inFlow, -1)
		p.disown()
	}
	a := p.actor
	if f.live && a.stranded() && a.next() == p {
		f.placement.freed = append(f.placement.freed, a)
	}
	a.line.Remove(p)
	p.component = nil
	f.tidy(a)
	if p.gone != nil {
		close(p.gone)
		p.gone = nil
	}
}

// postpone applies the op postponed: p goes to the end of the flow.
func (f *flow) postpone(p *pending, attempt uint32, at engine.Position) {
	f.rows.touch(p)
	p.attempts, p.begun = max(p.attempts, attempt, 1), false
	if !p.retrying && p.failures == 0 { // the op retry is missing
		p.renew(func(*kept) bool { return true })
	}
	p.actor.line.Remove(p)
	f.places++
	p.place = f.places
	f.list.stand(p, at)
	p.actor.line.Add(p)
	f.deliver(p)
}

// overrule applies the op ending: o takes the place of whatever outcome the
// invocation's code comes to.
func (f *flow) overrule(p *pending, o *engine.Outcome) {
	f.rows.touch(p)
	p.ending = o
}

// complete notes the record that ends an invocation.
func (f *flow) complete(r *engine.Request, at engine.Position) {
	f.done.Add(r.ID, at)
	if n, cycle := len(f.keyedCycles), queue.Index(at).Cycle(); r.Keyed && (n == 0 || f.keyedCycles[n-1] < cycle) {
		f.keyedCycles = append(f.keyedCycles, cycle)
	}
}

// tally adds p to the requests of a status (by = 1), or takes it away (by = -1).
func (f *flow) tally(p *pending, s status, by int) {
	f.count[s] += by
	f.bytes[s] += by * len(p.req.Payload)
}

// conclude applies an outcome to p, wherever it stands.
func (f *flow) conclude(p *pending, x *record.Ending, at engine.Position) {
	f.sendUndos(x, at)
	if p.status == asleep {
		p.timing.entered = record.Nanos(x.Ended)
		f.rouse(p, at)
	}
	if p.status == inFlow {
		f.outcome(p, x, at)
		return
	}
	f.answer(p, nil, engine.Response{ID: x.ID, Outcome: x.Outcome, At: at})
	f.settle(p)
	f.complete(p.req, at)
}

// purge applies the op purged: the state and the reminders of an actor are dropped. Its
// waiting requests were ended before, by the same record.
func (f *flow) purge(id engine.Actor, at engine.Position) {
	f.edits.add(id, at)
	for _, r := range f.reminders.of[id] {
		f.forget(r)
	}
	a := f.entry(id)
	f.wipe(a)
	if f.questions.offered {
		f.addChore(chore{kind: actorPurged, slot: slot{actor: id}})
	}
	if a.component != nil && !a.component.gone {
		a.component.handler.Forget(id)
	}
}
