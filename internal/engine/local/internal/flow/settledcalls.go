package flow

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A call of a run that is parked for a settlement must not be repeated, since the repetition would send old keys, or pay under new ones.
// So the run is parked at that call, and its code sees no error. If the settlement comes before the run is parked, the call continues alone.
// The run's stand-in (parkedcalls.go) then gets the outcome of the call, also if that is an error.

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

// forgetTakenError lets the next repetition run again, after the stand-in p has given its caller the error of a settled call.
func (f *Flow) forgetTakenError(p *Pending, x *record.Ending) {
	fact := p.earlier()
	if fact == nil || fact.result == nil || fact.result.Failure == nil || fact.result.Failure.Flags&engine.FlagWritesKept != 0 {
		return
	}
	// A stand-in runs no code, so any other error of it is one of Pawl, such as a cancel.
	if given, kept := x.Outcome.Failure, fact.result.Failure; given.Kind == kept.Kind && given.Code == kept.Code {
		taken := *fact
		taken.result = nil
		f.Rows.touch(p.Parent)
		p.Parent.learn(taken)
	}
}
