package flow

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A method that cannot end after an effect is held (docs/internals/books.md, rule 6). It is parked, but stays the holder of its actor and
// the callee of its caller, so it is not listed in Flow.Beside.

// HoldsActor reports whether p is a held method.
func (p *Pending) HoldsActor() bool {
	return p.Status == Parked && p.End != nil && p.End.Outcome.Failure.Holds()
}

// holdMethod is Park for a failure that holds the method.
func (f *Flow) holdMethod(p *Pending, attempts uint32, fail *engine.Failure, when time.Time, at engine.Position) {
	f.Rows.touch(p)
	f.release(p, false)
	f.Reminders.forgetFiring(p)
	f.tally(p, InFlow, -1)
	p.End = &record.Ending{ID: p.Request.ID, Step: p.Request.Step, Outcome: &engine.Outcome{Failure: fail}, Ended: when}
	p.Ending, p.Begun, p.Attempts, p.Worker = nil, false, max(p.Attempts, attempts), nil
	p.changeLinks(func(l *links) { l.wasHeld = true })
	p.Actor.holder = p
	f.TellPause(p.Actor)
	f.setAside(p, Parked)
	f.passTurn(p.Request.ID)
	if !p.seeksReader() || !f.mayContinueHeld(p) { // otherwise the method only moves
		p.answerClients(at)
	}
	if p.Gone != nil {
		close(p.Gone)
		p.Gone = nil
	}
}

// answerClients tells the clients that wait for the held method p, or for a method above it, that the outcome is not known yet.
func (p *Pending) answerClients(at engine.Position) {
	root := p
	for root.Nested() && root.Parent != nil {
		root = root.Parent
	}
	if root.Request.IsRun() || root.waiter == nil {
		return
	}
	for _, m := range append([]*Member{root.waiter}, root.waiters...) {
		m.Respond(p.EarlyAnswer(root, at))
	}
}

// HeldBelow returns the held method for which the clients of p wait, or nil. That may be p itself.
func (p *Pending) HeldBelow() *Pending {
	if p.HoldsActor() {
		return p
	}
	for c := p.Child; c != nil && !p.Request.IsRun(); c = c.Older {
		if held := c.HeldBelow(); held != nil {
			return held
		}
	}
	return nil
}

// EarlyAnswer returns the response for the clients of root, which is the held method p or waits for it.
func (p *Pending) EarlyAnswer(root *Pending, at engine.Position) engine.Response {
	r := p.Request
	fail := FailureOf(root, engine.ErrOutcomeUnknown, fmt.Sprintf("%v.%s has stopped, and continues after a fix or a resume: %s. Details: pawl invocations show %v",
		r.Actor, r.Method, CauseOf(p.End.Outcome.Failure).Message, r.ID))
	return engine.Response{ID: root.Request.ID, Outcome: &engine.Outcome{Failure: fail}, At: at, ForClients: true}
}

// endHeld applies an operator's outcome to a held method, which its caller receives.
func (f *Flow) endHeld(p *Pending, x *record.Ending, at engine.Position) {
	a := p.Actor
	f.takeUp(p)
	p.Status, p.End, a.holder = InFlow, nil, nil
	f.tally(p, InFlow, 1)
	if a.Worker != nil && !a.Worker.Gone { // it keeps a held call back in its line
		a.Worker.Handler.Cancel(p.Request, x.Outcome, true)
	}
	f.ApplyOutcome(p, x, at)
	f.DeliverLine(a)
	f.TellPause(a)
}

// ErrHeld is the reason why a plain cancel does not end a held method.
var ErrHeld = errors.New("the method holds its actor after an effect, so a cancel would leave it half done. " +
	"Resume it, end it with its writes (`pawl invocations resume --accept writes`), or give up its writes (`pawl invocations skip`)")

// writeAcceptance adds an operator's decision on a method to the record of its resume. An empty decision ends an earlier one.
func (f *Flow) writeAcceptance(w *record.Encoder, p *Pending, a engine.Acceptance) error {
	switch {
	case a == engine.AcceptWrites && !p.HoldsActor():
		return &engine.Error{Code: engine.ErrBadMethod, Invocation: p.Request.ID.String(), Err: errors.New(
			"only a method that holds its actor has writes to accept: resume without that decision")}
	case p.HoldsActor() && a != p.acceptance():
		f.writeNotes(w, p, engine.Result{ID: engine.ID{Hi: engine.AcceptanceNote, Lo: uint64(p.Attempts)}, Outcome: engine.Outcome{Value: []byte(a)}})
	}
	return nil
}

func (p *Pending) acceptance() engine.Acceptance {
	if k := p.keptAs(engine.ID{Hi: engine.AcceptanceNote}); k != nil {
		return engine.Acceptance(k.Outcome.Value)
	}
	return ""
}

// stayOfHeld takes from the entries that a release does not renew the calls whose errors that release may have fixed.
func (p *Pending) stayOfHeld(stay []engine.ID) []engine.ID {
	final := engine.SetOf(p.StayAtResume())
	return slices.DeleteFunc(stay, func(id engine.ID) bool {
		k := p.KeptOf(id)
		return k.kind == keptCall && k.failed() && !k.Outcome.Failure.IsAnswer() && !final[id]
	})
}

// mayContinueHeld reports whether a release is up that has not tried the held method p, and can get its actor. A settlement needs a person.
func (f *Flow) mayContinueHeld(p *Pending) bool {
	if p.End.Outcome.Failure.AwaitsSettlement() {
		return false
	}
	hosts, m := untriedHosts(f.hostsFor(p), p), p.Actor.Worker
	if p.callerOn(p.Request.Actor) != nil && m != nil { // the actor cannot move while that caller waits
		return slices.ContainsFunc(hosts, func(o Hosting) bool { return o.Member == m })
	}
	return len(hosts) > 0
}

// seeksRelease reports whether p goes to a release that has not failed it, if one is up.
func (p *Pending) seeksRelease() bool { return p.isTriedFiring() || p.links().wasHeld }
