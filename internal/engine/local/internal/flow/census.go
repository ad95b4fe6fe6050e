package flow

import (
	"cmp"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
)

// TakeCensus counts the requests that are in memory now, from the newest to the oldest, and the runs that are stored now. It
// follows each request to the end of its chain at once, so every link and every holder was one when it was noted. It calls
// between after each request, which lets the flow change.
func (f *Flow) TakeCensus(census *report.Census, between func()) {
	c := &counter{Census: census, f: f, between: between}
	c.Backlog, c.ParkedOnDisk, c.OnDisk, c.Changes = f.Ledger.Backlog.Queued.Count, f.Ledger.Failed.Len(), f.Ledger.Stored.Len(), f.Comings
	walk := f.BeginWalk(engine.Cursor{})
	defer walk.End()
	f.StoredRuns.addTo(census, between)
	f.addQueues(census)
	f.addOverruns(census, between)
	for p, _ := walk.Next(); p != nil; p, _ = walk.Next() {
		switch {
		case p.Status == Ended:
		case p.Status == InFlow && f.Requests[p.Request.ID] != p:
			c.Backlog, c.OnDisk = c.Backlog+1, c.OnDisk+1
		default:
			p.countInMemory(&c.Runs, c.At)
			c.follow(p)
			c.addLongQueue(p)
		}
		between()
	}
}

// addQueues adds the held starts, and the runs that wait for a place, to a census.
func (f *Flow) addQueues(c *report.Census) {
	if f.Limits.OpenRuns != nil {
		c.Queues = f.Limits.OpenRuns.Queues()
	}
	for typ, held := range f.StoredRuns.Held {
		since := time.Unix(0, cmp.Or(f.Intake.OldestHeld[typ], c.At.UnixNano()))
		c.Runs.HeldFor = max(c.Runs.HeldFor, c.At.Sub(since))
		if c.AddUnwoken(typ, held, since); f.lacksMemory(typ, c.At) {
			c.HeldForMemory += held
		}
	}
	c.IsMemoryFull = f.IsNearlyFull()
}

// addOverruns adds the runs that hold up their schedules. A run whose code is at work is only slow.
func (f *Flow) addOverruns(c *report.Census, between func()) {
	for run, o := range f.Limits.OpenRuns.Overruns(between) {
		if p := f.Requests[run]; p == nil || f.Brief(p, c.At).Status != engine.StatusRunning {
			c.Overruns = append(c.Overruns, o)
		}
	}
}

// AddDelegator adds p to a census, if p waits for the delegate with an index there. p may be nil, or a copy of a stored invocation.
func AddDelegator(c *report.Census, p *Pending, delegate int32) {
	if p == nil || p.Join() == nil || p.Request.After.Question != c.Calls[delegate].Request.Delegation.Join {
		return
	}
	x := report.Call{Request: p.Request, Status: engine.StatusWaiting, Since: cmp.Or(p.Since(), p.Request.Created.UnixNano()), On: delegate, Several: p.Join().Total > 1}
	if (&counter{Census: c}).has(p) {
		c.Calls[p.counted] = x
	} else {
		x.Stored = true
		c.Calls = append(c.Calls, x)
	}
}

// counter takes a census.
type counter struct {
	*report.Census
	f       *Flow
	between func()       // lets others change the flow
	stop    *report.Stop // the last one, which many calls may share
}

// has reports whether the present step of p is in the census.
func (c *counter) has(p *Pending) bool {
	return int(p.counted) < len(c.Calls) && c.Calls[p.counted].Request == p.Request
}

// follow adds p and the chain of those that it waits for.
func (c *counter) follow(p *Pending) {
	for n := 1; !c.has(p); n++ {
		p.counted = int32(len(c.Calls))
		c.Calls = append(c.Calls, report.Call{Request: p.Request, Since: cmp.Or(p.Since(), c.At.UnixNano()), On: -1, Lost: p.Lost})
		x := &c.Calls[p.counted]
		p = c.describe(x, p)
		if p == nil {
			return
		}
		c.f.Seen++
		if n > mostLinks {
			c.between()
		}
		x.On = p.counted
		if !c.has(p) {
			x.On = int32(len(c.Calls))
		}
	}
}

