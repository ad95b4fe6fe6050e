package flow

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Brief is Pending.Brief with the part of Info.Passed that depends on other invocations.
func (f *Flow) Brief(p *Pending, now time.Time) engine.Info {
	in := p.Brief(now)
	if in.Status == engine.StatusParked && f.Requests[p.Request.ID] == p {
		in.Passed = f.passed(p)
	}
	return in
}

// isAlwaysResumable reports whether the parked p is wanted whatever has happened since, or a resume of p runs no code.
func (p *Pending) isAlwaysResumable() bool {
	r := p.Request
	return r.Method == engine.WorkflowMethod || r.Undo != nil || r.Delegation != nil || p.HoldsActor() || p.Repeated() && len(p.Undos()) == 0
}

// passedOnRecord returns Info.Passed as far as the row of the parked p tells.
func (p *Pending) passedOnRecord() engine.Passed {
	switch {
	case p.isAlwaysResumable():
		return ""
	case p.aside() == nil:
		return engine.MaybeOvertaken
	}
	return p.aside().passed
}

// passed returns Info.Passed of a parked invocation in memory.
func (f *Flow) passed(p *Pending) engine.Passed {
	if p.isAlwaysResumable() {
		return ""
	}
	caller := f.callerStoppedAt(p)
	switch {
	case caller != nil && (caller.isAlwaysResumable() || !caller.awaitsOperator()):
		return ""
	case caller != nil: // a resume of the caller repeats the call, so both get the same advice
		return f.passed(caller)
	case p.aside() != nil && p.aside().called:
		return engine.CallerGone
	}
	how := f.overtaken(p)
	for x := range (&keyFact{below: p.ownKeys()}).parkedBelow {
		if call := f.Requests[x.parked]; how == "" && call != nil && call.awaitsOperator() {
			how = f.overtaken(call)
		}
	}
	return how
}

// overtaken is passed without a look at callers and callees.
func (f *Flow) overtaken(p *Pending) engine.Passed {
	if f.hasLaterInLine(p) {
		return engine.Overtaken
	}
	return p.passedOnRecord()
}

// hasLaterInLine reports whether a resume would put p behind a later request that has not ended.
func (f *Flow) hasLaterInLine(p *Pending) bool {
	a := f.Actors.Get(p.Request.Actor)
	if a == nil || a.holder == p || a.Line.Len() == 0 {
		return false
	}
	last := a.Line.At(a.Line.Len() - 1)
	return !last.standsIn() && last.firstPlace() > p.firstPlace()
}

// callerStoppedAt returns the former caller that the error of the parked call p has stopped, or nil. That caller is parked, or was
// resumed and has not come to the call yet.
func (f *Flow) callerStoppedAt(p *Pending) *Pending {
	for _, id := range p.FormerCallers() {
		c, call := f.Requests[id], p.Request.ID
		switch {
		case c == nil:
		case c.Status != Failed && f.awaitsCall(c, p):
			return c
		case c.awaitsOperator():
			if namesCall(c.End.Outcome.Failure, call) {
				return c
			}
		case slices.ContainsFunc(c.Keeps, func(k Kept) bool { return k.again && k.failed() && namesCall(k.Outcome.Failure, call) }):
			return c
		}
	}
	return nil
}

// namesCall reports whether a failure, which may be nil, or one of its causes comes from a call.
func namesCall(f *engine.Failure, call engine.ID) bool {
	return f != nil && (f.Invocation == call.String() || f.IsFrom(call) ||
		slices.ContainsFunc(f.Causes, func(c *engine.Failure) bool { return namesCall(c, call) }))
}
