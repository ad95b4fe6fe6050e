package v1

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/human"
)

// RedoGroup counts the runs whose plans differ only in the ids that the names of their steps contain.
type RedoGroup struct {
	// Plan is that of the run with the lowest id. If other runs share it, it has * in place of those ids.
	Plan  engine.RedoPlan `json:"plan"`
	Count int             `json:"count"`
}

// GroupPlans returns the groups of some plans.
func GroupPlans(plans []engine.RedoPlan) []RedoGroup {
	usages := make([]human.Usage, len(plans))
	for i := range plans {
		usages[i] = human.Usage{Names: appendStepNames(nil, &plans[i]), Runs: 1}
	}
	patterns := human.Patterns(usages)
	members := map[string][]*engine.RedoPlan{}
	for i := range plans {
		shape := shapeOfPlan(withPatterns(plans[i], patterns))
		members[shape] = append(members[shape], &plans[i])
	}
	groups := make([]RedoGroup, 0, len(members))
	for _, shape := range slices.Sorted(maps.Keys(members)) {
		first := slices.MinFunc(members[shape], func(x, y *engine.RedoPlan) int { return cmp.Compare(x.Run, y.Run) })
		group := RedoGroup{*first, len(members[shape])}
		if group.Count > 1 {
			group.Plan = withPatterns(*first, patterns)
		}
		groups = append(groups, group)
	}
	return groups
}

func appendStepNames(names []string, plan *engine.RedoPlan) []string {
	names = append(names, plan.From)
	for _, step := range plan.Steps {
		if names = append(names, step.Name); step.Choose != "" && step.Choose != step.Name {
			names = append(names, step.Choose)
		}
	}
	for i := range plan.Children {
		names = appendStepNames(names, &plan.Children[i])
	}
	return names
}

// withPatterns returns a plan with patterns for its names. Steps and children that thereby become equal are listed once.
func withPatterns(plan engine.RedoPlan, patterns map[string]string) engine.RedoPlan {
	steps, children := plan.Steps, plan.Children
	plan.From, plan.Steps, plan.Children = patterns[plan.From], nil, nil
	listed := map[string]bool{}
	isRepeated := func(shape string) bool {
		repeated := listed[shape] && strings.Contains(shape, "*")
		listed[shape] = true
		return repeated
	}
	for _, step := range steps {
		if step.Name = patterns[step.Name]; step.Choose != "" {
			step.Choose = patterns[step.Choose]
		}
		if shape, _ := json.Marshal(step); !isRepeated(string(shape)) { // a step always encodes
			plan.Steps = append(plan.Steps, step)
		}
	}
	for _, child := range children {
		if child = withPatterns(child, patterns); !isRepeated(shapeOfPlan(child)) {
			plan.Children = append(plan.Children, child)
		}
	}
	return plan
}

// shapeOfPlan returns a text that is equal for the equal plans of different runs of a workflow.
func shapeOfPlan(plan engine.RedoPlan) string {
	var children strings.Builder
	for _, child := range plan.Children {
		children.WriteString(shapeOfPlan(child))
	}
	plan.Run, _, _ = strings.Cut(plan.Run, "/")
	plan.ID, plan.Digest, plan.Children = "", "", nil
	shape, _ := json.Marshal(plan) // a plan always encodes
	return string(shape) + "[" + children.String() + "]"
}
