package local

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
)

// Bar implements engine.Operator.
func (o operator) Bar(ctx context.Context, version string, on bool) error {
	return o.changeReleases(ctx, version, func(_ flow.Releases, r flow.Release) flow.Releases {
		r.Barred = on
		return flow.Releases{r}
	})
}

// UseRelease implements engine.Operator.
func (o operator) UseRelease(ctx context.Context, version string) error {
	return o.changeReleases(ctx, version, flow.Releases.Using)
}

// changeReleases records the releases that change returns, and delivers the work that has waited for that change.
func (o operator) changeReleases(ctx context.Context, version string, change func(all flow.Releases, named flow.Release) flow.Releases) error {
	return o.act(ctx, func(f *flow.Flow) (engine.Position, error) {
		known := f.Releases.Find(version)
		if known == nil {
			return 0, unknownRelease(f.Releases, version)
		}
		w, types := record.NewEncoder(), known.Types
		defer w.Free()
		w.Call = o.as(ctx).call
		for _, r := range change(f.Releases, *known) {
			w.Progress(record.OpWorkflow, r.Op())
		}
		at, err := o.e.recordOp(w, func(at engine.Position) { f.ApplyProgress(w, at) })
		for _, m := range slices.Clone(o.e.mu.members) {
			if err == nil && !m.Gone {
				o.e.placeWaiting(m)
				o.e.wakeReaders()
			}
		}
		if err == nil {
			o.e.tryOnReleaseOf(types)
			o.e.roster.Change(nil) // the workers look at their schedules again
		}
		return at, err
	})
}

func unknownRelease(known flow.Releases, version string) error {
	hint := "no worker has a version: set PAWL_APP_VERSION for your workers"
	var newest []string
	for _, r := range slices.Backward(known[max(0, len(known)-5):]) {
		newest = append(newest, r.Version)
		hint = "the newest are " + strings.Join(newest, ", ")
	}
	return &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("no release has the version %q; %s", version, hint)}
}

// retryDiffering resumes the runs that are parked for a replay that differs, and the firings that a bug has ended, once a release is up
// that has not tried them. It renews no answer. mu is held.
func (e *Engine) retryDiffering(now time.Time) (time.Duration, error) {
	f := e.mu.flow
	switch at := e.mu.idleReview; {
	case f.Placement.HostsChanged:
	case at.IsZero():
		return never, nil
	case now.Before(at):
		return at.Sub(now), nil
	}
	e.mu.idleReview = time.Time{}
	if f.Placement.HostsChanged = false; f.Count[flow.Parked]+f.Count[flow.Failed] == 0 {
		return never, nil
	}
	var due []*flow.Pending
	for p := range e.requests {
		if f.MayFitNow(p) || f.AwaitsIdleActor(p) {
			due = append(due, p)
		}
	}
	flow.InOrder(due)
	next := never
	for _, p := range due {
		if f.AwaitsIdleActor(p) {
			e.mu.idleReview, next = now.Add(idleReviewEvery), idleReviewEvery
		} else if err := e.resumeAsItIs(p); err != nil {
			f.Placement.HostsChanged = true
			return 0, err
		}
		e.shareMutex()
	}
	return next, nil
}

// idleReviewEvery is how often retryDiffering looks for a moment at which the busy actor of a firing can move to another release.
const idleReviewEvery = 5 * time.Second

// lookForFit has retryDiffering called if a release is up that has not tried p, which has just been parked. mu is held.
func (e *Engine) lookForFit(p *flow.Pending) {
	if f := e.mu.flow; f.MayFitNow(p) || f.AwaitsIdleActor(p) {
		f.Placement.HostsChanged = true
		f.Alarm()
	}
}

func (e *Engine) resumeAsItIs(p *flow.Pending) error {
	f := e.mu.flow
	if !f.MayFitNow(p) { // an operator was first
		return nil
	}
	stay := p.StayOnRelease()
	w := record.NewEncoder()
	defer w.Free()
	w.Resumed(p.Request.ID, stay)
	_, err := e.recordOp(w, func(at engine.Position) {
		p.Timing = flow.Timing{Entered: record.Nanos(e.set.Now())}
		f.Resume(p, stay, at)
		e.mu.resumed.add(p.Request.ID, e.set.Now())
	})
	return err
}

// releaseCensus counts the runs of each release.
type releaseCensus struct {
	known flow.Releases
	items map[string]*report.Release
	needs map[releaseNeed]*report.Need
	// occupied has the releases with a request in progress or an open undo.
	occupied map[string]bool
}

type releaseNeed struct{ release, workflow, step, differsOn string }

