package flow

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/tripwire"
	"github.com/pawl-go/pawl/queue"
)

// ApplyRequest applies the op request: r enters the flow at its end (the rules call
// and tell), or the schedule. Sender is the invocation that made a tell once.
// Finger is the fingerprint of a keyed r, else 0. It returns nil if the id is known already.
func (f *Flow) ApplyRequest(r *engine.Request, finger uint64, sender engine.ID, later bool, at engine.Position) *Pending {
	if f.Requests[r.ID] != nil {
		return nil
	}
	if r.Once && r.Kind == engine.KindTell {
		if s := f.Requests[sender]; s != nil && s.Status == InFlow {
			f.keep(s, Kept{ID: r.ID})
		}
	}
	f.Places++
	f.Seen++
	return f.admit(r, finger, later, f.Places, f.list.reserve(at, 1))
}

// admit adds a new request, with its places in the flow and in the list.
func (f *Flow) admit(r *engine.Request, finger uint64, later bool, place uint64, listed engine.Cursor) *Pending {
	p := f.spare.pending()
	p.Request, p.Asked, p.Place, p.At, p.nth = r, listed.At, place, listed.At, listed.N
	f.Rows.add(p)
	f.list.insert(p)
	f.Requests[r.ID] = p
	tripwire.Pass(tripwire.Request, r.Actor.ID)
	f.outdateKey(r.ID)
	f.bookDeadline(r)
	p.Fingerprint, p.plain = finger, standsAlone(r)
	if r.IsReport() {
		f.keepReport(p)
		return p
	}
	f.cancelIfAwaited(p)
	if later || r.AwaitsTurn() {
		f.setAside(p, Scheduled)
		f.Due.push(r.NotBefore, p, nil)
		f.timerAdded()
		return p
	}
	f.enter(p)
	f.markRepeated(p)
	f.inheritAside(p)
	return p
}

// enter puts p at the end of the flow. Its row is touched already.
func (f *Flow) enter(p *Pending) {
	p.Status = InFlow
	f.tally(p, InFlow, 1)
	f.Reminders.noteFiring(p)
	f.adopt(p)
	p.markStandIn()
	p.Actor = f.Entry(p.Request.Actor)
	f.line(p)
	f.deliverStart(p)
}

// Begin applies the op begin: an attempt after the first, or one that
// re-enters, begins.
func (f *Flow) Begin(id engine.ID, n uint32) {
	if p := f.Requests[id]; p != nil && p.Status == InFlow {
		f.Rows.touch(p)
		f.stir(p)
		p.Attempts, p.Begun, p.idle, p.Timing.waited = n, true, 0, 0
		p.Announced, p.Retrying = 0, false
		p.endStay()
		f.release(p, true)
	}
}

// ApplyOutcome applies the op outcome: the rules end, tail-other and tail-self.
func (f *Flow) ApplyOutcome(p *Pending, x *record.Ending, at engine.Position) {
	f.measure(p, x)
	f.overtake(p, x)
	tripwire.Pass(tripwire.Outcome, p.Request.Actor.ID)
	f.leaveEvents(p, x)
	f.SendUndos(x, at)
	if x.Outcome.Tail != nil {
		f.tail(p, x.Outcome.Tail, at)
		return
	}
	f.finish(p, x, at)
}

