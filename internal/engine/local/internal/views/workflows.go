package views

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/sys/human"
)

// groupSum sums up the runs of a runGroup.
type groupSum struct {
	runGroup
	workflow    *report.Workflow
	count       int
	first, last int64 // of runFields.changed
	started     int64 // the latest runFields.created
	newest      runEntry
}

// Workflows sums up the runs of all workflows, or those of one with its steps.
func (v *Views) Workflows(ctx context.Context, name string, window time.Duration) (*report.Workflows, error) {
	q, interval := &engine.Query{Type: name, Only: engine.KeptRuns}, max(cmp.Or(window, time.Hour)/report.RatePoints, time.Second)
	all := &workflowSums{byName: map[string]*report.Workflow{}, byGroup: map[*runGroup]*groupSum{}, interval: interval, from: v.now().Truncate(interval).Add(-(report.RatePoints - 1) * interval)}
	if err := v.sumUpRuns(ctx, q, all); err != nil {
		return nil, err
	}
	for _, hosted := range v.src.Workflows() {
		if name == "" || hosted == name {
			all.workflow(hosted).Hosted = true
		}
	}
	out := &report.Workflows{Items: []*report.Workflow{}, From: all.from, Interval: interval}
	for _, typ := range slices.Sorted(maps.Keys(all.byName)) {
		w := all.byName[typ]
		groups := slices.DeleteFunc(slices.Clone(all.groups), func(g *groupSum) bool { return g.workflow != w })
		if err := v.describeWorkflow(w, groups, name != ""); err != nil {
			return nil, err
		}
		out.Items = append(out.Items, w)
	}
	return out, nil
}

func (v *Views) sumUpRuns(ctx context.Context, q *engine.Query, all *workflowSums) error {
	s, err := v.readIndex(ctx, q, indexUse{details: true, openRuns: true})
	if err != nil {
		return err
	}
	defer s.Close()
	s.stored.eachCandidate(s.filter, all.add)
	inMemory := newRunTable()
	_, err = (&openList{v: v, s: s, q: q}).give(engine.Cursor{}, func(in *engine.Info) bool { inMemory.add(in); return true })
	if err == nil {
		err = s.eachEndedRun(ctx, s.filter, all.addBucket, all.add)
	}
	inMemory.eachCandidate(s.filter, all.add)
	return err
}

type workflowSums struct {
	byName   map[string]*report.Workflow
	groups   []*groupSum
	byGroup  map[*runGroup]*groupSum
	from     time.Time
	interval time.Duration
}

func (all *workflowSums) workflow(name string) *report.Workflow {
	if all.byName[name] == nil {
		all.byName[name] = &report.Workflow{Name: name, ByStatus: report.ByStatus{}, Releases: []*report.RunsOfRelease{}, Causes: []*report.RunsOfCause{}}
	}
	return all.byName[name]
}

// add adds a run.
func (all *workflowSums) add(entry *runEntry) {
	e, g := &entry.Value, entry.Value.group
	sum := all.byGroup[g]
	if sum == nil {
		sum = &groupSum{runGroup: *g, workflow: all.workflow(g.Request.Actor.Type), first: e.changed}
		all.byGroup[g], all.groups = sum, append(all.groups, sum)
	}
	if e.changed >= sum.last {
		sum.last, sum.newest = e.changed, *entry
	}
	all.count(sum, 1, e.created, e.changed)
}

// addBucket adds a bucket as a whole, unless it may have the newest run of its group, or spans several points of a series.
func (all *workflowSums) addBucket(b *runindex.Bucket, g *runGroup, _ bool) bool {
	sum := all.byGroup[g]
	if sum == nil || b.Ended.Last >= sum.last || all.point(b.Created.First) != all.point(b.Created.Last) || all.point(b.Ended.First) != all.point(b.Ended.Last) {
		return false
	}
	all.count(sum, b.Count, b.Created.Last, b.Ended.First)
	return true
}

func (all *workflowSums) count(sum *groupSum, runs int, created, changed int64) {
	sum.count, sum.first, sum.started = sum.count+runs, min(sum.first, changed), max(sum.started, created)
	add := func(series *[report.RatePoints]int, at int64) {
		if i := all.point(at); i >= 0 {
			series[i] += runs
		}
	}
	switch add(&sum.workflow.Started, created); sum.Status {
	case engine.StatusDone:
		add(&sum.workflow.Done, changed)
	case engine.StatusFailed, engine.StatusParked:
		add(&sum.workflow.Stopped, changed)
	}
}

// point returns the point of a series at which a time counts, or -1.
func (all *workflowSums) point(at int64) int {
	if from := all.from.UnixNano(); at >= from {
		return int(min((at-from)/int64(all.interval), report.RatePoints-1))
	}
	return -1
}

