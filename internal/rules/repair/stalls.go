package repair

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// A run that passes on the error parked stops with its callee, and an operator's act on either holds for both.

// stall is a call or a delegate of a run whose answer passes on the error parked.
type stall struct {
	Step
	failure *engine.Failure
	holder  *Result // see Step.Failure
}

func (s stall) hasPlainLink() bool {
	_, has := s.failure.ParkedCalls()
	return has
}

// mayHaveStalls saves most runs the decoding of their trails.
func (r *Record) mayHaveStalls() bool {
	mayStall := func(k Result) bool {
		return k.Failure().PassesParked() || k.hasAnswers() && bytes.Contains(k.Outcome.Value, []byte(engine.ErrParked))
	}
	return r.Request.IsRun() && slices.ContainsFunc(r.Results, mayStall)
}

// stalls returns them in the order of their steps.
func (r *Record) stalls() (list []stall) {
	if !r.mayHaveStalls() {
		return nil
	}
	for _, s := range r.StepsAndLoose() {
		if f, holder := s.Failure(); f.PassesParked() && !s.isAction() && s.Kind != replay.Question {
			list = append(list, stall{s, f, holder})
		}
	}
	return list
}

// stalledAt returns the stalls at which a run stops for a reason. If steps have followed all of them, it returns the one whose error the run
// has passed on all the same, or else the last one that it may have passed on. The operator is asked about that stall.
func (r *Record) stalledAt(why *engine.Failure) (_ []stall, isFollowed bool) {
	all := slices.DeleteFunc(r.stalls(), func(s stall) bool { return s.holder.Renewed })
	open := slices.DeleteFunc(slices.Clone(all), func(s stall) bool { return r.isFinal(s.holder) })
	if len(open) > 0 || !why.PassesParked() {
		return open, false
	}
	named, _ := why.ParkedCalls()
	isNamed := engine.SetOf(named)
	for _, s := range slices.Backward(all) {
		callees, _ := s.failure.ParkedCalls()
		mayBeMeant := named == nil || slices.ContainsFunc(callees, func(id engine.ID) bool { return isNamed[id] }) // only Go passes on these ids
		if s.linkTo(why) == passedOn || len(why.Steps()) == 0 && mayBeMeant {
			return []stall{s}, true
		}
	}
	return nil, false
}

// askAboutStalls adds a question to the reason for which a run is parked, if a resume could not let its parked callee continue.
func (r *Record) askAboutStalls(why *engine.Failure) *engine.Failure {
	if why.Undeclared() != nil || why.AwaitsRelease() {
		return why
	}
	stalls, isFollowed := r.stalledAt(why)
	for _, s := range stalls {
		obstacle := "Later steps may have acted on the error of %v, so the run has to rewind to it"
		if s.hasPlainLink() {
			obstacle = "A call without Once leads from %v to the parked callee, which therefore has to be skipped and called again, with new keys"
		} else if !isFollowed {
			continue
		}
		why = engine.Hint{}.Put(why).Asking([]string{s.CommonName()})           // a plain resume would not help
		why.Message = strings.ReplaceAll(why.Message, wording.ActsOnCallee, "") // that advice does not help a run that has a question
		why.Message += fmt.Sprintf(". "+obstacle+". Resume the run with --repeat for %q, or cancel it", s.Step, s.CommonName())
		break
	}
	return why
}

// askedStall returns the step about which askAboutStalls has asked, or nil.
func (r *Record) askedStall() *replay.Step {
	if !r.asksForChoices() {
		return nil
	}
	stalls, _ := r.stalledAt(r.Why)
	for _, s := range stalls {
		if slices.Equal(r.Why.Undeclared(), []string{s.CommonName()}) {
			return s.Step.Step
		}
	}
	return nil
}

// StalledCalls returns the parked callees with which a run stops for a reason.
func (r *Record) StalledCalls(why *engine.Failure) []engine.ID {
	stalls, _ := r.stalledAt(why)
	return calleesOf(stalls)
}

// GivenUpCalls returns the parked callees that end with a run which has stopped for a reason: the StalledCalls, and all others whose errors
// the run has passed on, or behind whose calls its code has not continued.
func (r *Record) GivenUpCalls(why *engine.Failure) []engine.ID {
	stalled := r.StalledCalls(why)
	if !why.PassesParked() {
		return stalled
	}
	isStalled := engine.SetOf(stalled)
	isCaught := func(s stall) bool {
		return s.linkTo(why) != passedOn && (s.Kind != replay.Call || r.Trail().HasGoneOnBehind(s.Step.Step))
	}
	passed := calleesOf(slices.DeleteFunc(r.stalls(), func(s stall) bool { return s.holder.Renewed || isCaught(s) }))
	return append(stalled, slices.DeleteFunc(passed, func(id engine.ID) bool { return isStalled[id] })...)
}

// CallsOfRenewedDelegates returns the parked callees that will rejoin the delegates of a run.
func (r *Record) CallsOfRenewedDelegates() []engine.ID {
	return calleesOf(slices.DeleteFunc(r.stalls(), func(s stall) bool { return s.Kind != replay.Delegate || !s.holder.Renewed }))
}

func calleesOf(stalls []stall) (callees []engine.ID) {
	for _, s := range stalls {
		ids, _ := s.failure.ParkedCalls()
		callees = append(callees, ids...)
	}
	return callees
}

// HasCleanedUpSinceStall reports whether a clean-up follows a step that has passed on the error parked.
func (r *Record) HasCleanedUpSinceStall() bool {
	steps, stalls := r.Steps(), r.stalls()
	first := slices.IndexFunc(steps, func(s Step) bool { return len(stalls) > 0 && s.ID == stalls[0].ID })
	return slices.ContainsFunc(steps[first+1:], Step.takesBack)
}
