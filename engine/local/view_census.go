package local

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/completed"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
)

// watch holds the results that all inquiries share. Its mutex is taken before Engine.mu, and
// the calls of the application never wait for it.
type watch struct {
	sync.Mutex
	census   report.Census
	acts     uint64           // Engine.acts before the census
	waits    *report.Waits    // of the census; nil: not computed yet
	problems *report.Problems // likewise
	past     report.Past

	ended  []report.Call      // the newest invocations that have ended, the newest first,
	places []completed.Listed // and their outcomes
}

const (
	// A census is used again for reusePerCall times its size, which bounds its share of a core.
	reusePerCall = 100 * time.Microsecond
	longestReuse = 5 * time.Second
	mostEnded    = 2000 // reading so many takes some tens of milliseconds
)

// census returns a recent census. The watch is locked.
func (e *Engine) census() *report.Census {
	w, acts := &e.watch, e.acts.Load()
	c := &w.census
	age := e.set.Now().Sub(c.At)
	if n := len(c.Calls); n > perHold && acts == w.acts && age > 0 && age < min(time.Duration(n)*reusePerCall, longestReuse) {
		return c
	}
	e.mu.Lock()
	n := len(e.mu.f.reqs)
	e.mu.Unlock()
	if clear(c.Calls); cap(c.Calls) < n || cap(c.Calls) > 4*n+perHold {
		c.Calls = make([]report.Call, 0, n+n/4)
	}
	c.At, c.Calls, c.Lines = e.set.Now(), c.Calls[:0], map[string]int{}
	w.acts, w.waits, w.problems = acts, nil, nil
	(&counter{e: e, Census: c}).walk()
	e.addDelegators(c)
	return c
}

// counter takes a census.
type counter struct {
	*report.Census
	e    *Engine
	stop *report.Stop // the last one, which many calls may share
}

// walk counts the requests from the newest to the oldest, with rests in between. It follows each
// to the end of its chain at once, so every link and every holder was one when it was noted.
func (c *counter) walk() {
	e := c.e
	e.mu.Lock()
	defer e.mu.Unlock()
	list := &e.mu.f.list
	c.Backlog, c.ParkedOnDisk, c.Changes = e.mu.f.backlog.count[inFlow], e.mu.f.questions.failed, e.mu.f.comings
	for p := list.behind(engine.Cursor{}); p != nil; {
		place, hold := p.cursor(), e.mu.sofar.n
		c.follow(p)
		if e.rest(); hold == e.mu.sofar.n {
			p = p.near.older
		} else {
			p = list.behind(place)
		}
	}
}

// has reports whether the present step of p is in the census.
func (c *counter) has(p *pending) bool {
	return int(p.counted) < len(c.Calls) && c.Calls[p.counted].Request == p.req
}

// follow adds p and the chain of those that it waits for.
func (c *counter) follow(p *pending) {
	for n := 1; !c.has(p); n++ {
		p.counted = int32(len(c.Calls))
		c.Calls = append(c.Calls, report.Call{Request: p.req, Since: cmp.Or(p.since(), c.At.UnixNano()), On: -1, Lost: p.lost})
		x := &c.Calls[p.counted]
		if p = c.describe(x, p); p == nil {
			return
		}
		if c.e.mu.f.seen++; n > mostLinks {
			c.e.rest()
		}
		if x.On = p.counted; !c.has(p) {
			x.On = int32(len(c.Calls))
		}
	}
}

// describe fills x, and returns the request that p waits for, or nil.
func (c *counter) describe(x *report.Call, p *pending) (on *pending) {
	if p.setback != nil {
		x.Error = p.setback.cause
	}
	switch on = c.e.mu.f.heldUpBy(p); {
	case on == nil:
		c.end(x, p)
	case p.child == nil:
		if x.Status, x.InLine = engine.StatusQueued, true; p.attempts > 0 {
			x.Status = engine.StatusRetrying
		}
		if p.component != nil {
			c.Lines[p.component.Name]++
		}
	default:
		if x.Status, x.Several = engine.StatusWaiting, on.older != nil; x.Several {
			return c.oldestCallee(p)
		}
	}
	return on
}

func (c *counter) oldestCallee(p *pending) (oldest *pending) {
	for x := range c.e.awaited(p) {
		oldest = x
	}
	return oldest
}