// addLongQueue notes the queue behind p if p is the first request of its actor, and the queue is long. It looks at two requests.
func (c *counter) addLongQueue(p *Pending) {
	if p.Status != InFlow || p.Actor == nil || p.Actor.Line.Len() == 0 || p.Actor.Line.At(0) != p || !c.has(p) {
		return
	}
	line := &p.Actor.Line
	oldest := time.Unix(0, cmp.Or(line.At(min(1, line.Len()-1)).Since(), c.At.UnixNano()))
	if c.At.Sub(oldest) < report.LongQueueAge {
		return
	}
	if size := line.Len() - 1 + c.f.Ledger.Backlog.AtLeast(p.Request.Actor); size >= report.LongQueueSize {
		c.LongQueues = append(c.LongQueues, report.LongQueue{Head: p.counted, Size: size, Oldest: oldest})
	}
}

// describe fills x, and returns the request that p waits for, or nil.
func (c *counter) describe(x *report.Call, p *Pending) (on *Pending) {
	if p.Setback != nil {
		x.Error = p.Setback.cause
	}
	on = c.f.heldUpBy(p)
	switch {
	case on == nil:
		c.end(x, p)
	case p.Child == nil:
		x.Status, x.InLine = engine.StatusQueued, true
		if p.Attempts > 0 {
			x.Status = engine.StatusRetrying
		}
		if p.Worker != nil {
			c.Lines[p.Worker.Name]++
		}
	default:
		x.Status, x.Several = engine.StatusWaiting, on.Older != nil
		if x.Several {
			return c.oldestCallee(p)
		}
	}
	return on
}

func (c *counter) oldestCallee(p *Pending) (oldest *Pending) {
	for x := range p.Awaited(c.between) {
		oldest = x
	}
	return oldest
}

// end describes a request that waits for no other.
func (c *counter) end(x *report.Call, p *Pending) {
	f, in := c.f, c.f.Brief(p, c.At)
	x.Status, x.Error, x.GivenUp, x.Passed = in.Status, in.LastError, in.GivenUp, in.Passed
	s := report.Stop{State: string(in.Status), Began: in.Began, Attempts: in.Attempts, NextAttempt: in.NextAttempt}
	if in.Status != engine.StatusWaiting { // a run that waits for a parked run is no problem of its own
		s.Stalled = in.Stalled
	}
	if x.Status == engine.StatusRetrying {
		s.Action, s.ActionAttempts = in.Action, failedAttempts(&in)
	}
	switch limit := f.Limits.Limiter.Awaited(p.Request.ID); {
	case p.Status == Ended && f.Tombs[p.Request.ID] == nil: // it has ended while the mutex was shared
		s.State = string(engine.StatusRunning)
	case (p.Status == Asleep || in.Waits != nil) && x.Status == engine.StatusWaiting:
		s.State = report.Question
	case p.End != nil:
		if x.Ended, s.Began = record.Nanos(in.Ended), in.Ended; p.HoldsActor() {
			x.Backlog = f.Ledger.Backlog.AtLeast(p.Request.Actor)
		}
	case limit != "":
		x.InLine, s = true, report.Stop{State: report.Limited, Limit: limit, Paused: f.Limits.Overrides[limit].Paused, Action: s.Action, ActionAttempts: s.ActionAttempts}
	case p.Status != InFlow || !in.Began.IsZero():
	case f.Paused[p.Request.Actor]:
		x.InLine, s = true, report.Stop{State: report.Paused}
	default:
		if missing, why := f.lacks(p); missing != "" {
			x.InLine, s = true, report.Stop{State: report.NoHost, Missing: missing, Lack: why}
		}
	}
	if x.Status == engine.StatusRetrying && p.Request.IsRun() { // it counts as failing as it does on disk, also without a host
		s.Action, s.ActionAttempts = in.Action, failedAttempts(&in)
	}
	p.addStreak(&s)
	if c.stop == nil || *c.stop != s {
		c.stop = new(s)
	}
	x.Stop = c.stop
}

// failedAttempts returns report.Stop.ActionAttempts of a retrying invocation. The death of a worker is no error of it.
func failedAttempts(in *engine.Info) uint32 {
	switch {
	case in.LastError == nil, in.LastError.IsFor(engine.ReasonWorkerLost):
		return 0
	case in.Action != "":
		return max(1, in.ActionAttempts)
	case in.Began.IsZero():
		return max(1, in.Attempts)
	}
	return max(2, in.Attempts) - 1
}
