package engine

import (
	"encoding/json"
	"fmt"
	"slices"
)

// Acceptance is an operator's decision about a run or a held method that differs from its record.
type Acceptance string

// With both decisions the run continues without the recorded effects that its code does not reach.
const (
	AcceptRecorded Acceptance = "recorded" // a step with another input gets the recorded result
	AcceptNew      Acceptance = "new"      // such a step runs as a new step
)

// AcceptWrites is for a held method only. The method runs again with its recorded results, and its error ends it without discarding its writes.
const AcceptWrites Acceptance = "writes"

// AcceptLoss is for a method whose code lacks a field of its state or input. The method runs without the fields in Hold.Lost.
const AcceptLoss Acceptance = "loss"

// IsForHeld reports whether only a held method takes the decision.
func (a Acceptance) IsForHeld() bool { return a == AcceptWrites || a == AcceptLoss }

// Check returns ErrBadPayload unless a is one of the decisions, or empty.
func (a Acceptance) Check() error {
	if a == "" || a == AcceptRecorded || a == AcceptNew || a.IsForHeld() {
		return nil
	}
	return &Error{Code: ErrBadPayload, Err: fmt.Errorf("a resume accepts %q, %q, %q or %q, and not %q", AcceptRecorded, AcceptNew, AcceptWrites, AcceptLoss, a)}
}

// AcceptPlan says what an Acceptance does to a run. It lists steps by their names, each name once. The Acceptance covers
// only these steps, and any other difference parks the run again.
type AcceptPlan struct {
	// Runs has the new steps that will happen.
	Runs []string `json:"runs,omitempty"`
	// Abandons has the effects that have happened, and that the code no longer reaches. They stay, and are reported.
	Abandons []string `json:"abandons,omitempty"`
	// Changed has the steps whose input, subject or type has changed. The Acceptance says whether they run again.
	Changed []string `json:"changed,omitempty"`
	// InDoubt has those of them that have no result, and may have happened. AcceptRecorded sends their keys with the new input, and
	// AcceptNew sends a second request beside the first.
	InDoubt []string `json:"in_doubt,omitempty"`
	// Unproven has the effects that have happened, and that no dry pass has come to, since the code needs the result of a new step.
	// If the code does not reach them, the run is parked again.
	Unproven []string `json:"unproven,omitempty"`
	// Causes has the differences that the SDK has found, such as "member tax" for a member of a result that its type lacks.
	// Only AcceptRecorded lets the run continue past them.
	Causes []string `json:"causes,omitempty"`
}

// Planned returns a copy of a failure from [Failure.Differing] for which AcceptPlan returns a plan.
func (f *Failure) Planned(plan *AcceptPlan) *Failure {
	planned := *f
	planned.Causes = slices.Clone(f.Causes)
	for i, c := range f.Causes {
		if c.Is(CodeReplayDiffers) {
			planned.Causes[i] = new(*c)
			planned.Causes[i].Detail, _ = json.Marshal(plan) // texts always encode
		}
	}
	return &planned
}

// AcceptPlan returns nil unless f, which may be nil, has parked a run whose replay differs, and has a plan. A failure that release 0.6 has stored has none.
func (f *Failure) AcceptPlan() (plan *AcceptPlan) {
	if f == nil {
		return nil
	}
	for _, c := range f.Causes {
		if c.Is(CodeReplayDiffers) && json.Unmarshal(c.Detail, &plan) == nil {
			return plan
		}
	}
	return nil
}