// end describes a request that waits for no other.
func (c *counter) end(x *report.Call, p *pending) {
	f, in := c.e.mu.f, p.brief(c.At)
	x.Status, x.Error, x.GivenUp = in.Status, in.LastError, in.GivenUp
	s := report.Stop{State: string(in.Status), Began: in.Began, Attempts: in.Attempts, NextAttempt: in.NextAttempt}
	if x.Status == engine.StatusRetrying {
		s.Action, s.Tries = in.Action, failedTries(&in)
	}
	switch limit := f.limits.limiter.awaited(p.req.ID); {
	case p.status == ended && f.tombs[p.req.ID] == nil: // during a rest
		s.State = string(engine.StatusRunning)
	case p.status == asleep:
		s.State = report.Question
	case p.end != nil:
		x.Ended, s.Began = record.Nanos(in.Ended), in.Ended
	case limit != "":
		x.InLine, s = true, report.Stop{State: report.Limited, Limit: limit, Paused: f.limits.overrides[limit].Paused, Action: s.Action, Tries: s.Tries}
	case p.status != inFlow || !in.Began.IsZero():
	case f.paused[p.req.Actor]:
		x.InLine, s = true, report.Stop{State: report.Paused}
	default:
		if missing := f.placement.lacks(p); missing != "" {
			x.InLine, s = true, report.Stop{State: report.NoHost, Missing: missing}
		}
	}
	if c.stop == nil || *c.stop != s {
		c.stop = new(s)
	}
	x.Stop = c.stop
}

// failedTries returns report.Stop.Tries of a retrying invocation. The death of a component is no error of it.
func failedTries(in *engine.Info) uint32 {
	switch {
	case in.LastError == nil || in.LastError.Message == componentLost.Message:
		return 0
	case in.Action != "":
		return max(1, in.Tries)
	case in.Began.IsZero():
		return max(1, in.Attempts)
	}
	return max(2, in.Attempts) - 1
}

// waits returns the picture of a recent census. The watch is locked.
func (e *Engine) waits() *report.Waits {
	w := &e.watch
	if c := e.census(); w.waits == nil {
		w.waits = c.Waits()
		e.mu.Lock()
		for _, h := range w.waits.Holders {
			e.mu.f.meter.Estimate(h)
			if h.State == report.Limited {
				h.Why = e.limiter.why(h.Waiter)
			}
		}
		e.mu.Unlock()
		w.past.Add(w.waits)
	}
	return w.waits
}

// problems returns those of a recent census. The watch is locked.
func (e *Engine) problems() *report.Problems {
	w := &e.watch
	if c := e.census(); w.problems == nil {
		w.problems = c.Problems()
	}
	return w.problems
}

// keepWatching draws the waits at intervals, so that an operator can look back after an incident.
func (e *Engine) keepWatching() {
	for pause := report.Interval; ; {
		select {
		case <-e.quit:
			return
		case <-time.After(pause):
		}
		e.watch.Lock()
		e.waits()
		pause = max(report.Interval, 2*reusePerCall*time.Duration(len(e.watch.census.Calls)))
		e.watch.Unlock()
	}
}

// newestEnded returns up to mostEnded invocations that have ended, if q may select such. It reads
// only those that are new since its last call. The watch is locked.
func (e *Engine) newestEnded(q *engine.Query) ([]report.Call, error) {
	if !q.HasEnded() {
		return nil, nil
	}
	w := &e.watch
	var calls []report.Call
	var places []completed.Listed
	for x, err := range e.done.NewestFirst(engine.Cursor{}) {
		if err != nil {
			return nil, err
		}
		if len(calls) == mostEnded || len(w.places) > 0 && x == w.places[0] {
			break
		}
		in, ok, err := e.endedInfo(x.Entry)
		if err != nil {
			return nil, err
		}
		if ok {
			in.Request.Payload = nil
			c := report.Call{Request: in.Request, Status: in.Status, Ended: record.Nanos(in.Ended)}
			if in.LastError != nil {
				c.Error = causeOf(in.LastError)
			}
			calls, places = append(calls, c), append(places, x)
		}
	}
	n, first := min(len(w.ended), mostEnded-len(calls)), engine.Position(e.log.First())
	for n > 0 && w.places[n-1].At < first {
		n--
	}
	w.ended, w.places = slices.Insert(w.ended[:n], 0, calls...), slices.Insert(w.places[:n], 0, places...)
	return w.ended, nil
}

// readMeter copies the meter, with rests in between.
func (e *Engine) readMeter() *report.Reading {
	r := &report.Reading{Opened: e.opened}
	e.mu.Lock()
	defer e.mu.Unlock()
	m := &e.mu.f.meter
	r.Methods, r.Paces = make([]report.Method, len(m.Methods)), slices.Grow(r.Paces, len(m.Before)+len(m.Paces))
	for i := range r.Methods {
		r.Methods[i] = *m.Methods[i]
		e.mu.f.seen += 4 // it is large
		e.rest()
	}
	for _, paces := range [][]report.Pace{m.Before, m.Paces} {
		for i := range paces {
			r.Paces = append(r.Paces, paces[i])
			e.rest()
		}
	}
	r.At = e.set.Now()
	return r
}
