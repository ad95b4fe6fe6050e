package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// placeListed places an actor where it is listed. A component may still list an actor that
// has moved, with a request that an operator has ended: the newer placement counts.
func (f *flow) placeListed(m *member, a *actor, l *engine.ListedActor) {
	if a.component != nil && a.token > l.Token {
		return
	}
	f.unplace(a)
	a.component, a.token = m, l.Token
	m.live++
	for p := range a.line.All {
		p.component = nil
	}
	for _, q := range l.Requests {
		if p := f.atStep(q); p != nil && p.actor == a && (p.at == q.At || mutant.Is(mutant.ListedByName)) {
			p.component = m
		}
	}
}

// atStep returns the invocation of a listed request if it is in the flow at that step.
func (f *flow) atStep(q engine.ListedRequest) *pending {
	if p := f.reqs[q.ID]; p != nil && p.status == inFlow && p.req.Step == q.Step {
		return p
	}
	return nil
}

// forgetStale drops the instances of actors that have moved, or whose edit the component has
// not heard of. That precedes all deliveries, which raise the newest record it has heard of.
func (f *flow) forgetStale(r *returner) {
	edited := f.edits.since(r.heard)
	for i := range r.actors {
		if a := r.actors[i].Actor; edited(a) && !mutant.Is(mutant.NoForget) || r.entries[i].component != r.member {
			r.handler.Forget(a)
		}
	}
}

// update tells a component how a listed actor differs from the flow: first the changes that
// prevent a begin, then those that allow one.
func (f *flow) update(m *member, a *actor, l *engine.ListedActor) {
	here, paused := a.component == m, a.holder != nil || f.still(l.Actor)
	if here && paused && !l.Paused {
		m.handler.Pause(l.Actor, true)
	}
	for _, q := range l.Requests {
		f.cancelListed(m, l.Actor, q)
	}
	if here {
		f.deliverLine(a)
		f.finishLine(a)
	}
	if l.Paused && (!paused || !here) && !mutant.Is(mutant.OnlyPausedTold) {
		m.handler.Pause(l.Actor, false)
	}
}

// cancelListed cancels a listed request that an operator has ended, or that has left the
// flow. That has no effect on a request that has left by the component's own call.
func (f *flow) cancelListed(m *member, a engine.Actor, q engine.ListedRequest) {
	switch p := f.atStep(q); {
	case p != nil && p.component == m:
		p.repeatAnswers()
		f.interrupt(p)
		if p.ending != nil && !mutant.Is(mutant.CancelNotTold) {
			m.handler.Cancel(p.req, p.ending, true)
		}
	case p != nil && q.Postponing: // its next delivery replaces it
	default:
		r := &engine.Request{Frame: engine.Frame{ID: q.ID, Actor: a}, Step: q.Step}
		m.handler.Cancel(r, leftFlow, true)
		m.handler.Revoke(r)
	}
}
