package flow

import (
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/repair"
)

// A run that passes on the error parked stops with its callee. This file finds each from the other, so that an operator's act on
// either holds for both.

// StalledCalls returns the parked calls with which a run is parked.
func (f *Flow) StalledCalls(run *repair.Record) []*Pending {
	if run.Status != repair.Parked || run.Why == nil {
		return nil
	}
	return f.rejoiningAmong(run.StalledCalls(run.Why))
}

// GivenUpCalls returns the parked calls that a cancel or a skip of the parked run p ends.
func (f *Flow) GivenUpCalls(p *Pending) []*Pending {
	run := p.Facts()
	if run.Why == nil {
		return nil
	}
	return f.rejoiningAmong(run.GivenUpCalls(run.Why))
}

// callsAhead returns the parked calls that will rejoin p or its callees.
func (f *Flow) callsAhead(p *Pending) (calls []*Pending) {
	if slices.ContainsFunc(p.Keeps, func(k Kept) bool { return k.kind == keptJoin && k.renewed }) {
		calls = f.rejoiningAmong(p.Facts().CallsOfRenewedDelegates())
	}
	for _, x := range p.parkedBelowRenewed() {
		if call := f.Requests[x.parked]; x.rejoins && call.mayRejoin() {
			calls = append(calls, call)
		}
	}
	return calls
}

// rejoiningAmong returns those of some callees that may continue with their callers.
func (f *Flow) rejoiningAmong(ids []engine.ID) (calls []*Pending) {
	for _, id := range ids {
		if call := f.Requests[id]; call.mayRejoin() && !call.Request.IsRun() {
			calls = append(calls, call)
		}
	}
	return calls
}

// GoesOnWith returns the former caller with which a parked call continues, or nil if the call can only continue alone.
func (f *Flow) GoesOnWith(call *Pending) *Pending {
	for _, id := range call.FormerCallers() {
		p := f.Requests[id]
		if p == nil || p.Status == Failed || call.BlocksCaller() || call.Request.InPlace && p.Status != Parked { // the caller may wait for that actor
			continue
		}
		if f.awaitsCall(p, call) {
			return p
		}
	}
	return nil
}

// awaitedCalls has the answers of awaitsCall for a parked run, since a list of its thousands of callees would read its trail for each. It is not stored.
type awaitedCalls struct {
	end     *record.Ending
	entries int
	calls   map[*Pending]bool
}

// awaitsCall reports whether p is parked with a call, or is on its way to that call.
func (f *Flow) awaitsCall(p, call *Pending) bool {
	if p.Status != Parked || p.owed == nil {
		return slices.Contains(f.callsAhead(p), call)
	}
	known := p.owed.awaited
	if known == nil || known.end != p.End || known.entries != len(p.Keeps) {
		known = &awaitedCalls{p.End, len(p.Keeps), map[*Pending]bool{}}
		for _, c := range append(f.StalledCalls(p.Facts()), f.callsAhead(p)...) {
			known.calls[c] = true
		}
		p.owing().awaited = known
	}
	return known.calls[call]
}

// NotResumed adds to the error of a delegate that has passed on the error parked why its run cannot resume it.
func NotResumed(ofDelegate *engine.Failure, why error) *engine.Failure {
	const intro = ". The child was not resumed, because "
	const formerIntro = ". The delegate was not resumed, since " // in the records of earlier releases
	f := *ofDelegate
	f.Message, _, _ = strings.Cut(f.Message, formerIntro)
	f.Message, _, _ = strings.Cut(f.Message, intro)
	f.Message += intro + why.Error() + ". If that does not change, cancel the run"
	return &f
}

// BlocksCaller reports whether p is a parked call that holds the actor of one of its callers, which therefore cannot come to the call again.
func (p *Pending) BlocksCaller() bool { return p.parkedCall() != nil && p.parkedCall().blocksCaller }

// abandonCalls lists the parked callees of a run for Flow.Abandoned, if a cancel, its deadline or a skip ends it with x.
func (f *Flow) abandonCalls(p *Pending, x *record.Ending) {
	if f.Live && f.Count[Parked] > 0 && x.Outcome.Failure != nil && x.Flags&(record.FlagStopped|record.FlagOperator) != 0 {
		f.Abandoned = slices.Concat(f.Abandoned, f.rejoiningAmong(p.Facts().GivenUpCalls(x.Outcome.Failure)), f.callsAhead(p))
	}
}
