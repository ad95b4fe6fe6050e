package local

import (
	"maps"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// The offers of a batch stay in the ledger until the batch is complete, and one record then makes them the answer. So a batch has no
// recorded state, apart from an entry of ledger.Due that makes the sweep look again.

// batchCount sums up the offers that the sweep has read for the batch of a question, so that a new offer costs one read. Some of
// them may be gone by now.
type batchCount struct {
	slot           ledger.Slot
	next           uint64 // the offers with lower numbers are read
	count, bytes   int
	oldest, newest time.Time
	lookAt         time.Time // of the entry of ledger.Due; zero for none
}

func (g *batchCount) isFull(b engine.Batch) bool {
	return g.count >= b.Most || g.bytes >= engine.BatchBytes
}

// due returns the time at which the batch is complete. For a full batch that is the time of its newest offer.
func (g *batchCount) due(a *engine.Ask) time.Time {
	due := a.Batch.Due(g.oldest, g.newest)
	if g.isFull(a.Batch) && g.newest.Before(due) {
		due = g.newest
	}
	if !a.Expires.IsZero() && a.Expires.Before(due) {
		return a.Expires
	}
	return due
}

func (g *batchCount) add(o *ledger.Offer) {
	if g.count++; g.count == 1 {
		g.oldest = o.Made
	}
	if g.newest, g.bytes = o.Made, g.bytes+large.Size(o.Value)+len(o.Key); o.NextRun != nil {
		g.bytes += large.Size(o.NextRun.Input)
	}
}

// batchCounts has the batchCounts by their questions. The offers of a forgotten entry are read again.
type batchCounts map[engine.ID]batchCount

// mostBatchCounts bounds the entries of a batchCounts.
const mostBatchCounts = 1 << 16

func (m *batchCounts) keep(question engine.ID, g *batchCount) {
	if *m == nil {
		*m = batchCounts{}
	}
	if _, known := (*m)[question]; !known && len(*m) == mostBatchCounts {
		for other := range *m {
			delete(*m, other)
			break
		}
	}
	(*m)[question] = *g
}

// forget lets the offers of a slot be read again, since some have returned to earlier places.
func (m *batchCounts) forget(slot ledger.Slot) {
	maps.DeleteFunc(*m, func(_ engine.ID, g batchCount) bool { return g.slot == slot })
}

// answerFrom returns the offers below end that answer a question now, given the first offer that fits. It returns nil while a batch is
// not complete, and lets the sweep look again in time.
func (s sweeper) answerFrom(a *engine.Ask, first *ledger.Offer, end uint64) ([]*ledger.Offer, error) {
	if !a.TakesBatch() {
		return []*ledger.Offer{first}, nil
	}
	g, known := s.e.batchCounts[a.ID]
	if !known {
		g = batchCount{slot: ledger.SlotOf(a), next: first.Number}
	}
	offers, err := s.gather(a, &g, end)
	if err != nil {
		return nil, err
	}
	due := g.due(a)
	if g.isFull(a.Batch) || !due.After(s.e.set.Now()) {
		if delete(s.e.batchCounts, a.ID); known {
			return s.answerFrom(a, first, end)
		}
		return offers, nil
	}
	if g.lookAt.IsZero() || due.Before(g.lookAt) {
		x := &ledger.Changes{}
		x.LookAtBatch(a, due)
		if err := s.book(x); err != nil {
			return nil, err
		}
		g.lookAt = due
	}
	s.e.batchCounts.keep(a.ID, &g)
	return nil, nil
}

// gather adds the further offers below end that fit a question to g, until it is full, and returns them.
func (s sweeper) gather(a *engine.Ask, g *batchCount, end uint64) (offers []*ledger.Offer, _ error) {
	for o, err := range s.e.ledger.OffersFrom(g.slot, g.next) {
		if err != nil {
			return nil, err
		}
		if o.Number >= end || g.isFull(a.Batch) {
			break
		}
		reason, err := s.e.misfit(a, o.Value)
		if err != nil {
			return nil, err
		}
		if g.next = o.Number + 1; reason == "" {
			g.add(o)
			offers = append(offers, o)
		} else {
			s.e.noteMisfit(a, o)
		}
	}
	return offers, nil
}

// completedAt returns the time at which some offers have become the answer to a question, which orders the answer among timers.
func completedAt(a *engine.Ask, offers []*ledger.Offer) time.Time {
	if !a.TakesBatch() {
		return offers[0].Made
	}
	var g batchCount
	for _, o := range offers {
		g.add(o)
	}
	return g.due(a)
}

// lookAtBatch does the work for an entry of ledger.Due of the kind BatchIsDue.
func (s sweeper) lookAtBatch(due *ledger.DueEntry) error {
	if g, known := s.e.batchCounts[due.ID]; known && !g.lookAt.After(due.When) {
		g.lookAt = time.Time{}
		s.e.batchCounts[due.ID] = g
	}
	a, err := s.e.ledger.Question(due.ID)
	if a == nil {
		delete(s.e.batchCounts, due.ID)
	} else if err = s.e.whyUndecided(a); err == nil {
		var end uint64
		s.e.mu.read(func() { end, _ = s.e.mu.flow.Ledger.Chores.Range() })
		err = s.match(ledger.SlotOf(a), end, &ledger.Changes{})
	}
	if err != nil {
		return err
	}
	x := &ledger.Changes{}
	x.RemoveDue(due)
	return s.book(x)
}
