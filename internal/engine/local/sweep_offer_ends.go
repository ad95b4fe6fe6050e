package local

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// lapseOffer removes an offer or its key, whose time is over.
func (s sweeper) lapseOffer(due *ledger.DueEntry) error {
	if renewed, err := s.renewKey(due); renewed || err != nil {
		return err
	}
	x := &ledger.Changes{}
	o, err := s.e.ledger.Lapse(due, x)
	if err != nil {
		return err
	}
	if o != nil {
		if kept, err := s.outlastLapse(o); kept || err != nil {
			return err
		}
		s.e.again.Warn("a buffered event expired before any run received it", "actor", o.Actor.String(), "name", o.Name, "key", o.Key, "made", o.Made)
		s.remove(o, x)
	}
	return s.book(x)
}

// dropOffers removes the offers of a purged actor with numbers below end, and all its keys.
func (s sweeper) dropOffers(of ledger.Slot, end uint64) error {
	x, dropped := &ledger.Changes{}, 0
	for b, err := range s.e.ledger.Offers(of) {
		if err == nil && b.Number < end {
			s.remove(b, x)
			dropped++
			err = s.bookIfFull(x)
		}
		if err != nil {
			return err
		}
	}
	if dropped > 0 {
		s.e.set.Logger.Warn("a purge dropped buffered events that no run had received", "actor", of.Actor.String(), "offers", dropped)
	}
	all := true
	for key, err := range s.e.ledger.OfferKeys(of) {
		if err == nil {
			all = x.RemoveOfferKey(key) && all
			err = s.bookIfFull(x)
		}
		if err != nil {
			return err
		}
	}
	if !all {
		err := forEach(s.e.ledger.Due(0), func(due *ledger.DueEntry) error {
			x.RemoveKeyAt(due, of, end)
			return s.bookIfFull(x)
		})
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
	return e.ledger.ListOffers(ctx, q)
}

// choresPatience bounds the wait of a query for the sweep.
const choresPatience = time.Second

// awaitChores returns when the chores that are in the queue now are done, or after choresPatience.
func (e *Engine) awaitChores(ctx context.Context) error {
	late := time.NewTimer(choresPatience)
	defer late.Stop()
	e.mu.Lock()
	defer e.mu.endRead()
	chores := &e.mu.flow.Ledger.Chores
	for first, end := chores.Range(); first < end; first, _ = chores.Range() {
		if e.mu.swept == nil {
			e.mu.swept = make(chan struct{})
		}
		swept, isSwept := e.mu.swept, false
		e.mu.without(func() {
			select {
			case <-swept:
				isSwept = true
			case <-late.C:
			case <-ctx.Done():
			}
		})
		if !isSwept {
			return context.Cause(ctx)
		}
	}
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
	if len(offers) == 0 || offers[0].Kind == engine.OfferWithdrawal {
		return nil
	}
	if n := e.mu.flow.Ledger.Offers.Unused(); n >= e.set.Pending {
		return &engine.Error{Code: engine.ErrOverloaded, Actor: offers[0].Actor.String(), Err: fmt.Errorf(
			"%d buffered events are unused, the limit is %d: see `pawl offers`", n, e.set.Pending)}
	}
	if n := e.mu.flow.StoredRuns.AllHeld(); offers[0].Kind == engine.OfferStart && n >= e.set.Pending {
		return overloaded(&engine.Request{Frame: engine.Frame{Actor: offers[0].Actor}}, n, e.set.Pending, "in the application")
	}
	if n := e.offerBytes.sum.Load(); n >= e.set.offersBytes {
		return &engine.Error{Code: engine.ErrOverloaded, Actor: offers[0].Actor.String(), Err: fmt.Errorf(
			"the unused buffered events have %d bytes, the limit is %d (offers_bytes): see `pawl offers`", n, e.set.offersBytes)}
	}
	return nil
}

// awaitAnswer is Flow.Await for an id that a resumed worker waits for, if that is an open question.
func (e *Engine) awaitAnswer(id engine.ID) error {
	if !id.Derived() {
		return nil
	}
	a, err := e.ledger.Question(id)
	if a == nil || a.Name == "" { // a join takes no offers
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	p := e.mu.flow.Requests[a.Invocation]
	if p == nil || p.OpenAsk(id) == nil {
		return nil
	}
	e.mu.flow.Await(a)
	return nil
}
