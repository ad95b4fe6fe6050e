package report

import (
	"encoding/json"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Timeline has the steps of a workflow's run since its start or its last tail call, in the order of their beginnings.
type Timeline struct {
	Name
	Status engine.Status `json:"status"`
	Steps  []RunStep     `json:"steps"`
	// Partial is true if the run has ended, and the history no longer has all its steps.
	Partial bool `json:"partial,omitempty"`
	// Unreceived names the questions of an open run that have answers which its code has not received.
	Unreceived []string `json:"unreceived,omitempty"`
	// Undos has the undos of the steps, in the order of these.
	Undos []StepUndo `json:"undos,omitempty"`
}

// StepUndo is the undo of a step. It has an id and a status once it is sent.
type StepUndo struct {
	Name
	Step    int           `json:"step"` // the index in Timeline.Steps
	Finally bool          `json:"finally,omitempty"`
	Status  engine.Status `json:"status,omitempty"` // done also for an undo that has ended before the history begins
	Error   string        `json:"error,omitempty"`
	Began   time.Time     `json:"began,omitzero"`
	Ended   time.Time     `json:"ended,omitzero"`
}

// RunStep is a step of a run. pawl.Step has the same fields, and explains them.
type RunStep struct {
	Name   string        `json:"name"`
	Form   string        `json:"kind"`
	Status engine.Status `json:"status"`
	ID     string        `json:"id,omitempty"`

	Input   json.RawMessage `json:"input,omitempty"`
	Excerpt string          `json:"excerpt,omitempty"`
	Value   json.RawMessage `json:"value,omitempty"`
	Size    int             `json:"size,omitempty"`
	Head    string          `json:"head,omitempty"`
	Error   string          `json:"error,omitempty"`
	Doubt   bool            `json:"doubt,omitempty"`
	Tries   int             `json:"tries,omitempty"`
	// Progress is what an action without a value has saved last.
	Progress json.RawMessage `json:"progress,omitempty"`
	// Settled names the operator and the finding of the action's last settlement.
	Settled string `json:"settled,omitempty"`

	Began time.Time `json:"began,omitzero"`
	Ended time.Time `json:"ended,omitzero"`
	Until time.Time `json:"until,omitzero"`
}

// End gives the step an outcome, whose value is not copied.
func (s *RunStep) End(o *engine.Outcome) {
	s.Status, s.Value, s.Error = engine.StatusDone, o.Value, text(o.Failure)
	if o.Failure != nil && o.Failure.Is(engine.ErrCanceled) {
		s.Status = engine.StatusCanceled
	} else if o.Failure != nil {
		s.Status = engine.StatusFailed
	}
}
