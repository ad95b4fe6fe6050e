package flow

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// A call of a run that is parked for a settlement must not be repeated, since the repetition would send old keys, or pay under new ones.
// So the run is parked at that call, and its code sees no error. The settlement resumes both, and the run's stand-in (parkedcalls.go)
// gets the outcome of the call, also if that is an error.

// isAwaitedByRun reports whether p, which may be nil, is such a call.
func (p *Pending) isAwaitedByRun() bool {
	return p != nil && p.parkedCall() != nil && p.parkedCall().awaited
}

// awaitingRun returns the run of such a call, unless that run has ended or is on disk.
func (f *Flow) awaitingRun(call *Pending) *Pending {
	if !call.isAwaitedByRun() {
		return nil
	}
	for _, id := range call.FormerCallers() {
		if p := f.Requests[id]; p != nil && p.Request.IsRun() {
			return p
		}
	}
	return nil
}

// RunParkedAt returns the run that is parked at such a call, or nil, and the entries that its resume must not renew.
func (f *Flow) RunParkedAt(call *Pending) (run *Pending, stay []engine.ID) {
	if run = f.awaitingRun(call); run == nil || run.Status != Parked || run.End.Outcome.Failure.UnsettledCall() == "" {
		return nil, nil
	}
	return run, run.stayUnchanged()
}

// stayUnchanged is StayAtResume after engine.Failure.RenewsNothing. Only actions without an answer and unsettled calls go on.
func (p *Pending) stayUnchanged() []engine.ID {
	return slices.DeleteFunc(p.Unrenewed(), func(id engine.ID) bool {
		k := p.KeptOf(id)
		return k.kind == keptAction && !k.failed() || k.kind == keptCall && k.failed() && k.Outcome.Failure.UnsettledCall() != ""
	})
}

// forgetTakenError lets the next repetition run again, after the stand-in p has given its caller the error of a settled call.
func (f *Flow) forgetTakenError(p *Pending, x *record.Ending) {
	if fact := p.earlier(); fact != nil && fact.result != nil && fact.result.Failure != nil && x.Outcome.Failure.Message == fact.result.Failure.Message {
		taken := *fact
		taken.result = nil
		f.Rows.touch(p.Parent)
		p.Parent.learn(taken)
	}
}
