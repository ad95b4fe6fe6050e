package flow

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// PlaceListed places an actor where it is listed. A worker may still list an actor that
// has moved, with a request that an operator has ended: the newer placement counts.
func (f *Flow) PlaceListed(m *Member, a *ActorEntry, l *engine.ListedActor) {
	if a.Worker != nil && a.Token > l.Token {
		return
	}
	f.Unplace(a)
	a.Worker, a.Token = m, l.Token
	m.Live++
	for p := range a.Line.All {
		p.Worker = nil
	}
	for _, q := range l.Requests {
		if p := f.atStep(q); p != nil && p.Actor == a && (p.At == q.At || mutant.Is(mutant.ListedByName)) {
			p.Worker = m
		}
	}
}

// atStep returns the invocation of a listed request if it is in the flow at that step.
func (f *Flow) atStep(q engine.ListedRequest) *Pending {
	if p := f.Requests[q.ID]; p != nil && p.Status == InFlow && p.Request.Step == q.Step {
		return p
	}
	return nil
}

// ForgetStale drops the instances of actors that have moved, or whose edit the worker has
// not heard of. That precedes all deliveries, which raise the newest record it has heard of.
func (f *Flow) ForgetStale(r *Returner) {
	edited := f.Edits.since(r.Heard)
	for i := range r.Actors {
		if a := r.Actors[i].Actor; edited(a) && !mutant.Is(mutant.NoForget) || r.Entries[i].Worker != r.Member {
			r.Handler.Forget(a)
		}
	}
}

// Update tells a worker how a listed actor differs from the flow: first the changes that
// prevent a begin, then those that allow one.
func (f *Flow) Update(m *Member, a *ActorEntry, l *engine.ListedActor) {
	here, paused := a.Worker == m, a.holder != nil || f.still(l.Actor)
	if here && paused && !l.Paused {
		m.Handler.Pause(l.Actor, true)
	}
	for _, q := range l.Requests {
		f.cancelListed(m, l.Actor, q)
	}
	if here {
		f.DeliverLine(a)
		f.finishLine(a)
	}
	if l.Paused && (!paused || !here) && !mutant.Is(mutant.OnlyPausedTold) {
		m.Handler.Pause(l.Actor, false)
	}
}

// cancelListed cancels a listed request that an operator has ended, or that has left the
// flow. That has no effect on a request that has left by the worker's own call.
func (f *Flow) cancelListed(m *Member, a engine.Actor, q engine.ListedRequest) {
	switch p := f.atStep(q); {
	case p != nil && p.Worker == m:
		p.repeatAnswers()
		f.Interrupt(p)
		if p.Ending != nil && !mutant.Is(mutant.CancelNotTold) {
			m.Handler.Cancel(p.Request, p.Ending, true)
		}
	case p != nil && q.Postponing: // its next delivery replaces it
	case f.Requests[q.ID] != nil && f.Requests[q.ID].HoldsActor(): // likewise
	default:
		r := &engine.Request{Frame: engine.Frame{ID: q.ID, Actor: a}, Step: q.Step}
		m.Handler.Cancel(r, LeftFlow, true)
		m.Handler.Revoke(r)
	}
}

// Returner is a worker that resumes its session.
type Returner struct {
	*Member
	// Home identifies the process in which the session lives, if that is the engine's own process.
	Home uint64
	// Heard is the newest record of which the worker has heard.
	Heard engine.Position
	// Listed is true once the worker has sent its listing.
	Listed bool
	// Actors is that listing.
	Actors []engine.ListedActor
	// Entries are the entries of those actors. They stay in Flow.Actors, since they are placed.
	Entries []*ActorEntry
}

// LeftFlow is the outcome with which a worker drops a request that is no longer in the
// flow. It is never recorded.
var LeftFlow = &engine.Outcome{Failure: engine.Fail(engine.ErrCanceled, "it has ended while the engine was away")}
