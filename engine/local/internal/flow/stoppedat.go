package flow

import (
	"slices"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// The last step of a parked or failed run is often not the reason: a clean-up follows the error, and a sibling may end later or stay open.

// stoppedAt returns the steps at which a run has stopped with a failure, which may be nil. Open has its steps that have not ended.
func (p *Pending) stoppedAt(steps []TimedStep, open []*TimedStep, failure *engine.Failure) []*TimedStep {
	if s := differingStep(steps, failure); s != nil {
		return []*TimedStep{s}
	}
	if cleanUp := p.Trail().FirstUnwound(); cleanUp != nil {
		if i := slices.IndexFunc(steps, func(s TimedStep) bool { return isStep(&s, cleanUp) }); i > 0 {
			open = slices.DeleteFunc(open, func(s *TimedStep) bool {
				return slices.ContainsFunc(steps[i:], func(later TimedStep) bool { return later.step == s.step })
			})
			steps = steps[:i]
		}
	}
	for i := len(steps) - 1; i >= 0; i-- {
		if s := &steps[i]; s.Status == engine.StatusFailed && carries(failure, s.failure) {
			return []*TimedStep{s}
		}
	}
	last := &steps[len(steps)-1]
	for i := len(steps) - 1; i >= 0; i-- { // the code has returned an error of its own, and has begun no step since this one failed
		if s := &steps[i]; s.Status == engine.StatusFailed && (s == last || s.Ended.After(last.Began)) {
			return []*TimedStep{s}
		}
	}
	if len(open) > 0 {
		return open
	}
	return []*TimedStep{last}
}

func isStep(s *TimedStep, of *replay.Step) bool { return s.step.Kind == of.Kind && s.Name == of.Unique }

// differingStep returns the step at which the replay of a parked run differs from its record, or nil.
func differingStep(steps []TimedStep, failure *engine.Failure) (first *TimedStep) {
	if failure == nil {
		return nil
	}
	name, _ := failure.DiffersAt()
	for i := range steps {
		s := &steps[i]
		if name == "" || s.Name != name && s.step.CommonName() != name {
			continue
		}
		if strings.Contains(failure.Message, s.step.String()) { // the cause has the name without its count
			return s
		}
		if first == nil {
			first = s
		}
	}
	return first
}

// carries reports whether the failure of a run is that of a step, or wraps it.
func carries(run, step *engine.Failure) bool {
	if run == nil || step == nil {
		return false
	}
	return step.Message != "" && strings.Contains(run.Message, step.Message) ||
		slices.ContainsFunc(run.Causes, func(cause *engine.Failure) bool { return carries(cause, step) })
}

// IsSentAt reports whether the outcome of its invocation sends an undo.
func IsSentAt(undo *engine.Request, o *engine.Outcome) bool { return sentAt(undo, o) }
