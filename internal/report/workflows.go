package report

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Workflows sums up the runs that are open, or have ended and keep their ids. All counts are exact.
type Workflows struct {
	Items    []*Workflow   `json:"items"` // by name
	From     time.Time     `json:"from"`  // the beginning of the series
	Interval time.Duration `json:"interval_ns"`
}

// RatePoints is the length of the series of a Workflow.
const RatePoints = 30

// ByStatus counts runs.
type ByStatus map[engine.Status]int

// Workflow sums up the runs of a workflow.
type Workflow struct {
	Name     string   `json:"name"`
	Hosted   bool     `json:"hosted"` // a worker has its code
	ByStatus ByStatus `json:"by_status"`

	// The runs that have started, have succeeded, and have failed or were parked, in each interval.
	Started [RatePoints]int `json:"started"`
	Done    [RatePoints]int `json:"done"`
	Stopped [RatePoints]int `json:"stopped"`

	Releases []*RunsOfRelease `json:"releases"` // the one that has begun a run last is first
	Causes   []*RunsOfCause   `json:"causes"`   // at most 20: the parked runs first, then the retrying, the failed and the refused runs
	// Steps is only set if the inquiry names the workflow. It has at most 200 steps, in the order of a sample of the runs.
	Steps []*RunsAtStep `json:"steps,omitempty"`
}

// RunsOfRelease counts the runs that a release has begun.
type RunsOfRelease struct {
	Version  string    `json:"version"` // empty if it is not known
	ByStatus ByStatus  `json:"by_status"`
	Last     time.Time `json:"last"` // the start of its newest run
}

// RunsOfCause counts the runs that are parked, retry or have failed at one step for one reason.
type RunsOfCause struct {
	Cause    string        `json:"cause"` // selects them in a filter, with Status and At
	Status   engine.Status `json:"status"`
	At       string        `json:"at,omitempty"`
	Count    int           `json:"count"`
	GivenUp  bool          `json:"given_up"` // of parked runs; false: they have ended with an error, and have sent their undos
	Releases []string      `json:"releases"` // that have begun them
	Since    time.Time     `json:"since"`    // when the first has stopped, or has come to the step
	Last     time.Time     `json:"last"`
	Example  Name          `json:"example"`           // the last of them
	Error    string        `json:"error"`             // of the example
	Differs  bool          `json:"differs,omitempty"` // the replay of the example differs from its record
	After    bool          `json:"after,omitempty"`   // the step of the example has succeeded, and the code has stopped behind it
	Advice   *Advice       `json:"advice,omitempty"`  // for the example
}

// RunsAtStep counts the runs that work, wait or have stopped at a step. A run may be at several steps.
type RunsAtStep struct {
	Name     string        `json:"name"`           // without a count, and with * in place of ids
	Form     string        `json:"kind,omitempty"` // empty if no run of the sample has the step
	ByStatus ByStatus      `json:"by_status"`
	Since    time.Time     `json:"since,omitzero"`     // when the open run that has been here longest has come, or was parked
	Usual    time.Duration `json:"usual_ns,omitempty"` // the median duration in the sample
}

// MostSteps bounds Workflow.Steps.
const MostSteps = 200

// BoundSteps returns at most MostSteps of the steps. It first leaves out those without runs.
func BoundSteps(steps []*RunsAtStep) []*RunsAtStep {
	if len(steps) > MostSteps {
		steps = slices.DeleteFunc(steps, func(s *RunsAtStep) bool { return len(s.ByStatus) == 0 })
	}
	return steps[:min(len(steps), MostSteps)]
}
