package flow

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// By default a firing waits for the earlier runs of its schedule, unless they *rest*. A run rests while the run, its callees, its children
// and its undos only wait for events, timers or operators. This file judges one invocation, and the sweep walks the tree. See decision 255.

// IsResting reports whether p has no work of its own at present. p may be a copy of a stored invocation. The engine hears late of a timer that
// ends in a worker's memory, so until is the time of the first such timer, or zero.
func (p *Pending) IsResting(now time.Time) (until time.Time, rests bool) {
	switch {
	case p.awaitsOperator():
		return until, true
	case p.Status == Scheduled:
		return until, !p.Request.AwaitsTurn()
	case p.Suspended():
		isDue := !p.WakesAt().IsZero() && !p.WakesAt().After(now)
		return until, !isDue && p.awaitsNoWork(p.owed.suspension.awaits)
	case p.Status == Asleep:
		return until, true
	case p.Child != nil: // the worker reports no stay beside an open call
		return until, !slices.ContainsFunc(p.Keeps, func(k Kept) bool { return k.kind == keptAction && k.Outcome == nil })
	}
	return p.GoesOnAt(now), p.WaitsInMemory(now) && p.awaitsNoWork(p.stay().Awaits)
}

// awaitsNoWork reports whether a run waits only for questions, joins and sleeps. Without any wait it is queued, for a place or for room.
func (p *Pending) awaitsNoWork(awaits []engine.ID) bool {
	return len(awaits) > 0 && p.Setback == nil && !slices.ContainsFunc(awaits, func(id engine.ID) bool {
		k := p.KeptOf(id)
		return p.OpenAsk(id) == nil && (k == nil || k.kind != keptSleep)
	})
}

// Offspring returns the children and the undos of p that may be open. It lacks the delegates of a method, which the ledger has.
func (f *Flow) Offspring(p *Pending) (ids []engine.ID) {
	for _, t := range p.tickets() {
		ids = append(ids, t.Aftermath...)
	}
	o := &engine.Outcome{}
	if p.Status == Failed && p.End != nil {
		o = p.End.Outcome
	}
	return append(ids, f.aftermath(p, o)...)
}

// mostStirred bounds the callers that stir visits, since waits for detached calls may form a cycle.
const mostStirred = 256

// stir is called when p may begin or end a rest. A change of a callee is one of its callers too.
func (f *Flow) stir(p *Pending) {
	table := f.Limits.OpenRuns
	for n := 0; table.IsObserving() && p != nil && n < mostStirred; n, p = n+1, p.Parent {
		if table.Stir(p.Request.ID) {
			f.callSweep()
		}
	}
}