// tail makes t the present step of p: in place, at the end of the flow, or asleep.
func (f *Flow) tail(p *Pending, t *engine.Request, at engine.Position) {
	f.Rows.touch(p)
	f.stir(p)
	f.release(p, false)
	f.Reminders.forgetFiring(p)
	f.Reminders.forgetLast(p)
	f.countRun(p, false)
	f.forgetWoken(p)
	f.leaveIntake(p)
	f.forgetResident(p)
	f.carryAftermath(p)
	if t.Generation != p.Request.Generation || t.Within != p.Request.Within { // a worker of format 37 has made it
		t.Generation, t.Within = p.Request.Generation, p.Request.Within
	}
	if g := p.Request.Delegation; g != nil && t.Delegation == nil { // as above
		t.Delegation = g
	}
	t.KeyScope, t.CleansUp = p.Request.KeyScope, p.Request.CleansUp // a worker of format 40 does not know these
	t.Shielded = p.Request.Shielded
	p.closeStep()
	f.closeLink(p, t)
	p.forgetTried()
	p.forgetAside(t)
	p.endStay()
	f.withdraw(p, t.After)
	early := f.carryUndos(p, t)
	if t.After != nil && t.After.Join != nil {
		t, early = f.openJoin(p, t)
	}
	sleeps := t.After != nil
	if sleeps {
		if k := p.KeptOf(t.After.Question); k != nil && k.Outcome != nil {
			t, sleeps = answered(t, k.Outcome), false
		}
	}
	p.replaceKeeps(early)
	p.Setback, p.Begun, p.cut, p.Attempts, p.Lost, p.Asked = nil, false, false, 0, 0, at
	p.idle, p.rests, p.failures, p.namedWaits, p.Announced, p.Retrying = 0, 0, 0, 0, 0, false
	f.Bytes[InFlow] += len(t.Payload) - len(p.Request.Payload)
	p.Request = t // the list notes its labels
	f.list.stand(p, at)
	if t.InPlace {
		f.deliver(p)
		return
	}
	old := p.Actor
	old.Line.Remove(p)
	f.Tidy(old)
	f.Places++
	p.Place, p.Worker = f.Places, nil
	if sleeps {
		f.sleep(p)
		return
	}
	if l := f.lateTells; l == nil || !l.precede(p, at) {
		f.moveIn(p)
	}
}

// moveIn adds p to the line of the actor of its new step.
func (f *Flow) moveIn(p *Pending) {
	p.Actor = f.Entry(p.Request.Actor)
	p.Actor.Line.Add(p)
	f.deliver(p)
}

// finish removes p from the flow, so that it never runs again (the guarantee
// NoRetryAfterSuccess), and delivers its outcome to all that wait for it.
func (f *Flow) finish(p *Pending, x *record.Ending, at engine.Position) {
	f.abandonCalls(p, x)
	parent := p.Parent
	undone := p.UndosAt(x.Outcome)
	f.bequeath(p, x, undone)
	f.Rows.gone(p)
	f.dropSeries(p)
	f.bequeathResumed(p, x, undone, false)
	f.release(p, false)
	f.Reminders.forgetFiring(p)
	f.countRun(p, x.Flags&record.FlagForced != 0)
	f.withdraw(p, nil)
	f.forgetCancels(p)
	if x.Flags&record.FlagForced != 0 && p.Worker != nil && !p.Worker.Gone {
		p.Status = Ended
		f.tally(p, InFlow, -1)
		p.Disown()
		f.Tombs[p.Request.ID] = p
	} else {
		f.leave(p)
		p.Status = Ended
	}
	delete(f.Requests, p.Request.ID)
	f.list.remove(p)
	f.calleeLeft(parent)
	residue := f.keepCall(parent, p, x.Outcome, x.Residue(), record.Nanos(x.Ended), at)
	response := engine.Response{ID: p.Request.ID, Outcome: x.Outcome, At: at, Residue: residue}
	if parent != nil && !parent.Request.IsRun() {
		response.When = x.Ended
	}
	f.answer(p, parent, response)
	f.complete(p.Request, at)
	f.keepRun(p, x, at)
	f.keepKey(p, x)
	if x.Flags&record.FlagKept != 0 {
		f.keepFailed(p, x, at)
		return
	}
	f.Reminders.forgetLast(p)
	if f.endTickets(p, x.Outcome); !f.Live {
		f.spare.give(p)
	}
}

// calleeLeft notes an invocation that has an operator's outcome, and now waits for nothing.
func (f *Flow) calleeLeft(parent *Pending) {
	if f.Live && parent != nil && parent.Child == nil && parent.Ending != nil {
		f.Decided = append(f.Decided, parent)
	}
}

