package ledger

import (
	"cmp"
	"context"
	"iter"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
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
	Number uint64 // is the number of the offer's chore, so older offers have lower numbers
}

func (o *Offer) slot() Slot { return Slot{o.Actor, o.Name} }

// entry and keyEntry return the offer's keys in mapOffers and mapOfferKeys.
func (o *Offer) entry() string    { return o.slot().prefix() + numberKey(o.Number) }
func (o *Offer) keyEntry() string { return o.slot().prefix() + o.Key }

// due and keyDue return the ids under which these two entries are in Due.
func (o *Offer) due() engine.ID    { return engine.ID{Hi: 0, Lo: o.Number} }
func (o *Offer) keyDue() engine.ID { return engine.ID{Hi: 1, Lo: o.Number} }

// Offers owns the unused offers, and the idempotency keys of all recent offers.
type Offers struct {
	set    setter
	due    *Due
	chores *Chores
	unused int
	any    bool // there has been an offer, so keys may exist
}

// Unused returns the number of unused offers. It includes duplicates that the sweep has not dropped yet.
func (s *Offers) Unused() int { return s.unused }

// Any reports whether there has ever been an offer.
func (s *Offers) Any() bool { return s.any }

// Add stores an offer. The caller must add the returned chore before any other, since the offer has the chore's number.
func (s *Offers) Add(made *engine.Offer) Chore {
	o := Offer{*made, s.chores.end}
	var w record.Encoder
	w.OfferBody(made)
	s.set(mapOffers, o.entry(), w.Buf)
	s.due.add(o.Expires, o.due(), mapOffers+beforeEntry+o.entry())
	if o.Key != "" {
		s.due.add(o.Expires, o.keyDue(), mapOfferKeys+beforeEntry+o.keyEntry())
	}
	s.unused, s.any = s.unused+1, true
	return Chore{Kind: OfferMade, Slot: o.slot()}
}

// RemoveOffer removes an offer. Its key stays.
func (x *Changes) RemoveOffer(o *Offer) {
	x.Set(mapOffers, o.entry(), nil)
	x.Set(mapDue, dueKey(o.Expires, o.due()), nil)
}

// ClaimKey makes an offer the first with its key. If an older offer has that key, ClaimKey reports a duplicate instead,
// and the caller must remove the offer.
func (r Reader) ClaimKey(o *Offer, x *Changes) (duplicate bool, _ error) {
	first, err := r.state.Lookup(mapOfferKeys, o.keyEntry())
	if first != nil && string(first) != numberKey(o.Number) {
		x.Set(mapDue, dueKey(o.Expires, o.keyDue()), nil)
		return true, nil
	}
	x.Set(mapOfferKeys, o.keyEntry(), []byte(numberKey(o.Number)))
	return false, err
}

// OfferKey is the stored idempotency key of an offer.
type OfferKey struct{ entry string }

// OfferKeys yields the keys of a slot's offers.
func (r Reader) OfferKeys(s Slot) iter.Seq2[OfferKey, error] {
	return each(context.Background(), r, mapOfferKeys, s.prefix(), "", smallPage, func(c engine.Cell) (OfferKey, error) { return OfferKey{c.Entry}, nil })
}

// RemoveOfferKey removes the key of an offer.
func (x *Changes) RemoveOfferKey(k OfferKey) { x.Set(mapOfferKeys, k.entry, nil) }

// Lapse adds the changes for an entry of the kind OfferLapses to x. It returns the offer that lapses unused, or nil
// if the entry is for a key, or the offer is gone.
func (r Reader) Lapse(e *DueEntry, x *Changes) (*Offer, error) {
	x.Set(mapDue, dueKey(e.When, e.ID), nil)
	value, err := r.state.Lookup(e.cell, e.entry)
	switch {
	case err != nil:
		return nil, err
	case e.cell == mapOffers && value != nil:
		o, _ := record.DecodeOffer(value) // the caller only logs and counts it
		x.Set(e.cell, e.entry, nil)
		return &Offer{o, e.ID.Lo}, nil
	case e.cell == mapOfferKeys && string(value) == numberKey(e.ID.Lo): // otherwise the key has come again after a purge
		x.Set(e.cell, e.entry, nil)
	}
	return nil, nil
}

func decodeOffer(c engine.Cell) (*Offer, error) {
	o, err := record.DecodeOffer(c.Value)
	if err != nil || len(c.Entry) < numberSize {
		return nil, cmp.Or(err, record.ErrBad)
	}
	return &Offer{o, lastNumber(c.Entry)}, nil
}

// Offer returns the offer of a slot with a number, or nil.
func (r Reader) Offer(s Slot, number uint64) (*Offer, error) {
	var c engine.Cell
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

// Offers yields the offers of a slot, the oldest of each name first.
func (r Reader) Offers(s Slot) iter.Seq2[*Offer, error] {
	return each(context.Background(), r, mapOffers, s.prefix(), "", smallPage, decodeOffer)
}

// ListOffers is ListQuestions for the unused offers.
func (r Reader) ListOffers(ctx context.Context, q *engine.AskQuery) (page []engine.Ask, next string, _ error) {
	size := 0
	for o, err := range each(ctx, r, mapOffers, partsKey(q.Type, q.ID, q.Name), q.From, smallPage, decodeOffer) {
		switch {
		case err != nil:
			return nil, "", err
		case !q.Selects(&engine.Ask{Actor: o.Actor, Name: o.Name}):
		case len(page) >= cmp.Or(q.Limit, 100) || size > PageBytes:
			return page, o.entry(), nil
		default:
			page, size = append(page, engine.Ask{Offer: &o.Offer}), size+len(o.Value)
		}
	}
	return page, "", nil
}
