package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// inputInPlan stands for the input of a run among the steps of a plan.
const inputInPlan = "@input"

// acceptNote returns the plan of a resume with --accept: for each step what happens to it, and in how many of the runs.
func acceptNote(accept engine.Acceptance, runs []v1.ActedOn) string {
	changed := "has a different input, and keeps its recorded result"
	inDoubt := "may have happened with the recorded input, and its key is SENT AGAIN with the new input: settle it instead"
	cause := "does not match the code, and the run continues with the code as it is"
	lossy := "has changed: its type lacks recorded fields, and the run continues WITHOUT them"
	if accept == engine.AcceptNew {
		cause = "does not match the code, and parks the run again"
		lossy = cause
		changed = "has a different input, and RUNS AGAIN without an undo of the recorded step"
		inDoubt = "may have happened with the recorded input, and RUNS AGAIN with a new key: settle it instead"
	}
	counts := map[string]int{}
	count := func(names []string, fate string) {
		for _, name := range names {
			counts[cli.Visible(name)+" "+fate]++
		}
	}
	for _, run := range runs {
		if run.Invocation != nil && run.Invocation.Accept != nil {
			plan := run.Invocation.Accept
			count(plan.Runs, "is new, and RUNS")
			steps := slices.DeleteFunc(slices.Clone(plan.Changed), func(name string) bool { return slices.Contains(plan.InDoubt, name) })
			if i := slices.Index(steps, inputInPlan); i >= 0 {
				count(steps[i:i+1], lossy)
				steps = slices.Delete(steps, i, i+1)
			}
			count(steps, changed)
			count(plan.InDoubt, inDoubt)
			count(plan.Causes, cause)
			count(plan.Abandons, "has happened, and is abandoned and listed in pawl problems")
			count(plan.Unproven, "has happened, and the code may not reach it")
		}
	}
	if len(counts) == 0 {
		return ""
	}
	lines := []string{"the plan of --accept " + string(accept) + ", with the number of runs:"}
	for _, line := range slices.Sorted(maps.Keys(counts)) {
		lines = append(lines, fmt.Sprintf("  %d  %s", counts[line], line))
	}
	return strings.Join(lines, "\n")
}