// leave takes p out of its line, and from its caller's callees.
func (f *Flow) leave(p *Pending) {
	if p.Status == InFlow {
		f.tally(p, InFlow, -1)
		p.Disown()
	}
	a := p.Actor
	if f.Live && a.Stranded() && a.Next() == p {
		f.Placement.Freed = append(f.Placement.Freed, a)
	}
	a.Line.Remove(p)
	p.Worker = nil
	f.Tidy(a)
	if p.Gone != nil {
		close(p.Gone)
		p.Gone = nil
	}
}

// Postpone applies the op postponed: p goes to the end of the flow.
func (f *Flow) Postpone(p *Pending, attempt uint32, at engine.Position) {
	f.Rows.touch(p)
	p.Attempts, p.Begun = max(p.Attempts, attempt, 1), false
	if !p.Retrying && p.failures == 0 { // the op retry is missing
		p.renew(func(*Kept) bool { return true })
	}
	p.Actor.Line.Remove(p)
	f.Places++
	p.Place = f.Places
	f.list.stand(p, at)
	p.Actor.Line.Add(p)
	f.deliver(p)
}

// Overrule applies the op ending: o takes the place of whatever outcome the
// invocation's code comes to.
func (f *Flow) Overrule(p *Pending, o *engine.Outcome) {
	f.Rows.touch(p)
	p.Ending = o
}

// complete notes the record that ends an invocation.
func (f *Flow) complete(r *engine.Request, at engine.Position) {
	f.done.Add(r.ID, at)
	f.passTurn(r.ID)
	f.endWatches(r.ID)
	if n, cycle := len(f.KeyedCycles), queue.Index(at).Cycle(); r.BriefKey && (n == 0 || f.KeyedCycles[n-1] < cycle) {
		f.KeyedCycles = append(f.KeyedCycles, cycle)
	}
}

// tally adds p to the requests of a status (by = 1), or takes it away (by = -1).
func (f *Flow) tally(p *Pending, s Status, by int) {
	f.stir(p)
	f.Count[s] += by
	f.Bytes[s] += by * len(p.Request.Payload)
	if by < 0 {
		f.leaveIntake(p)
		f.forgetResident(p)
	}
	if by < 0 && f.Woken.Len() > 0 {
		f.forgetWoken(p)
	} else if by > 0 && s == InFlow && p.rests > 0 && p.Request.IsRun() {
		f.Woken.add(p)
	}
}

// Conclude applies an outcome to p, wherever it stands.
func (f *Flow) Conclude(p *Pending, x *record.Ending, at engine.Position) {
	f.SendUndos(x, at)
	if p.HoldsActor() {
		f.endHeld(p, x, at)
		return
	}
	if p.Status == Asleep {
		p.Timing.Entered = record.Nanos(x.Ended)
		f.rouse(p, at)
	}
	if p.Status == InFlow {
		f.ApplyOutcome(p, x, at)
		return
	}
	f.abandonCalls(p, x)
	f.passAnswerOn(p, x.Outcome)
	f.answer(p, nil, engine.Response{ID: x.ID, Outcome: x.Outcome, At: at})
	f.leaveEvents(p, x)
	f.settle(p)
	f.complete(p.Request, at)
	f.keepRun(p, x, at)
	f.keepKey(p, x)
	f.endTickets(p, x.Outcome)
}

// Purge applies the op purged: the state and the reminders of an actor are dropped. Its
// waiting requests were ended before, by the same record.
func (f *Flow) Purge(id engine.Actor, at engine.Position) {
	f.Edits.Add(id, at)
	for _, r := range f.Reminders.ByActor[id] {
		f.forget(r)
	}
	a := f.Entry(id)
	f.wipe(a)
	if f.Ledger.Runs.Any() && f.Importing == nil { // the ledger of a copy is newer than its purges
		f.Ledger.Workflows.Forget(f.Origin.RunID(id))
	}
	if f.Ledger.Offers.Any() {
		f.addChore(ledger.Chore{Kind: ledger.ActorPurged, Slot: ledger.Slot{Actor: id}})
	}
	if a.Worker != nil && !a.Worker.Gone {
		a.Worker.Handler.Forget(id)
	}
}
