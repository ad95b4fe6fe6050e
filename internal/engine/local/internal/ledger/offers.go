package ledger

import (
	"cmp"
	"context"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Slot is the actor and the name under which offers and questions meet. A slot without a name stands for all slots of
// the actor, and the zero slot for all slots.
type Slot struct {
	Actor engine.Actor
	Name  string
}

// SlotOf returns the slot of a question.
func SlotOf(a *engine.Ask) Slot { return Slot{a.Actor, a.Name} }

func (s Slot) prefix() string { return partsKey(s.Actor.Type, s.Actor.ID, s.Name) }

// Offer is an unused offer.
type Offer struct {
	engine.Offer
	Number   uint64 // is the number of the offer's chore, so older offers have lower numbers
	Returned bool   // see Offers.Return
}

func (o *Offer) slot() Slot { return Slot{o.Actor, o.Name} }

// isAboutRequest reports whether the offer only concerns the request with its key. No question takes such an offer.
func (o *Offer) isAboutRequest() bool { return o.Kind.IsReply() || o.Kind == engine.OfferWithdrawal }

// entry returns the offer's key in mapOffers.
func (o *Offer) entry() string { return o.slot().prefix() + numberKey(o.Number) }

// due returns the id under which that entry is in Due.
func (o *Offer) due() engine.ID { return engine.ID{Hi: 0, Lo: o.Number} }

// Offers owns the unused offers, and the idempotency keys of all recent offers.
type Offers struct {
	create  setter
	due     *Due
	chores  *Chores
	unused  int
	cancels int  // counts the unused offers with engine.CancelName
	any     bool // there has been an offer, so keys may exist
}

// Unused returns the number of unused offers. It includes duplicates that the sweep has not dropped yet.
func (s *Offers) Unused() int { return s.unused }

// AreAll reports whether a map is that of the unused offers, and has no more than n entries. Most offers are taken within
// milliseconds, so a reader often finds them all in memory.
func (s *Offers) AreAll(field string, n int) bool { return field == mapOffers && n == s.unused }

// Any reports whether there has ever been an offer.
func (s *Offers) Any() bool { return s.any }

// Add stores an offer. The caller must add the returned chore before any other, since the offer has the chore's number.
func (s *Offers) Add(made *engine.Offer) Chore {
	o := &Offer{Offer: *made, Number: s.chores.end}
	if s.store(o); o.Key != "" && !o.isAboutRequest() {
		s.due.add(o.Expires, o.key().due(), mapOfferKeys+beforeEntry+o.key().entry)
	}
	return Chore{Kind: OfferMade, Slot: o.slot()}
}

// Envelope returns all that Offers.Return needs beside the value. A run keeps it with the answer.
func (o *Offer) Envelope() []byte {
	empty := *o
	empty.Value, empty.Returned = nil, true
	return empty.encode()
}

// Return puts the events of an answer that a run has not received back among the offers, at their former places in their order.
func (s *Offers) Return(envelope, value []byte) Chore {
	events := Unpack(envelope, value)
	for _, o := range events {
		s.store(o)
	}
	return Chore{Kind: OfferReturned, Slot: events[0].slot()}
}

func (s *Offers) store(o *Offer) {
	entry := o.entry()
	s.create(mapOffers, entry, o.encode())
	s.due.addNew(o.Expires, o.due(), mapOffers+beforeEntry+entry)
	s.count(entry, 1)
	s.any = true
}

// RemoveOffer removes an offer. Its key stays.
func (x *Changes) RemoveOffer(o *Offer) {
	x.Set(mapOffers, o.entry(), nil)
	x.Set(mapDue, dueKey(o.Expires, o.due()), nil)
}

// RenewOffer lets an offer and its key last until a later time.
func (r Reader) RenewOffer(o *Offer, until time.Time, x *Changes) error {
	k, err := r.keyOf(o)
	renewed := *o
	renewed.Expires = until
	x.Set(mapDue, dueKey(o.Expires, o.due()), nil)
	x.Set(mapOffers, o.entry(), renewed.encode())
	x.Set(mapDue, dueKey(until, o.due()), []byte(mapOffers+beforeEntry+o.entry()))
	if k != nil {
		k.expires = until
		x.setOfferKey(k)
		x.Set(mapDue, dueKey(o.Expires, k.due()), nil)
		x.Set(mapDue, dueKey(until, k.due()), []byte(mapOfferKeys+beforeEntry+k.entry))
	}
	return err
}

// Lapse handles an entry of the kind OfferLapses. It returns the entry's offer if that is unused, and the caller must then
// remove or renew the offer. Otherwise it adds the changes to x.
func (r Reader) Lapse(e *DueEntry, x *Changes) (*Offer, error) {
	value, err := r.state.Lookup(e.field, e.entry)
	c := engine.Field{Key: engine.Key{Entry: e.entry}, Value: value}
	switch {
	case value == nil:
	case e.field == mapOffers:
		return decodeOffer(c)
	default:
		var k *OfferKey
		// A key has another number if it has come again after a purge, and a later expiry if it was just renewed.
		if k, err = decodeOfferKey(c); k != nil && k.number == e.ID.Lo && !k.expires.After(e.When) {
			x.Set(e.field, e.entry, nil)
		}
	}
	x.Set(mapDue, dueKey(e.When, e.ID), nil)
	return nil, err
}

// fieldNumber is the field that a returned offer has beside those of the op offer: its number plus 1.
const fieldNumber = 8

func (o *Offer) encode() []byte {
	w := record.NewValue()
	if w.OfferBody(&o.Offer); o.Returned {
		w.Uint(fieldNumber, o.Number+1)
	}
	return w.Value()
}

func (o *Offer) decode(b []byte) (err error) {
	for d := (record.Decoder{Rest: b}); d.Next(); {
		if d.Field == fieldNumber {
			o.Returned, o.Number = true, d.Num-1
		}
	}
	o.Offer, err = record.DecodeOffer(b)
	return err
}

func decodeOffer(c engine.Field) (*Offer, error) {
	o := &Offer{}
	if err := o.decode(c.Value); err != nil || len(c.Entry) < numberSize {
		return nil, cmp.Or(err, record.ErrBad)
	}
	o.Number = lastNumber(c.Entry)
	return o, nil
}

// Offer returns the offer of a slot with a number, or nil.
func (r Reader) Offer(s Slot, number uint64) (*Offer, error) {
	var c engine.Field
	var err error
	c.Entry = s.prefix() + numberKey(number)
	if c.Value, err = r.state.Lookup(mapOffers, c.Entry); c.Value == nil {
		return nil, err
	}
	return decodeOffer(c)
}

// NextOffer returns the oldest offer of a slot whose number is at least from, or nil.
func (r Reader) NextOffer(s Slot, from uint64) (*Offer, error) {
	next, err := r.scan(mapOffers, s.prefix(), s.prefix()+numberKey(from), 1)
	if len(next) == 0 {
		return nil, err
	}
	return decodeOffer(next[0])
}

// HasOffers reports whether a slot has an unused offer.
func (r Reader) HasOffers(s Slot) (bool, error) {
	first, err := r.scan(mapOffers, s.prefix(), "", 1)
	return len(first) > 0, err
}

// Offers yields the offers of a slot, the oldest of each name first.
func (r Reader) Offers(s Slot) iter.Seq2[*Offer, error] {
	return each(context.Background(), r, mapOffers, s.prefix(), "", smallPage, decodeOffer)
}

// OffersFrom yields the offers of a slot with a name whose numbers are at least from.
func (r Reader) OffersFrom(s Slot, from uint64) iter.Seq2[*Offer, error] {
	return each(context.Background(), r, mapOffers, s.prefix(), s.prefix()+numberKey(from), largePage, decodeOffer)
}

// ListOffers is ListQuestions for the unused offers.
func (r Reader) ListOffers(ctx context.Context, q *engine.AskQuery) (page []engine.Ask, next string, _ error) {
	size := 0
	for o, err := range each(ctx, r, mapOffers, partsKey(q.Type, q.ID, q.Name), q.From, smallPage, decodeOffer) {
		switch {
		case err != nil:
			return nil, "", err
		case !q.Selects(&engine.Ask{Actor: o.Actor, Name: o.Name}), o.isAboutRequest():
		case len(page) >= cmp.Or(q.Limit, 100) || size > PageBytes:
			return page, o.entry(), nil
		default:
			page, size = append(page, engine.Ask{Offer: &o.Offer}), size+len(o.Value)
		}
	}
	return page, "", nil
}
