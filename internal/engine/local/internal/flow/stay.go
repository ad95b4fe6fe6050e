package flow

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A run that waits in memory says so after a second (engine.Stay). Operators then see it like a suspended run, and the
// death of its worker is no lost attempt. That word may come late, so it counts only while all its waits are open.

// fieldStay is the field of a row for an engine.Stay.
const fieldStay = 36

// stay returns what the attempt of p has last said about its stay.
func (p *Pending) stay() engine.Stay {
	if p.owed == nil || p.owed.stay == nil || p.Status != InFlow {
		return engine.Stay{}
	}
	return *p.owed.stay
}

func stayOp(of engine.ID, s *engine.Stay) *record.ProgressOp {
	return &record.ProgressOp{Invocation: of, Name: s.Stalled, Body: record.PackIDs(s.Awaits), Workflow: record.Stays}
}

// setStay applies a stayOp. The row is touched already, as for endStay.
func (p *Pending) setStay(x *record.ProgressOp) {
	p.owing().stay = &engine.Stay{Awaits: record.UnpackIDs(x.Body), Stalled: x.Name}
}

func (p *Pending) endStay() {
	if p.owed != nil && p.owed.stay != nil {
		p.owing().stay = nil
	}
}

// WaitsInMemory reports whether p is a run in the flow that only waits at a time.
func (p *Pending) WaitsInMemory(now time.Time) bool {
	awaits := p.stay().Awaits
	if len(awaits) == 0 || p.Child != nil {
		return false
	}
	return !slices.ContainsFunc(awaits, func(id engine.ID) bool {
		k := p.KeptOf(id)
		return k != nil && (k.failing == nil || !k.failing.next.After(now)) && p.awaitedRequest(id) == nil
	})
}

// GoesOnAt returns the time at which the first sleep or retry of a waiting run is due; zero for none.
func (p *Pending) GoesOnAt(now time.Time) time.Time {
	if p.WaitsInMemory(now) {
		return p.firstDue(p.stay().Awaits)
	}
	return p.WakesAt()
}

// firstDue returns the time at which the first of some sleeps and retries is due; zero for none.
func (p *Pending) firstDue(awaits []engine.ID) (due time.Time) {
	for _, id := range awaits {
		if k := p.KeptOf(id); k != nil && k.failing != nil {
			due = firstOf(due, k.failing.next)
		}
	}
	return due
}

// describeStay is the part of Brief for a run in the flow.
func (p *Pending) describeStay(in *engine.Info, now time.Time) {
	switch s := p.stay(); {
	case p.WaitsInMemory(now) && s.Stalled != "":
		in.Status, in.Stalled, in.Began, in.Ran = engine.StatusWaiting, s.Stalled, time.Time{}, 0
	case p.WaitsInMemory(now):
		in.Began, in.Ran = time.Time{}, 0
		p.describeWaits(in, s.Awaits)
	case s.Stalled != "" && p.Runs():
		in.Stalled = s.Stalled
	}
}
