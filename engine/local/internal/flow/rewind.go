package flow

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
	"github.com/pawl-go/pawl/internal/rewind"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// This file describes the record of an invocation to package rewind, which decides what going back forgets.

// entry describes an action, or a call with all that is known below it.
func (x *keyFact) entry() (e rewind.Entry) {
	switch {
	case x == nil || x.noEffect:
		return e
	case x.state == keyStands:
		e.State = rewind.Stands
	case x.state == keySpent && x.call: // its undo takes back all below it
		e.State = rewind.Undone
	case x.cut || x.resumed || !x.parked.IsZero() && anySpent(x.below): // a parked call holds the undos of its effects
		e.State = rewind.InDoubt
	}
	for i := range x.below {
		e.Below = append(e.Below, x.below[i].entry())
	}
	return e
}

// leavesEffect reports whether something stands below a failed call of p.
func (p *Pending) leavesEffect(call engine.ID) bool { return p.callFact(call).entry().Stands() }

// DescribeCall says in the response to a call made once of p, which may be nil, whether that call has an effect.
func (p *Pending) DescribeCall(r *engine.Response) {
	if p == nil || p.owed == nil && p.Request.KeyScope == 0 {
		return
	}
	if x := p.callFact(r.ID); x != nil && r.Outcome.Failure != nil {
		r.LeavesEffect = x.entry().Stands()
	} else if x != nil {
		r.NoEffect = x.noEffect
	}
}

// finalRefusals returns the failed entries on which the code has acted, and which no resume renews.
func (p *Pending) finalRefusals() (stay []engine.ID) {
	entries := make([]rewind.Entry, len(p.Keeps))
	for i := range p.Keeps {
		k := &p.Keeps[i]
		entries[i] = rewind.Entry{Failed: k.failed() && k.kind != keptJoin, Waited: k.kind == keptSleep || k.isAnswer(), Order: i}
		entries[i].Temporary = k.failed() && p.hasTrail() && replay.StopsRun(k.Outcome.Failure)
		if k.stands() || k.kind == keptCall && k.failed() && p.leavesEffect(k.ID) {
			entries[i].State = rewind.Stands
		}
	}
	trail := p.Trail()
	trail.NoteEffectsBelow(p.leavesEffect)
	seen := trail.Refusals()       // the order of the entries does not show which branches ran side by side
	for _, s := range p.stalls() { // the call of a branch may be parked after the error of another branch
		if _, known := seen[s.ID]; s.Kind == replay.Call && !known && !trail.HasGoneOnBehind(s.Step.Step) {
			seen[s.ID] = false
		}
	}
	for i, s := range slices.Backward(rewind.Rewind(entries, rewind.Cause{Reason: rewind.Retry}).Steps) {
		final, known := seen[p.Keeps[i].ID]
		if (final || !known && entries[i].Failed && s.Fate == rewind.Stay) && !mutant.Is(mutant.FinalRefusalRenewed) {
			stay = append(stay, p.Keeps[i].ID)
		}
	}
	return stay
}

// entryOf describes a step of p. A delegate counts as standing, since its result is in the answer of its join.
func (p *Pending) entryOf(s Step) rewind.Entry {
	e, k := s.Entry(), s.Kept
	e.State, e.HasUndo = rewind.NoEffect, p.undoOf(s.ID) != nil
	if k.isAtMostOnce() { // also as a clean-up, and in a method, which has no trail
		e.Declared, e.Chosen = rewind.Keep, rewind.Keep
	}
	switch {
	case s.Kind == replay.Delegate:
		e.State = rewind.Stands
	case s.Kind == replay.Question && k != nil && k.succeeded():
		e.State = rewind.Answered
	case s.Kind == replay.Call && (k == nil || !k.succeeded()):
		e.Below = []rewind.Entry{p.callFact(s.ID).entry()}
	case s.isAction() && (k == nil || k.doubt || k.Outcome == nil):
		e.State = rewind.InDoubt
	case k != nil && k.stands() && s.hasName():
		e.State = rewind.Stands
	}
	return e
}

func (s Step) isAction() bool { return s.Kind == replay.Action || s.Kind == replay.ActionWithInput }

// hasName is false for a step that users do not know by a name.
func (s Step) hasName() bool { return s.Kind < replay.All }

// unknownEffect returns the report of a step on which going back has decided without knowing.
func unknownEffect(of *engine.Request, key engine.ID, message string) *engine.Request {
	r := newReport(of, nil, key, "", "")
	r.After.Failure.Message = message + ". Check the effects by hand, and then skip this report"
	return r
}
