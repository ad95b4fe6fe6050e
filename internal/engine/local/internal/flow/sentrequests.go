package flow

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// An invocation has a note for each request that its actions have made (engine.SentRequest). Its dispatcher sends the request, and asks for
// the outcome again after each suspension. The engine only wakes the run, and withdraws the requests at an ending that no attempt makes.

// sentRequest returns nil unless the entry, which may be nil, is such a note.
func (k *Kept) sentRequest() *engine.SentRequest {
	if k == nil || k.kind != keptRead {
		return nil
	}
	return engine.SentRequestIn(k.Outcome)
}

// awaitedRequest returns the request of a note of p if its action has no outcome, or nil.
func (p *Pending) awaitedRequest(note engine.ID) *engine.SentRequest {
	if q := p.KeptOf(note).sentRequest(); q != nil {
		if action := p.KeptOf(q.Action); action != nil && action.Outcome == nil {
			return q
		}
	}
	return nil
}

// stopAttempts forgets the failed attempts of the actions whose withdrawn requests a run waits for. The row is touched already.
func (p *Pending) stopAttempts(awaits []engine.ID) {
	for _, id := range awaits {
		if q := p.awaitedRequest(id); q != nil {
			p.KeptOf(q.Action).failing = nil
		}
	}
}

// isHere reports whether an actor belongs to this log.
func (f *Flow) isHere(a engine.Actor) bool {
	return f.Shard == nil || a.Shard(len(f.Shard.Peers)) == f.Shard.Index
}

// watchRequests lets the sweep look at the requests for which a run is suspended, since their outcomes may have crossed the suspension.
func (f *Flow) watchRequests(p *Pending, awaits []engine.ID) {
	for _, id := range awaits {
		if q := p.KeptOf(id).sentRequest(); q != nil && f.isHere(q.To) {
			f.addChore(ledger.Chore{Kind: ledger.RequestAwaited, Join: p.Request.ID, Awaits: []engine.ID{f.Origin.ReplyID(new(q.Withdrawal()))}})
		}
	}
}

// Withdrawals returns the offers that withdraw the requests of p's actions in doubt, as far as these are in this log.
func (f *Flow) Withdrawals(p *Pending) (offers []engine.Offer) {
	for i := range p.Keeps {
		if q := p.Keeps[i].sentRequest(); q != nil && f.isHere(q.To) {
			if action := p.KeptOf(q.Action); action != nil && action.doubt {
				o := q.Withdrawal()
				o.Made, o.Expires = f.Now(), f.Now().Add(engine.DefaultKeep)
				offers = append(offers, o)
			}
		}
	}
	return offers
}

// WriteOffers adds offers of the engine to a record, and returns the function that applies them.
func (f *Flow) WriteOffers(w *record.Encoder, offers []engine.Offer) (apply func()) {
	for i := range offers {
		w.Offer(&offers[i])
	}
	return func() {
		for i := range offers {
			f.offer(&offers[i])
		}
	}
}
