package flow

import (
	"cmp"
	"time"

	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A provider forgets an idempotency key some time after its first use. So the engine keeps the earliest possible use of each key
// that may be sent again: engine.Made.Since. Zero says that it is unknown, as in the rows of 0.7, and the dispatcher then assumes the worst.
// The engine also keeps the life of the key (fate.Life), which holds after a roll-back to a release that states none.

// firstUse returns Kept.since for the action of an op result.
func (p *Pending) firstUse(x *record.ProgressOp) int64 {
	since := record.Nanos(firstOf(x.Since, x.When.Add(-x.Ran)))
	switch old := p.KeptOf(x.ID); {
	case old == nil || !old.stands():
	case old.since != 0:
		return min(since, old.since)
	case x.Since.IsZero():
		return 0
	}
	return since
}

// keyLifeAfter returns Kept.keyLife for the action of an op result, whose entry k may be nil.
func (k *Kept) keyLifeAfter(x *record.ProgressOp) time.Duration {
	if k == nil {
		return x.KeyLife
	}
	return cmp.Or(x.KeyLife, k.keyLife)
}

// earliestUse returns a time before which no repetition of p has begun an action.
func (p *Pending) earliestUse() time.Time {
	for p.repeatable() && p.Parent != nil {
		p = p.Parent
	}
	return p.Request.Created
}

// inheritedUse returns engine.Made.Since for a key that an earlier repetition of p may have sent.
func (p *Pending) inheritedUse(x *keyFact) time.Time { return cmp.Or(timeOf(x.since), p.earliestUse()) }

// pinFirstUses gives the keys of unknown age the times of their steps, which the redo takes from the trail.
func (x *Redo) pinFirstUses() {
	for _, s := range x.Decided.Record.Steps() {
		if k := x.KeptOf(s.ID); k != nil && k.doubt && k.since == 0 {
			k.since = record.Nanos(cmp.Or(s.Began, x.Request.Created))
		}
	}
}

func timeOf(nanos int64) time.Time {
	if nanos == 0 {
		return time.Time{}
	}
	return time.Unix(0, nanos)
}

// nanosOf is the inverse of timeOf.
func nanosOf(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return record.Nanos(t)
}
