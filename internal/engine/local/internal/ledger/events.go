package ledger

import (
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// This file has the entries for batches, for cancels that wait, and for offers that start the next run.

// The envelope of an offer has all its fields but the value, so that an unused answer can become an offer again. The envelope of
// a batch repeats fieldOfBatch, with the envelope of each event.
const fieldOfBatch = 20

// Pack turns offers into the answer to a question, with its envelope. A question that takes no batch gets only the first offer.
func Pack(a *engine.Ask, offers []*Offer) (value, envelope []byte) {
	if !a.TakesBatch() {
		return offers[0].Value, offers[0].Envelope()
	}
	var w record.Encoder
	values := make([]engine.Answered, len(offers))
	for i, o := range offers {
		w.Bytes(fieldOfBatch, o.Envelope())
		values[i].Value = o.Value
	}
	return engine.EncodeAnswers(values), w.Buf
}

// Unpack undoes Pack, and returns at least one offer. With a nil value the offers have no values. A damaged envelope gives
// an offer without a name, which no question takes, and which is deleted when its time is over.
func Unpack(envelope, value []byte) (offers []*Offer) {
	for d := (record.Decoder{Rest: envelope}); d.Next() && d.Field == fieldOfBatch; {
		o := &Offer{}
		_ = o.decode(d.Body)
		offers = append(offers, o)
	}
	if offers == nil {
		o := &Offer{}
		_ = o.decode(envelope)
		o.Value = value
		return []*Offer{o}
	}
	if values, _ := engine.DecodeAnswers(value); len(values) == len(offers) {
		for i, o := range offers {
			o.Value = values[i].Value
		}
	}
	return offers
}

// dueBatch is the value of an entry of Due of the kind BatchIsDue. Its key has wakeID of the question, so that it differs
// from the key of an expiry at the same time.
const dueBatch = "batch"

// LookAtBatch makes the sweep check at the time t whether the batch of a question is complete.
func (x *Changes) LookAtBatch(a *engine.Ask, t time.Time) {
	x.Set(mapDue, dueKey(t, wakeID(a.ID)), []byte(withType(a.Actor.Type, dueBatch)))
}

// RemoveDue removes an entry of Due.
func (x *Changes) RemoveDue(e *DueEntry) { x.Set(mapDue, string(e.Key), nil) }

// cancelPart is the part of an offer's key that marks a cancel which waits for its run.
var cancelPart = partsKey(engine.CancelName)

// count adds the offer with a key in mapOffers to the counts (by = 1), or takes it away (by = -1).
func (s *Offers) count(entry string, by int) {
	if s.unused += by; strings.HasSuffix(entry[:max(len(entry)-numberSize, 0)], cancelPart) {
		s.cancels = max(s.cancels+by, 0) // format 43 has not counted its offers with that name
	}
}

// AnyCancels reports whether a cancel may wait for its run.
func (s *Offers) AnyCancels() bool { return s.cancels > 0 }

// WaitingCancel returns the oldest cancel that waits for the run of an actor, or nil. It skips a cancel that repeats the idempotency key of an earlier cancel.
func (r Reader) WaitingCancel(a engine.Actor) (*Offer, error) {
	for o, err := range r.Offers(Slot{a, engine.CancelName}) {
		if err != nil {
			return nil, err
		}
		if first, err := r.storedKey(o); err != nil || o.Kind == engine.OfferCancel && (first == nil || first.number == o.Number) {
			return o, err
		}
	}
	return nil, nil
}

// SpendNextRun notes that an offer has started its run.
func (x *Changes) SpendNextRun(o *Offer) {
	spent := *o
	spent.NextRun = nil
	x.Set(mapOffers, o.entry(), spent.encode())
}

// LookAfterRun adds the chore RunIsOver, which starts the next run or frees the id. Moves is the present Stored.Moves of the run:
// by it the sweep notices that the run has changed since.
func (x *Changes) LookAfterRun(a engine.Actor, moves uint32) {
	x.Chore = (&Chore{Kind: RunIsOver, Slot: Slot{Actor: a}, Index: int(moves)}).Encode()
}

// Touch marks a run as changed, so that a start which is reading the ledger reads it again.
func (s *Stored) Touch(run engine.ID) { s.moves[stripe(run)]++ }
