package local

import (
	"fmt"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/edition"
)

// This file finds the ancestors whose places a run may borrow. internal/places/loans.go makes the loans.

// nearestLenders bounds the lenders of a ticket, apart from the nearest lender in its share. A further lender would only matter after all of these have ended.
const nearestLenders = 16

// ancestor is an invocation that waits for a run through calls and delegations, or has waited for that run.
type ancestor struct {
	id    engine.ID
	open  *flow.Pending // nil if the invocation has ended; may be a copy of a stored invocation
	lends bool          // by its edition; after its end, by that of its child
}

// ancestorsOf returns the ancestors of p, the nearest first.
func (u usher) ancestorsOf(p *flow.Pending) (all []ancestor, err error) {
	lends := func(p *flow.Pending) bool { return p.EditionInForce().Has(edition.LentPlaces) }
	for seen := map[engine.ID]bool{}; p != nil && err == nil && !seen[p.Request.ID]; {
		seen[p.Request.ID] = true // a later run may have the id of an ancestor
		a := ancestor{lends: lends(p)}
		switch g := p.Request.Delegation; {
		case p.Parent != nil:
			a.id, a.open = p.Parent.Request.ID, p.Parent
		case g != nil:
			a.id = g.For
			a.open, err = u.e.find(g.For)
		default:
			return all, nil
		}
		if p = a.open; p != nil {
			a.lends = lends(p)
		}
		all = append(all, a)
	}
	return all, err
}

// placeOf returns the ticket with which an ancestor has a place under the limit of a pool, or nil. A recount has no table.
func (u usher) placeOf(a ancestor, pool ledger.Pool) *ledger.Ticket {
	if u.table == nil && a.open != nil {
		return a.open.PlaceUnder(pool)
	}
	return u.table.PlaceOf(a.id, pool.Limit)
}

// newTicket returns a ticket with which p waits for a free place, or for a loan.
func (u usher) newTicket(p *flow.Pending, pool ledger.Pool, ancestors []ancestor) ledger.Ticket {
	t, hasLenderInShare := u.f.NewTicket(p, pool), false
	for _, a := range ancestors {
		place := u.placeOf(a, pool)
		if place == nil || !a.lends || pool.Limit == "" {
			continue
		}
		isNearestInShare := place.Share == pool.Share && !hasLenderInShare
		if len(t.Lenders) < nearestLenders || isNearestInShare {
			t.Lenders, hasLenderInShare = append(t.Lenders, place.Number), hasLenderInShare || isNearestInShare
		}
	}
	return t
}

// refuseChild returns the failure of a run that would wait for the place of an ancestor which does not lend, or nil.
func (u usher) refuseChild(p *flow.Pending, pool ledger.Pool, ancestors []ancestor) *engine.Failure {
	for _, a := range ancestors {
		switch {
		case !u.table.Competes(a.id, pool):
		case a.lends && u.placeOf(a, pool).Share == pool.Share: // the run needs no other place
			return nil
		case !a.lends && u.table.Blockers(pool, 1) != nil:
			return flow.FailureOf(p, engine.ErrDeadlock, fmt.Sprintf("the run would wait forever for a concurrency slot of the limit %q, "+
				"because its own ancestor holds the slot (%s): give the child workflow a different limit, or declare edition 3, in which a parent lends its slot", pool.Limit, u.table.Why(pool)))
		}
	}
	return nil
}
