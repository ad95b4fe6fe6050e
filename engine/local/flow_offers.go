package local

import (
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// slot is the actor and the name under which offers and questions meet. Without a name it stands for all of the actor.
type slot struct {
	actor engine.Actor
	name  string
}

func slotOf(a *engine.Ask) slot { return slot{a.Actor, a.Name} }

// prefix returns the beginning of the slot's keys in mapByActor, mapOffers and mapOfferKeys.
func (s slot) prefix() string { return partsKey(s.actor.Type, s.actor.ID, s.name) }

// booking is an offer as the ledger has it.
type booking struct {
	engine.Offer
	number uint64 // of its chore
}

func (b *booking) slot() slot { return slot{b.Actor, b.Name} }

// entry and keyEntry return its keys in mapOffers and mapOfferKeys.
func (b *booking) entry() string    { return b.slot().prefix() + numberKey(b.number) }
func (b *booking) keyEntry() string { return b.slot().prefix() + b.Key }

// due and keyDue return the ids under which these two are in mapDue.
func (b *booking) due() engine.ID    { return engine.ID{Hi: 0, Lo: b.number} }
func (b *booking) keyDue() engine.ID { return engine.ID{Hi: 1, Lo: b.number} }

// offer applies the op offer. The offer counts as present at once, so that a wait which begins before the sweep has
// seen it gets a chore too.
func (f *flow) offer(o *engine.Offer) {
	q := &f.questions
	b := booking{*o, q.chores}
	var w record.Encoder
	w.OfferBody(o)
	f.book(mapOffers, b.entry(), w.Buf)
	f.bookDue(o.Expires, b.due(), mapOffers+beforeEntry+b.entry())
	if o.Key != "" {
		f.bookDue(o.Expires, b.keyDue(), mapOfferKeys+beforeEntry+b.keyEntry())
	}
	q.offers, q.offered = q.offers+1, true
	f.addChore(chore{kind: offerMade, slot: b.slot()})
}

// beforeEntry separates the map from the entry in a value of mapDue.
const beforeEntry = "\x00"

func (f *flow) replayOffer(b []byte) error {
	o, err := record.DecodeOffer(b)
	if err == nil {
		f.offer(&o)
	}
	return err
}

// invite lets the open questions of p, which falls asleep, take offers.
func (f *flow) invite(p *pending) {
	for _, a := range p.asks() {
		f.expireAgain(&a)
	}
	if f.questions.offers == 0 {
		return
	}
	for _, a := range p.asks() {
		if a.Name != "" {
			f.addChore(chore{kind: questionWaits, slot: slotOf(&a)})
		}
	}
}

// await lets a question take offers for which a running attempt waits. That is not recorded: another attempt says
// it again, and so does a component that resumes.
func (f *flow) await(a *engine.Ask) {
	q := &f.questions
	f.expireAgain(a)
	if q.awaited[a.ID] = true; q.offers > 0 {
		q.nudged = append(q.nudged, slotOf(a))
		f.alarm()
	}
}

// takesOffers reports whether a step waits for an open question of p.
func (f *flow) takesOffers(p *pending, question engine.ID) bool {
	return p.status == asleep || f.questions.awaited[question]
}

// namesOffer reports whether a value of mapDue names an offer or its key.
func namesOffer(due []byte) bool {
	cell, _, _ := strings.Cut(string(due), beforeEntry)
	return cell == mapOffers || cell == mapOfferKeys
}

// expireAgain makes the sweep look again at the expiry of a question for which a step begins to wait. The
// sweep has passed it over if an offer was there.
func (f *flow) expireAgain(a *engine.Ask) {
	if !a.Expires.IsZero() {
		f.sweepAt(a.Expires)
	}
}
