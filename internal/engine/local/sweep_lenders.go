package local

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// This file finds the ancestors whose places a run may borrow. internal/places/loans.go makes the loans.

// nearestLenders bounds the lenders of a ticket, apart from the nearest lender in its share. A further lender would only matter after all of these have ended.
const nearestLenders = 16

// ancestor is an invocation that waits for a run through calls and delegations, or has waited for that run.
type ancestor struct {
	id   engine.ID
	open *flow.Pending // nil if the invocation has ended; may be a copy of a stored invocation
}

// ancestorsOf returns the ancestors of p, the nearest first.
func (u usher) ancestorsOf(p *flow.Pending) (all []ancestor, err error) {
	for seen := map[engine.ID]bool{}; p != nil && err == nil && !seen[p.Request.ID]; {
		seen[p.Request.ID] = true // a later run may have the id of an ancestor
		var a ancestor
		switch g := p.Request.Delegation; {
		case p.Parent != nil:
			a.id, a.open = p.Parent.Request.ID, p.Parent
		case g != nil:
			a.id = g.For
			a.open, err = u.e.find(g.For)
		default:
			return all, nil
		}
		p, all = a.open, append(all, a)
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
		if place == nil || pool.Limit == "" {
			continue
		}
		isNearestInShare := place.Share == pool.Share && !hasLenderInShare
		if len(t.Lenders) < nearestLenders || isNearestInShare {
			t.Lenders, hasLenderInShare = append(t.Lenders, place.Number), hasLenderInShare || isNearestInShare
		}
	}
	return t
}
