package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Releases lists the versions of the application's code, the newest first.
type Releases struct {
	Items []Release `json:"items"`
}

// Release is a version, with the open runs that depend on it.
type Release struct {
	Version  string `json:"version"`    // empty for the workers that state none
	Workers  int    `json:"components"` // that are up
	Barred   bool   `json:"barred"`     // it gets no work
	Runs     int    `json:"runs"`       // the open and parked runs that it has continued last, or has started if they have not begun
	NeededBy []Need `json:"needed_by"`  // those of them that another release cannot continue, the most frequent first
	// Summary says that in a sentence; empty if no run needs the release.
	Summary string `json:"summary"`

	Current  bool `json:"current"`  // an operator has chosen the release for all work that it can do
	Retiring bool `json:"retiring"` // an operator has chosen another release
	// Schedules counts, for a release that is rolled back, the schedules of workflows whose input it has set. ExampleSchedule has the
	// target and the name of the first.
	Schedules       int    `json:"schedules"`
	ExampleSchedule string `json:"example_schedule,omitempty"`
	// CanGo is true for a retiring release without open runs, such schedules, open undos and requests in progress, while a release is up that takes its work.
	CanGo bool `json:"can_go"`
}

// AddSchedules adds to Schedules. The example is empty if n is 0.
func (r *Release) AddSchedules(n int, example string) {
	if n > 0 {
		r.Schedules, r.ExampleSchedule = r.Schedules+n, min(example, cmp.Or(r.ExampleSchedule, example))
	}
}

// Need counts the runs of a workflow whose replay differs at one step.
type Need struct {
	Workflow  string `json:"workflow"`
	Step      string `json:"step"`       // empty if the input of the run differs, or the code fails before its first step
	DiffersOn string `json:"differs_on"` // the other release
	Runs      int    `json:"runs"`
	Parked    int    `json:"parked"`  // those of them that wait for a release that fits
	Example   string `json:"example"` // the id of one of the runs
}

// mostNeeds bounds the needs of a release in a report. Each run has its own need if the names of its steps have its id.
const mostNeeds = 20

// Complete sorts the needs, sets Summary, and keeps the most frequent needs. In the part of a shard, a last need without a workflow
// counts the runs of the others.
func (r *Release) Complete(part bool) {
	slices.SortFunc(r.NeededBy, func(x, y Need) int {
		return cmp.Or(cmp.Compare(y.Runs, x.Runs), cmp.Compare(x.Workflow, y.Workflow), cmp.Compare(x.Step, y.Step), cmp.Compare(x.DiffersOn, y.DiffersOn))
	})
	r.Summarize()
	r.NeededBy = slices.DeleteFunc(r.NeededBy, func(n Need) bool { return n.Workflow == "" })
	if len(r.NeededBy) <= mostNeeds {
		return
	}
	var others Need
	for _, n := range r.NeededBy[mostNeeds:] {
		others.Runs += n.Runs
	}
	if r.NeededBy = r.NeededBy[:mostNeeds]; part {
		r.NeededBy = append(r.NeededBy, others)
	}
}

// mostStepsNamed bounds the steps in a summary.
const mostStepsNamed = 3

// Summarize sets Summary: `v41 is still needed by 12 runs, which do not match other releases at "charge"`.
func (r *Release) Summarize() {
	runs, seen := 0, map[string]bool{"": true}
	var steps []string
	for _, n := range r.NeededBy {
		if runs += n.Runs; !seen[n.Step] && len(steps) < mostStepsNamed {
			seen[n.Step], steps = true, append(steps, fmt.Sprintf("%q", n.Step))
		}
	}
	name, subject, at := r.Version, fmt.Sprintf("%d runs, which do not match other releases", runs), " at their start"
	if name == "" {
		name = "the code without a version"
	}
	if runs == 1 {
		subject, at = "1 run, which does not match other releases", " at its start"
	}
	if steps != nil {
		at = " at " + strings.Join(steps, ", ")
	}
	if runs > 0 {
		r.Summary = name + " is still needed by " + subject + at
	}
}
