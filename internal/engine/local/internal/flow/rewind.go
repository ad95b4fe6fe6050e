package flow

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// This file describes the keys below a call to package rewind, which decides what going back forgets.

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
	if p == nil {
		return
	}
	if k := p.KeptOf(r.ID); k != nil && k.callee != nil {
		r.Residue, r.When = k.callee.residue, k.answeredAt()
	}
	if r.Outcome.Failure != nil {
		r.LeavesEffect = p.leavesEffect(r.ID)
	}
}

// unknownEffect returns the report of a step on which going back has decided without knowing.
func unknownEffect(of *engine.Request, key engine.ID, message string) *engine.Request {
	r := newReport(of, nil, key, "", "")
	r.After.Failure.Message = message + ". Check the effects by hand, and then dismiss this entry from `pawl problems` with `pawl invocations skip ID`"
	return r
}
