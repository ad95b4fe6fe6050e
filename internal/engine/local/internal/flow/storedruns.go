package flow

import (
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
)

// StoredRuns sums up the suspended runs of the ledger, since a census cannot read millions of rows. Checkpoints and backups
// have the counts. The first census of a process reads the rows of the retrying runs, and the flow then follows their moves.
type StoredRuns struct {
	// Unknown is true if the counts lack the runs of a checkpoint or a backup of format 42.
	Unknown bool
	// Counts has all stored runs but those that are put back.
	Counts report.RunCounts
	// PutBack counts those.
	PutBack int
	// Held counts the held starts among those, by workflow. It has no entry with 0.
	Held map[string]int

	failing map[engine.ID]*failingRun // at most MostFailing of the retrying runs; nil until a census needs them

	censuses  uint32
	uncounted *[]*failingRun // takes the runs that leave before the present census has come to them; nil between censuses
}

type failingRun struct {
	report.Call
	census uint32 // the last one that has counted the run, or has begun before the run was stored
}

// MostFailing bounds the memory for the causes of an outage. Further retrying runs are only counted.
const MostFailing = 50_000

// Follows reports whether the causes of the retrying runs are kept.
func (s *StoredRuns) Follows() bool { return s.failing != nil }

// Follow begins or ends that. The runs that are stored already have to be passed to NoteFailing.
func (s *StoredRuns) Follow(on bool) {
	if s.failing = nil; on {
		s.failing = map[engine.ID]*failingRun{}
	}
}

// NoteFailing keeps the cause of a stored run, if that run retries.
func (s *StoredRuns) NoteFailing(p *Pending) {
	if b := p.Setback; b != nil && p.Suspended() && s.Follows() && len(s.failing) < MostFailing {
		r := new(*p.Request)
		r.Payload, r.Labels = nil, ""
		s.failing[r.ID] = &failingRun{census: s.censuses, Call: report.Call{
			Request: r, Status: engine.StatusRetrying, Error: b.cause, Since: record.Nanos(r.Created), On: -1,
			Stop: &report.Stop{State: string(engine.StatusRetrying), Attempts: 1, NextAttempt: b.next, Action: b.action, ActionAttempts: max(1, b.attempts)},
		}}
		p.addStreak(s.failing[r.ID].Stop)
	}
}

// Count adds a suspended run to the counts (by = 1), or takes it away (by = -1).
func (s *StoredRuns) Count(p *Pending, by int) {
	if p.IsHeld() {
		s.countHeld(p.Request.Actor.Type, by)
	}
	if p.IsPutBack() && p.Setback == nil {
		s.PutBack += by
	} else {
		p.countWait(&s.Counts, p.owed.suspension.awaits, by)
	}
}

func (s *StoredRuns) countHeld(typ string, by int) {
	if s.Held == nil {
		s.Held = map[string]int{}
	}
	if s.Held[typ] += by; s.Held[typ] == 0 {
		delete(s.Held, typ)
	}
}

// AllHeld returns the number of the held starts of all workflows.
func (s *StoredRuns) AllHeld() (n int) {
	for _, held := range s.Held {
		n += held
	}
	return max(n, 0)
}

// countStored notes an invocation that enters the ledger (by = 1), or leaves it (by = -1).
func (f *Flow) countStored(p *Pending, by int) {
	if !p.Suspended() {
		return
	}
	if f.StoredRuns.Count(p, by); p.IsHeld() && f.StoredRuns.Held[p.Request.Actor.Type] == 0 {
		f.intakeOf(p.Request.Actor.Type).held = nil // the order may still have canceled starts
	}
	if p.Setback == nil {
		return
	}
	if f.Ledger.Workflows.SetRetrying(p.Request.ID, by > 0); by > 0 {
		f.StoredRuns.NoteFailing(p)
	} else {
		f.StoredRuns.forgetFailing(p.Request.ID)
	}
}

// fieldStoredRuns is the field of EncodeLedger for the counts.
const fieldStoredRuns = 14

// fieldHeld is the field of the counts for an entry of Held.
const fieldHeld = 10

// saved returns the counts in the order of their fields.
func (s *StoredRuns) saved() []*int {
	return []*int{&s.Counts.Sleeping, &s.Counts.Waiting, &s.Counts.Retrying, &s.PutBack}
}

func (s *StoredRuns) encode(w *record.Encoder) {
	at := w.Open(fieldStoredRuns)
	for i, n := range s.saved() {
		w.Uint(protowire.Number(i+1), uint64(*n))
	}
	for _, typ := range slices.Sorted(maps.Keys(s.Held)) {
		w.Bytes(fieldHeld, append(protowire.AppendVarint(nil, uint64(s.Held[typ])), typ...))
	}
	w.Shut(at)
}

func (s *StoredRuns) decode(b []byte) error {
	d, counts := record.Decoder{Rest: b}, s.saved()
	for s.Unknown, s.Held = false, nil; d.Next(); {
		if i := int(d.Field) - 1; i >= 0 && i < len(counts) {
			*counts[i] = int(d.Num)
		} else if n, size := protowire.ConsumeVarint(d.Body); d.Field == fieldHeld && size > 0 {
			s.countHeld(string(d.Body[size:]), int(n))
		}
	}
	return d.Err
}

func (s *StoredRuns) forgetFailing(id engine.ID) {
	if x := s.failing[id]; x != nil && s.uncounted != nil && x.census != s.censuses {
		*s.uncounted = append(*s.uncounted, x)
	}
	delete(s.failing, id)
}

// addTo adds the runs that are stored now to a census. The flow may change in each call of between.
func (s *StoredRuns) addTo(c *report.Census, between func()) {
	if s.Unknown {
		return
	}
	var uncounted []*failingRun
	s.censuses, s.uncounted, c.Runs = s.censuses+1, &uncounted, s.Counts
	c.Runs.Retrying, c.Runs.Held = c.Runs.Retrying-len(s.failing), s.AllHeld()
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
func (s *StoredRuns) Failing() int { return len(s.failing) }

// countWait adds a run that only waits to some counts (by = 1), or takes it away (by = -1).
func (p *Pending) countWait(n *report.RunCounts, awaits []engine.ID, by int) {
	switch {
	case p.Setback != nil:
		n.Retrying += by
	case slices.ContainsFunc(awaits, func(id engine.ID) bool { return p.OpenAsk(id) != nil || p.KeptOf(id).sentRequest() != nil }):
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