// describeWorkflow fills a workflow from the sums of its groups.
func (v *Views) describeWorkflow(w *report.Workflow, groups []*groupSum, withSteps bool) (err error) {
	slices.SortFunc(groups, func(a, b *groupSum) int { return cmp.Or(b.count-a.count, cmp.Compare(b.last, a.last)) })
	var samples [][]report.RunStep
	if withSteps {
		if samples, err = v.sampleRuns(groups); err != nil {
			return err
		}
	}
	patterns := patternsOf(groups, samples, withSteps)
	releases := map[string]*report.RunsOfRelease{}
	for _, g := range groups {
		if w.ByStatus[g.Status] += g.count; releases[g.Release] == nil {
			releases[g.Release] = &report.RunsOfRelease{Version: g.Release, ByStatus: report.ByStatus{}}
			w.Releases = append(w.Releases, releases[g.Release])
		}
		r := releases[g.Release]
		if r.ByStatus[g.Status] += g.count; time.Unix(0, g.started).After(r.Last) {
			r.Last = time.Unix(0, g.started)
		}
	}
	slices.SortFunc(w.Releases, func(a, b *report.RunsOfRelease) int { return b.Last.Compare(a.Last) })
	if withSteps {
		w.Steps = stepsOf(groups, samples, patterns)
	}
	w.Causes = report.DescribeUrgent(causesOf(groups, patterns), func(c *report.RunsOfCause) { err = cmp.Or(err, v.describeExample(c)) })
	return err
}

// patternsOf returns the names under which the steps of some runs are counted, by their names without counts.
func patternsOf(groups []*groupSum, samples [][]report.RunStep, allSteps bool) map[string]string {
	var usages []human.Usage
	for _, g := range groups {
		if u := (human.Usage{Runs: g.count}); allSteps || g.cause != "" {
			for _, step := range g.At {
				u.Names = append(u.Names, engine.StepName(step))
			}
			usages = append(usages, u)
		}
	}
	for _, steps := range samples {
		u := human.Usage{Runs: 1}
		for i := range steps {
			u.Names = append(u.Names, engine.StepName(steps[i].Name))
		}
		usages = append(usages, u)
	}
	return human.Patterns(usages)
}

func causesOf(groups []*groupSum, patterns map[string]string) []*report.RunsOfCause {
	list, byKey := []*report.RunsOfCause{}, map[[3]string]*report.RunsOfCause{}
	for _, g := range groups {
		if g.cause == "" || !slices.Contains(report.Troubles, g.Status) {
			continue
		}
		key, first, last := [3]string{cmp.Or(g.problem, g.cause), string(g.Status)}, time.Unix(0, g.first), time.Unix(0, g.last)
		if len(g.At) == 1 { // the runs at several steps share a line without a step
			key[2] = patterns[engine.StepName(g.At[0])]
		}
		c := byKey[key]
		if c == nil {
			c = &report.RunsOfCause{Cause: key[0], Status: g.Status, At: key[2], GivenUp: g.GivenUp, Since: first, Releases: []string{}}
			byKey[key], list = c, append(list, c)
		}
		if c.Count += g.count; first.Before(c.Since) {
			c.Since = first
		}
		if last.After(c.Last) {
			c.Last, c.Example = last, report.Name{ID: g.newest.ID.String(), Type: g.Request.Actor.Type, Actor: g.newest.Value.actor}
		}
		if g.Release != "" && !slices.Contains(c.Releases, g.Release) {
			c.Releases = append(c.Releases, g.Release)
		}
	}
	return list
}

// describeExample reads the error of a cause's example. The index keeps no text, which might be that of an erased run.
func (v *Views) describeExample(c *report.RunsOfCause) error {
	id, _ := engine.ParseID(c.Example.ID) // it was just formatted
	in, row, err := v.src.DescribeRun(id)
	if in.Request == nil && err == nil {
		var ended *ledger.EndedRun
		if ended, err = v.src.EndedRun(id); ended != nil {
			in = *infoOfEndedRun(ended)
			row, err = v.src.EndedRow(id)
		}
	}
	if in.LastError == nil { // the run has continued meanwhile
		return err
	}
	_, c.Differs = in.LastError.DiffersAt()
	c.Advice = report.Advise(in.Request, in.Status, in.LastError)
	if c.Error = in.LastError.Shortened(2 << 10).Text(); row != nil && !c.Differs {
		row.DescribeSteps(&in, v.src.Origin())
		c.After = slices.ContainsFunc(row.Timeline(v.src.Origin()), func(s flow.TimedStep) bool {
			return s.Status == engine.StatusDone && slices.Contains(in.At, s.Name)
		})
	}
	return err
}
