package flow

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
)

// StoredRuns sums up the suspended runs of the ledger, since a census cannot read millions of rows every few seconds. The
// first census of a process reads the rows once, and the flow then follows their moves. So nothing of it is in the stored format.
// The methods accept a nil receiver, for the time before that census.
type StoredRuns struct {
	counts  report.RunCounts
	failing map[engine.ID]*failingRun // at most mostFailing of the retrying runs
	left    map[engine.ID]bool        // the retrying runs that have left the ledger while its rows are read; nil afterwards

	censuses  uint32
	uncounted *[]*failingRun // takes the runs that leave before the present census has come to them; nil between censuses
}

type failingRun struct {
	report.Call
	census uint32 // the last one that has counted the run, or has begun before the run was stored
}

// mostFailing bounds the memory for the causes of an outage. Further retrying runs are only counted.
const mostFailing = 50_000

// NewStoredRuns returns a sum that lacks the runs which are in the ledger now. Pass these to Found, and then call Complete.
func NewStoredRuns() *StoredRuns {
	return &StoredRuns{failing: map[engine.ID]*failingRun{}, left: map[engine.ID]bool{}}
}

// Found takes a row that was in the ledger at NewStoredRuns.
func (s *StoredRuns) Found(p *Pending) {
	if s.left[p.Request.ID] {
		p.countWait(&s.counts, p.owed.suspension.awaits, 1)
		return
	}
	s.add(p)
}

// Complete says that Found has had all rows.
func (s *StoredRuns) Complete() { s.left = nil }

func (s *StoredRuns) add(p *Pending) {
	if s == nil || !p.Suspended() {
		return
	}
	p.countWait(&s.counts, p.owed.suspension.awaits, 1)
	if b := p.Setback; b != nil && len(s.failing) < mostFailing {
		r := new(*p.Request)
		r.Payload, r.Labels = nil, ""
		s.failing[r.ID] = &failingRun{census: s.censuses, Call: report.Call{
			Request: r, Status: engine.StatusRetrying, Error: b.cause, Since: record.Nanos(r.Created), On: -1,
			Stop: &report.Stop{State: string(engine.StatusRetrying), Attempts: 1, NextAttempt: b.next, Action: b.action, Tries: max(1, b.tries)},
		}}
	}
}

func (s *StoredRuns) remove(p *Pending) {
	if s == nil || !p.Suspended() {
		return
	}
	id := p.Request.ID
	p.countWait(&s.counts, p.owed.suspension.awaits, -1)
	if s.left != nil && p.Setback != nil {
		s.left[id] = true
	}
	if x := s.failing[id]; x != nil && s.uncounted != nil && x.census != s.censuses {
		*s.uncounted = append(*s.uncounted, x)
	}
	delete(s.failing, id)
}

// addTo adds the runs that are stored now to a census. The flow may change in each call of between.
func (s *StoredRuns) addTo(c *report.Census, between func()) {
	if s == nil {
		return
	}
	var uncounted []*failingRun
	s.censuses, s.uncounted, c.Runs = s.censuses+1, &uncounted, s.counts
	c.Runs.Retrying -= len(s.failing)
	for _, x := range s.failing {
		if x.census != s.censuses {
			x.census, c.Calls = s.censuses, append(c.Calls, x.Call)
		}
		between()
	}
	s.uncounted = nil
	for _, x := range uncounted {
		c.Calls = append(c.Calls, x.Call)
		between()
	}
}

// Failing returns the number of the calls that a census gets.
func (s *StoredRuns) Failing() int {
	if s == nil {
		return 0
	}
	return len(s.failing)
}

// countWait adds a run that only waits to some counts (by = 1), or takes it away (by = -1).
func (p *Pending) countWait(n *report.RunCounts, awaits []engine.ID, by int) {
	switch {
	case p.Setback != nil:
		n.Retrying += by
	case slices.ContainsFunc(awaits, func(id engine.ID) bool { return p.OpenAsk(id) != nil }):
		n.Waiting += by
	default:
		n.Sleeping += by
	}
}

// countInMemory adds p to the counts of a census if it is a run. The census has its retrying runs as calls.
func (p *Pending) countInMemory(n *report.RunCounts, now time.Time) {
	switch {
	case !p.Request.IsRun():
	case p.Status == InFlow && p.idle == engine.Suspends && now.Sub(time.Unix(0, p.Since())) > report.OverdueAfter && !p.Runs():
		n.Overdue++
	case p.Setback != nil:
	case p.Suspended():
		p.countWait(n, p.owed.suspension.awaits, 1)
	case p.WaitsInMemory(now):
		p.countWait(n, p.stay().Awaits, 1)
	}
}
