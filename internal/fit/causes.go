package fit

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/human"
)

// cause is a verdict in which patterns stand for the names of steps that contain ids.
type cause struct {
	Verdict
	toIgnore []string // the names that the check must also ignore, or the verdict stops a deployment
}

// causesOf merges the verdicts that differ only in the ids in their names. Ignored verdicts stay apart from the others.
func causesOf(verdicts map[string]*Verdict, ignore []string) []*cause {
	usages := map[string][]human.Usage{}
	for _, v := range verdicts {
		usages[v.Workflow] = append(usages[v.Workflow], human.Usage{Names: append(slices.Clip(v.Added), v.Step), Runs: v.Count})
	}
	patterns := map[string]map[string]string{}
	for workflow, list := range usages {
		patterns[workflow] = human.Patterns(list)
	}
	causes := map[string]*cause{}
	for _, v := range verdicts {
		of, c := patterns[v.Workflow], &cause{Verdict: *v}
		c.Added, c.Step = patternsOf(v.Added, of), of[v.Step]
		for _, step := range patternsOf(v.unnamed(ignore), of) {
			c.toIgnore = append(c.toIgnore, qualified(v.Workflow, step))
		}
		key := fmt.Sprintf("%s %q", c.key(), c.toIgnore)
		if same := causes[key]; same != nil {
			same.add(v.Count, v.Example, v.Detail)
		} else {
			causes[key] = c
		}
	}
	return slices.Collect(maps.Values(causes))
}

// patternsOf returns the patterns of some names, each once.
func patternsOf(names []string, patterns map[string]string) []string {
	list, listed := []string{}, map[string]bool{}
	for _, name := range names {
		if pattern := patterns[name]; !listed[pattern] {
			list, listed[pattern] = append(list, pattern), true
		}
	}
	return list
}

// qualified returns the name by which a check ignores a step. Without a step it is that of the workflow.
func qualified(workflow, step string) string {
	if step == "" {
		return workflow
	}
	return workflow + "." + step
}

func isIgnored(workflow, step string, ignore []string) bool {
	return step != "" && slices.ContainsFunc(ignore, func(name string) bool {
		pattern, isOfWorkflow := strings.CutPrefix(name, workflow+".")
		return isOfWorkflow && human.Matches(pattern, step)
	})
}
