package report

import (
	"cmp"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func mergeWorkflows(_ *engine.Inquiry, parts []Workflows) *Workflows {
	sum := &Workflows{Items: []*Workflow{}, Interval: parts[0].Interval}
	for _, p := range parts {
		sum.From = later(sum.From, p.From)
	}
	for _, p := range parts {
		for _, w := range p.Items { // a shard may have answered in the interval before
			for _, series := range []*[RatePoints]int{&w.Started, &w.Done, &w.Stopped} {
				var shifted [RatePoints]int
				addShifted(shifted[:], series[:], int(p.From.Sub(sum.From)/sum.Interval))
				*series = shifted
			}
		}
		sum.Items = join(sum.Items, p.Items, func(w *Workflow) string { return w.Name }, func(w **Workflow, x *Workflow) { (*w).add(x) })
	}
	slices.SortFunc(sum.Items, func(a, b *Workflow) int { return cmp.Compare(a.Name, b.Name) })
	for _, w := range sum.Items {
		slices.SortFunc(w.Releases, func(a, b *RunsOfRelease) int { return b.Last.Compare(a.Last) })
		w.Causes, w.Steps = MostUrgent(w.Causes), BoundSteps(w.Steps)
	}
	return sum
}

func (w *Workflow) add(x *Workflow) {
	w.Hosted = w.Hosted || x.Hosted
	addCounts(w.ByStatus, x.ByStatus)
	addShifted(w.Started[:], x.Started[:], 0)
	addShifted(w.Done[:], x.Done[:], 0)
	addShifted(w.Stopped[:], x.Stopped[:], 0)
	w.Releases = join(w.Releases, x.Releases, func(r *RunsOfRelease) string { return r.Version }, func(r **RunsOfRelease, x *RunsOfRelease) {
		addCounts((*r).ByStatus, x.ByStatus)
		(*r).Last = later((*r).Last, x.Last)
	})
	w.Causes = join(w.Causes, x.Causes, func(c *RunsOfCause) [3]string { return [3]string{c.Cause, string(c.Status), c.At} },
		func(c **RunsOfCause, x *RunsOfCause) { (*c).add(x) })
	w.Steps = interleave(w.Steps, x.Steps, func(s *RunsAtStep) string { return s.Name }, func(s **RunsAtStep, x *RunsAtStep) { (*s).add(x) })
}

func (c *RunsOfCause) add(x *RunsOfCause) {
	c.Count, c.Since = c.Count+x.Count, earlier(c.Since, x.Since)
	c.Releases = join(c.Releases, x.Releases, func(version string) string { return version }, func(*string, string) {})
	if x.Last.After(c.Last) {
		c.Last, c.Example, c.Error, c.Differs, c.After, c.Advice = x.Last, x.Example, x.Error, x.Differs, x.After, x.Advice
	}
}

// add keeps the usual duration of the first shard that has one: medians cannot be added, and the runs of a shard are a sample too.
func (s *RunsAtStep) add(x *RunsAtStep) {
	addCounts(s.ByStatus, x.ByStatus)
	s.Form, s.Usual, s.Since = cmp.Or(s.Form, x.Form), cmp.Or(s.Usual, x.Usual), earlier(s.Since, x.Since)
}

func mergeReleases(_ *engine.Inquiry, parts []Releases) Releases {
	all := []Release{}
	for _, p := range parts {
		all = interleave(all, p.Items, func(r Release) string { return r.Version }, (*Release).add)
	}
	for i := range all {
		all[i].Complete(false)
	}
	return Releases{Items: all}
}

func (r *Release) add(x Release) {
	r.Workers, r.Barred, r.Runs = max(r.Workers, x.Workers), r.Barred || x.Barred, r.Runs+x.Runs // a worker joins each shard
	r.Current, r.Retiring, r.CanGo = r.Current && x.Current, r.Retiring && x.Retiring, r.CanGo && x.CanGo
	r.AddSchedules(x.Schedules, x.ExampleSchedule)
	r.NeededBy = join(r.NeededBy, x.NeededBy, func(n Need) [3]string { return [3]string{n.Workflow, n.Step, n.DiffersOn} }, func(n *Need, x Need) {
		n.Runs, n.Parked, n.Example = n.Runs+x.Runs, n.Parked+x.Parked, min(n.Example, x.Example)
	})
}
