package flow

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/edition"
	"github.com/pawl-go/pawl/internal/replay"
)

// A run of edition 2 that passes on the error parked stops with its callee. This file finds each from the other, so that an operator's act on
// either holds for both.

// stall is a call or a delegate of a run whose answer passes on the error parked.
type stall struct {
	Step
	entry   *Kept // of the call, or of the delegate's join
	failure *engine.Failure
}

func (s stall) hasPlainLink() bool {
	_, has := s.failure.ParkedCalls()
	return has
}

func (s stall) isRenewed() bool { return s.entry.again || s.entry.kind == keptJoin && s.entry.renewed }

// stalls returns the stalls of the run p, in the order of their steps.
func (p *Pending) stalls() (list []stall) {
	mayStall := func(k Kept) bool {
		return k.failed() && k.Outcome.Failure.PassesParked() || k.kind == keptJoin && k.succeeded() && bytes.Contains(k.Outcome.Value, []byte(engine.ErrParked))
	}
	if !p.EditionInForce().Has(edition.StopIsPause) || !p.Request.IsRun() || !slices.ContainsFunc(p.Keeps, mayStall) {
		return nil
	}
	steps := p.stepsAndLoose(0, p.Trail()) // only questions depend on the origin
	delegates := p.delegatesByName()
	for _, s := range steps {
		if k := s.answerIn(delegates); k != nil && k.failed() && !s.isAction() && k.Outcome.Failure.PassesParked() {
			list = append(list, stall{s, p.keptAs(k.ID), k.Outcome.Failure})
		}
	}
	return list
}

// stalledAt returns the stalls at which a run stops for a reason. If steps have followed all of them, it returns the one whose error the run
// has passed on all the same.
func (p *Pending) stalledAt(why *engine.Failure) (_ []stall, isFollowed bool) {
	all := slices.DeleteFunc(p.stalls(), stall.isRenewed)
	if len(all) == 0 {
		return nil, false
	}
	final := engine.SetOf(p.finalRefusals())
	open := slices.DeleteFunc(slices.Clone(all), func(s stall) bool { return final[s.entry.ID] })
	for _, s := range slices.Backward(all) {
		if len(open) == 0 && why.PassesParked() && carries(why, s.failure) {
			return []stall{s}, true
		}
	}
	return open, false
}

// AskingAboutCalls adds a question to the reason for which p is parked, if a resume could not let its parked callee go on.
func (p *Pending) AskingAboutCalls(why *engine.Failure) *engine.Failure {
	if why.Undeclared() != nil || why.AwaitsRelease() {
		return why
	}
	stalls, isFollowed := p.stalledAt(why)
	for _, s := range stalls {
		obstacle := "Later steps may have acted on the error of %v, so the run has to go back to it"
		if s.hasPlainLink() {
			obstacle = "A call without Once leads from %v to the parked callee, which therefore has to be skipped and made anew, with new keys"
		} else if !isFollowed {
			continue
		}
		why = why.Asking([]string{s.CommonName()})
		why.Message += fmt.Sprintf(". "+obstacle+". Resume the run with --repeat for %q, or cancel it", s.Step, s.CommonName())
		break
	}
	return why
}

// StalledCalls returns the parked calls with which p is parked.
func (f *Flow) StalledCalls(p *Pending) (calls []*Pending) {
	if p.Status != Parked || p.End == nil {
		return nil
	}
	stalls, _ := p.stalledAt(p.End.Outcome.Failure)
	return f.callsOf(stalls)
}

// callsAhead returns the parked calls that will rejoin p or its callees.
func (f *Flow) callsAhead(p *Pending) (calls []*Pending) {
	if slices.ContainsFunc(p.Keeps, func(k Kept) bool { return k.kind == keptJoin && k.renewed }) {
		calls = f.callsOf(slices.DeleteFunc(p.stalls(), func(s stall) bool { return s.Kind != replay.Delegate || !s.isRenewed() }))
	}
	for _, x := range p.parkedBelowRenewed() {
		if call := f.Requests[x.parked]; x.rejoins && call.mayRejoin() {
			calls = append(calls, call)
		}
	}
	return calls
}

func (f *Flow) callsOf(stalls []stall) (calls []*Pending) {
	for _, s := range stalls {
		ids, _ := s.failure.ParkedCalls()
		for _, id := range ids {
			if call := f.Requests[id]; call.mayRejoin() && !call.Request.IsRun() {
				calls = append(calls, call)
			}
		}
	}
	return calls
}

// GoesOnWith returns the former caller with which a parked call goes on, or nil if the call can only go on alone.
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
		for _, c := range append(f.StalledCalls(p), f.callsAhead(p)...) {
			known.calls[c] = true
		}
		p.owing().awaited = known
	}
	return known.calls[call]
}

// NotResumed adds to the error of a delegate that has passed on the error parked why its run cannot resume it.
func NotResumed(ofDelegate *engine.Failure, why error) *engine.Failure {
	const intro = ". The delegate was not resumed, since "
	f := *ofDelegate
	f.Message, _, _ = strings.Cut(f.Message, intro)
	f.Message += intro + why.Error() + ". If that does not change, cancel the run"
	return &f
}

// BlocksCaller reports whether p is a parked call that holds the actor of one of its callers, which therefore cannot come to the call again.
func (p *Pending) BlocksCaller() bool { return p.parkedCall() != nil && p.parkedCall().blocksCaller }

// HasCleanedUpSinceStall reports whether a clean-up of the run p follows a step that has passed on the error parked.
func (p *Pending) HasCleanedUpSinceStall() bool {
	steps, stalls := p.Steps(0, p.Trail()), p.stalls() // only questions depend on the origin
	first := slices.IndexFunc(steps, func(s Step) bool { return len(stalls) > 0 && s.ID == stalls[0].ID })
	return slices.ContainsFunc(steps[first+1:], func(s Step) bool { return s.Entry().TakesBack() })
}

// abandonCalls lists the parked callees of a run for Flow.Abandoned, if a cancel, its deadline or a skip ends it with x.
func (f *Flow) abandonCalls(p *Pending, x *record.Ending) {
	if f.Live && f.Count[Parked] > 0 && x.Outcome.Failure != nil && x.Flags&(record.FlagStopped|record.FlagOperator) != 0 {
		stalls, _ := p.stalledAt(x.Outcome.Failure)
		f.Abandoned = slices.Concat(f.Abandoned, f.callsOf(stalls), f.callsAhead(p))
	}
}
