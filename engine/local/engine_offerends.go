package local

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// lapseOffer removes the offer or the key that an entry of mapDue names, since its time is over.
func (s sweeper) lapseOffer(due engine.Cell, number uint64) error {
	x := &record.BookedOp{}
	x.Set(mapDue, due.Entry, nil)
	cell, entry, _ := strings.Cut(string(due.Value), beforeEntry)
	value, err := s.e.booked(cell, entry)
	switch {
	case err != nil:
		return err
	case cell == mapOffers && value != nil:
		o, _ := record.DecodeOffer(value) // it is only logged
		s.e.again.Warn("an offer has lapsed: no question has taken it", "actor", o.Actor.String(), "name", o.Name, "key", o.Key, "made", o.Made)
		s.e.offerBytes.drop(&booking{o, number})
		x.Set(cell, entry, nil)
	case cell == mapOfferKeys && string(value) == numberKey(number): // else it has come again after a purge
		x.Set(cell, entry, nil)
	}
	return s.book(x)
}

// dropOffers removes the offers of a purged actor with numbers below end, and all its keys.
func (s sweeper) dropOffers(of slot, end uint64) error {
	x := &record.BookedOp{}
	for b, err := range s.e.offers(context.Background(), of.prefix(), "") {
		if err == nil && b.number < end {
			s.remove(b, x)
			err = s.bookIfFull(x)
		}
		if err != nil {
			return err
		}
	}
	for c, err := range s.e.under(context.Background(), mapOfferKeys, of.prefix(), "") {
		if err == nil {
			x.Set(mapOfferKeys, c.Entry, nil)
			err = s.bookIfFull(x)
		}
		if err != nil {
			return err
		}
	}
	return s.book(x)
}

// listOffers is Operator.Questions for the unused offers. It waits for the sweep, so that it shows neither
// duplicates nor offers that a waiting question is about to take.
func (e *Engine) listOffers(ctx context.Context, q *engine.AskQuery) (page []engine.Ask, next string, err error) {
	if err := e.awaitChores(ctx); err != nil {
		return nil, "", err
	}
	size := 0
	for b, err := range e.offers(ctx, partsKey(q.Type, q.ID, q.Name), q.From) {
		switch {
		case err != nil:
			return nil, "", err
		case !q.Selects(&engine.Ask{Actor: b.Actor, Name: b.Name}):
		case len(page) >= cmp.Or(q.Limit, 100) || size > pageBytes:
			return page, b.entry(), nil
		default:
			page, size = append(page, engine.Ask{Offer: &b.Offer}), size+len(b.Value)
		}
	}
	return page, "", nil
}

// choresPatience bounds the wait of a query for the sweep.
const choresPatience = time.Second

// awaitChores returns when the chores that are in the queue now are done, or after choresPatience.
func (e *Engine) awaitChores(ctx context.Context) error {
	late := time.NewTimer(choresPatience)
	defer late.Stop()
	e.mu.Lock()
	q := &e.mu.f.questions
	for end := q.chores; q.done < end; e.mu.Lock() {
		if e.mu.swept == nil {
			e.mu.swept = make(chan struct{})
		}
		swept := e.mu.swept
		e.mu.Unlock()
		select {
		case <-swept:
		case <-late.C:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	e.mu.Unlock()
	return nil
}

// stampOffers returns effects whose offers have their times.
func (e *Engine) stampOffers(ef *engine.Effects) *engine.Effects {
	stamped, now := *ef, e.set.Now()
	stamped.Offers = slices.Clone(ef.Offers)
	for i := range stamped.Offers {
		stamped.Offers[i].Made, stamped.Offers[i].Expires = now, now.Add(e.set.offers)
	}
	return &stamped
}

// roomForOffers refuses offers from outside while too many, or too many bytes, are unused. mu is held.
func (e *Engine) roomForOffers(offers []engine.Offer) error {
	if n := e.mu.f.questions.offers; len(offers) > 0 && n >= e.set.Pending {
		return &engine.Error{Code: engine.ErrOverloaded, Actor: offers[0].Actor.String(), Err: fmt.Errorf(
			"%d offers are unused, the limit is %d: see `pawl offers`", n, e.set.Pending)}
	}
	if n := e.offerBytes.sum.Load(); len(offers) > 0 && n >= e.set.offersBytes {
		return &engine.Error{Code: engine.ErrOverloaded, Actor: offers[0].Actor.String(), Err: fmt.Errorf(
			"the unused offers have %d bytes, the limit is %d (offers_bytes): see `pawl offers`", n, e.set.offersBytes)}
	}
	return nil
}

// awaitAnswer is flow.await for an id that a resumed component waits for, if that is an open question.
func (e *Engine) awaitAnswer(id engine.ID) error {
	if !id.Derived() {
		return nil
	}
	a, err := e.question(idKey(id))
	if a != nil {
		e.mu.Lock()
		defer e.mu.Unlock()
		if p := e.mu.f.reqs[a.Invocation]; p != nil && p.openAsk(id) != nil {
			e.mu.f.await(a)
		}
	}
	return err
}
