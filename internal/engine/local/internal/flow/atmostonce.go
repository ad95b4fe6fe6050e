package flow

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The dispatcher never sends the key of an action that happens at most once while that key may have an effect. So the engine only has to
// keep the mark with the key, and to give the action no new key. A new key follows a refusal, a settlement, or an undo that had the action's value.

func (k *Kept) isAtMostOnce() bool { return k != nil && k.atMostOnce && k.kind == keptAction }

// isUnconfirmed reports whether an entry, which may be nil, is such an action in doubt. Its undo has no result, and may find nothing.
func (k *Kept) isUnconfirmed() bool { return k.isAtMostOnce() && k.doubt }

// atMostOnceBefore stands for all such actions before a tail call.
var atMostOnceBefore = keyFact{key: engine.Derive("at most once"), call: true, atMostOnce: true}

// holdsAtMostOnce reports whether such an action of p, or of its callees, may have happened.
func (p *Pending) holdsAtMostOnce() bool {
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.atMostOnce && (k.kind == keptCall || k.stands()) {
			return true
		}
	}
	return findKey(p.ownKeys(), atMostOnceBefore.key) != nil
}

// madeAtMostOnce describes such an action to the next repetition of its call.
func (x *keyFact) madeAtMostOnce() engine.Made {
	stands := x.state == keyStands
	return engine.Made{ID: x.next(), AtMostOnce: true, Doubt: stands, Happened: stands && !x.doubt, Saved: x.progress(), Since: timeOf(x.since)}
}

// admitsAtMostOnce returns an error if r announces such an action below a plain call, whose record a crash of the caller would lose.
// A repeated call of a workflow finds its run.
func (p *Pending) admitsAtMostOnce(r *engine.Result) error {
	for ; r.AtMostOnce && p != nil && p.Nested() && !p.Request.IsRun(); p = p.Parent {
		if !p.Request.Once {
			return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf(
				"the action %q cannot happen at most once, since a crash would repeat the call of %v.%s: make that call with Once", r.Name, p.Request.Actor, p.Request.Method)}
		}
	}
	return nil
}

// checkHeldUndos returns an error if the parked call p, which may be nil, holds the undo of such an action. A repetition of p would get a new key.
func (p *Pending) checkHeldUndos() error {
	isHeld := func(u *engine.Request) bool {
		k := p.KeptOf(u.Undo.Of)
		return k == nil || k.atMostOnce && k.succeeded() // nil: the step was before a tail call
	}
	if p == nil || !p.awaitsOperator() || !p.holdsAtMostOnce() || !slices.ContainsFunc(p.Undos(), isHeld) {
		return nil
	}
	return &engine.Error{Code: engine.ErrParked, Invocation: p.Request.ID.String(), Err: fmt.Errorf(
		"the earlier call %v is parked after an action that runs at most once, so Pawl does not repeat the call: fix the cause, and resume that call or its run", p.Request.ID)}
}

// hasAtMostOnce reports whether the present step of p has such an action on record.
func (p *Pending) hasAtMostOnce() bool {
	return slices.ContainsFunc(p.Keeps, func(k Kept) bool { return k.isAtMostOnce() })
}

// leftUnseen returns the reports for such actions of a failed run that have succeeded while a bug was parking the run.
func (f *Flow) leftUnseen(p *Pending, o *engine.Outcome) (reports []*engine.Request) {
	if o.Failure == nil || !p.hasAtMostOnce() {
		return nil
	}
	for _, s := range p.Steps(f.Origin, p.Trail()) {
		if k := s.Kept; k.isAtMostOnce() && k.succeeded() && !s.HasRecordedEnd() && p.undoOf(k.ID) == nil && f.Requests[reportID(p.Request, k.ID)] == nil {
			reports = append(reports, newReport(p.Request, nil, k.ID, k.describe(), "the run ended without using its result"))
		}
	}
	return reports
}
