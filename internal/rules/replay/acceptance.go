package replay

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Acceptance is an operator's decision about the conflicts of the next replay. The numbers are stored.
type Acceptance uint8

// With both decisions the run continues without the effects that its code does not reach.
const (
	AsRecorded Acceptance = iota + 1 // a step with another input keeps the record that it has borrowed
	AsNew                            // such a step is new
)

// acceptance is the part of a Run for that decision.
type acceptance struct {
	accepts  Acceptance
	covers   *engine.AcceptPlan // nil if the decision covers all steps
	accepted []*Conflict        // over which this replay has continued
	resent   []*Step

	// InDoubt, which may be nil, reports whether a step is an action without a result that may have happened.
	InDoubt func(*Step) bool
}

// noteSecondInput is called before a record takes another input by that decision.
func (r *Run) noteSecondInput(s *Step, in Input) {
	hasInput := s.Kind == ActionWithInput && s.Input.Excerpt != ""
	if hasInput && r.InDoubt != nil && r.InDoubt(s) {
		s.Resent = fmt.Sprintf("its key was sent with the input %s, and then with %s: the provider may have acted on either", s.Input.asEncoded().Excerpt, in.asEncoded().Excerpt)
		r.annotate(annotationResent, s.Resent, s.number)
		r.resent = append(r.resent, s)
	}
}

// abandon records that the run continues without a record by that decision, and gives the record further marks.
func (r *Run) abandon(c *Conflict, marks mark) {
	r.mark(c.Step, marks|waived)
	r.accepted = append(r.accepted, c)
}

// Resent returns the steps that have received Step.Resent in this attempt.
func (r *Run) Resent() []*Step { return r.resent }

// Accept adds an operator's decision to the trail. It holds until a replay comes to the frontier. It covers the steps of a plan, or all
// steps if the plan is nil.
func (r *Run) Accept(a Acceptance, plan *engine.AcceptPlan) {
	if r.accepts == a && r.covers == nil && plan == nil {
		return
	}
	r.accepts, r.covers = a, plan
	r.write(tagAccepts, uint64(a))
	if plan != nil {
		body, _ := json.Marshal(plan) // texts always encode
		r.annotate(annotationCovers, string(body), 0)
	}
}

// Survey makes a dry pass continue over each difference, so that Accepted lists them all.
func (r *Run) Survey() { r.accepts, r.covers = AsRecorded, nil }

// DemandAllEffects makes a dry pass judge a step that the plan has not listed. Such a step may replace an effect that the plan abandons.
func (r *Run) DemandAllEffects() {
	if r.covers != nil {
		r.covers = &engine.AcceptPlan{Runs: r.covers.Runs, Changed: r.covers.Changed}
	}
}

// Accepted returns the differences over which the replay has continued by an operator's decision.
func (r *Run) Accepted() []*Conflict { return r.accepted }

// Accepts reports whether an operator has decided on the differences of this replay.
func (r *Run) Accepts() bool { return r.accepts != 0 }

// AcceptsRecorded reports whether an operator's decision AsRecorded holds.
func (r *Run) AcceptsRecorded() bool { return r.accepts == AsRecorded }

// acceptsAll reports whether a decision covers all steps.
func (r *Run) acceptsAll() bool { return r.accepts != 0 && r.covers == nil }

// acceptsChanged returns the decision for a record that the code has changed, or 0. Nil stands for the run's input.
func (r *Run) acceptsChanged(s *Step) Acceptance {
	if r.covers != nil && !slices.Contains(r.covers.Changed, s.NameInPlan()) {
		return 0
	}
	return r.accepts
}

// runsAnew reports whether an operator's decision keeps a step with an input from a record.
func (r *Run) runsAnew(s *Step, in Input) bool {
	differs := s.Input.Digest != in.Digest && s.Input.Digest != 0 && s.marks&spent == 0
	return differs && r.acceptsChanged(s) == AsNew
}

// acceptsMissing reports whether the run may continue without a recorded effect.
func (r *Run) acceptsMissing(s *Step) bool {
	return r.acceptsAll() || r.covers != nil && slices.Contains(r.covers.Abandons, s.NameInPlan())
}

// acceptsNew reports whether a new step may run without a proof.
func (r *Run) acceptsNew(kind Kind, text string) bool {
	s := &Step{Kind: kind, Name: text}
	isInPlan := r.covers != nil && (slices.Contains(r.covers.Runs, s.NameInPlan()) || r.acceptsChanged(s) == AsNew)
	return r.acceptsAll() || isInPlan
}

// InputInPlan stands for the run's input in an engine.AcceptPlan.
const InputInPlan = "@input"

// NameInPlan returns the name of a step in an engine.AcceptPlan. Nil stands for the run's input.
func (s *Step) NameInPlan() string {
	if s == nil {
		return InputInPlan
	}
	return s.CommonName()
}
