package views

import (
	"cmp"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// A workflow is code, so only its runs show which steps it has. Their order comes from a sample: the newest run of each
// of the largest groups.

const mostSamples = 40

// sampleRuns returns the steps of some runs of the groups. The runs that are done come first, since they show the usual way.
func (v *Views) sampleRuns(groups []*groupSum) (samples [][]report.RunStep, err error) {
	groups = slices.Clone(groups)
	lastDone := func(g *groupSum) int64 {
		if g.Status != engine.StatusDone {
			return 0
		}
		return g.last
	}
	slices.SortStableFunc(groups, func(a, b *groupSum) int { return cmp.Compare(lastDone(b), lastDone(a)) })
	const mostDone = 3 // older releases may have had other steps
	for i, g := range groups {
		if len(samples) == mostSamples || i >= mostDone && g.Status == engine.StatusDone {
			continue
		}
		_, run, err := v.src.DescribeRun(g.newest.ID)
		if run == nil && err == nil {
			run, err = v.src.EndedRow(g.newest.ID)
		}
		if err != nil {
			return nil, err
		}
		if run == nil {
			continue
		}
		var steps []report.RunStep
		for _, s := range run.Timeline(v.src.Origin()) {
			steps = append(steps, s.RunStep)
		}
		samples = append(samples, steps)
	}
	return samples, nil
}

// stepsOf counts the runs of the groups at each step.
func stepsOf(groups []*groupSum, samples [][]report.RunStep, patterns map[string]string) []*report.RunsAtStep {
	list := learnOrder(samples, patterns)
	byName := map[string]*report.RunsAtStep{}
	for _, s := range list {
		byName[s.Name] = s
	}
	for _, g := range groups {
		var counted []*report.RunsAtStep
		for _, at := range g.At {
			name := patterns[engine.StepName(at)]
			if byName[name] == nil {
				byName[name] = &report.RunsAtStep{Name: name, ByStatus: report.ByStatus{}}
				list = append(list, byName[name])
			}
			s, since := byName[name], time.Unix(0, g.first)
			if slices.Contains(counted, s) {
				continue
			}
			counted = append(counted, s)
			if s.ByStatus[g.Status] += g.count; !g.Status.Over() && (s.Since.IsZero() || since.Before(s.Since)) {
				s.Since = since
			}
		}
	}
	return report.BoundSteps(list)
}

// learnOrder merges the steps of some runs. A step that earlier runs lack goes behind the step before it in its own run.
func learnOrder(samples [][]report.RunStep, patterns map[string]string) (list []*report.RunsAtStep) {
	took := map[string][]time.Duration{}
	for _, steps := range samples {
		next := 0
		for i := 0; i < len(steps) && len(list) <= report.MostSteps; i++ {
			s := &steps[i]
			name := patterns[engine.StepName(s.Name)]
			known := slices.IndexFunc(list, func(x *report.RunsAtStep) bool { return x.Name == name })
			if known < 0 {
				list, known = slices.Insert(list, next, &report.RunsAtStep{Name: name, Form: s.Form, ByStatus: report.ByStatus{}}), next
			}
			if next = max(next, known+1); s.Status == engine.StatusDone {
				took[name] = append(took[name], s.Ended.Sub(s.Began))
			}
		}
	}
	for _, s := range list {
		if all := took[s.Name]; len(all) > 0 {
			slices.Sort(all)
			s.Usual = all[len(all)/2]
		}
	}
	return list
}