// releases answers engine.SubjectReleases. It reads the row of each run on disk.
func (e *Engine) releases(ctx context.Context, part bool) (*report.Releases, error) {
	c := releaseCensus{items: map[string]*report.Release{}, needs: map[releaseNeed]*report.Need{}, occupied: map[string]bool{}}
	if e.countReleasesInMemory(&c); len(c.known) == 0 {
		return &report.Releases{Items: []report.Release{}}, nil
	}
	err := forEach(e.ledger.Rows(ctx), func(row []byte) error {
		p, err := flow.DecodeStored(row)
		if err == nil {
			c.count(p)
		}
		return err
	})
	if err == nil && slices.ContainsFunc(c.known, func(r flow.Release) bool { return c.known.IsRolledBack(r.Version) }) {
		err = e.countSchedules(ctx, &c)
	}
	return c.report(part), err
}

// countSchedules counts the reminders whose input is from a release that is rolled back. Other releases are followed by newer code, which
// has to read old inputs anyway.
func (e *Engine) countSchedules(ctx context.Context, c *releaseCensus) error {
	e.countSchedulesInMemory(c)
	return forEach(e.ledger.Reminders(ctx, engine.Actor{}), func(stored ledger.Reminder) error {
		timer, err := flow.DecodeTimer(stored.Row)
		if err == nil {
			c.countSchedule(timer.Reminder)
		}
		return err
	})
}

func (e *Engine) countSchedulesInMemory(c *releaseCensus) {
	e.mu.Lock()
	defer e.mu.endRead()
	for _, of := range e.mu.flow.Reminders.ByActor {
		for _, r := range of {
			c.countSchedule(r)
			e.shareMutex()
		}
	}
}

func (c *releaseCensus) countSchedule(r *flow.Reminder) {
	if c.known.IsRolledBack(r.Release) {
		c.item(r.Release).AddSchedules(1, r.Actor.String()+" "+r.Name)
	}
}

func (e *Engine) countReleasesInMemory(c *releaseCensus) {
	e.mu.Lock()
	defer e.mu.endRead()
	c.known = slices.Clone(e.mu.flow.Releases)
	for _, r := range c.known {
		item := c.item(r.Version)
		item.Barred, item.Current, item.Retiring = r.Barred, r.Standing == flow.Current, r.Standing == flow.Retiring
	}
	for _, m := range e.mu.members {
		if len(m.Types) > 0 && m.Version != "" {
			c.item(m.Version).Workers++
		}
	}
	for p := range e.requests {
		c.count(p)
	}
}

func (c *releaseCensus) item(version string) *report.Release {
	if c.items[version] == nil {
		c.items[version] = &report.Release{Version: version, NeededBy: []report.Need{}}
	}
	return c.items[version]
}

// count adds a run. An older release that is down, and on which the run differs, is no reason to keep another.
func (c *releaseCensus) count(p *flow.Pending) {
	c.occupied[p.OccupiedRelease()] = true
	if !p.Request.IsRun() || p.Request.IsReport() || p.Status == flow.Failed {
		return
	}
	if len(p.Keeps) == 0 && p.TriedReleases() == nil { // the input may need the release that has written it
		if sender := c.known.Find(p.Request.Release); sender != nil && slices.Contains(sender.Types, p.Request.Actor.Type) {
			c.item(sender.Version).Runs++
		}
		return
	}
	fitting := p.FittingRelease(c.known)
	c.item(fitting).Runs++
	for _, t := range slices.Backward(p.TriedReleases()) {
		t.Version = t.Stated()
		other := c.items[t.Version]
		isUp := other != nil && other.Workers > 0
		if !t.Differs || t.Version == fitting || p.Status != flow.Parked && !isUp && !c.known.IsNewer(t.Version, fitting) {
			continue
		}
		key := releaseNeed{fitting, p.Request.Actor.Type, t.Step, t.Version}
		if c.needs[key] == nil {
			c.needs[key] = &report.Need{Workflow: key.workflow, Step: t.Step, DiffersOn: t.Version, Example: p.Request.Actor.ID}
		}
		n := c.needs[key]
		if n.Runs, n.Example = n.Runs+1, min(n.Example, p.Request.Actor.ID); p.Status == flow.Parked {
			n.Parked++
		}
		return
	}
}

// hasSuccessor reports whether a release is up that takes the work of a retiring release.
func (c *releaseCensus) hasSuccessor(version string) bool {
	retiring := *c.known.Find(version)
	return slices.ContainsFunc(c.known, func(r flow.Release) bool {
		return r.Standing != flow.Retiring && !r.Barred && c.items[r.Version].Workers > 0 && r.CompetesWith(retiring)
	})
}

func (c *releaseCensus) report(part bool) *report.Releases {
	for key, n := range c.needs {
		c.items[key.release].NeededBy = append(c.items[key.release].NeededBy, *n)
	}
	all := &report.Releases{}
	for _, r := range c.items {
		r.CanGo = r.Retiring && r.Runs+r.Schedules == 0 && !c.occupied[r.Version] && c.hasSuccessor(r.Version)
		r.Complete(part)
		all.Items = append(all.Items, *r)
	}
	slices.SortFunc(all.Items, func(x, y report.Release) int {
		return cmp.Or(cmp.Compare(c.known.Position(y.Version), c.known.Position(x.Version)), cmp.Compare(x.Version, y.Version))
	})
	return all
}
