package local

import (
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// This file serves the invocations that make requests (internal/flow/sentrequests.go), and the operators who look for a request that waits.

// rejoinRequest reports whether effects only repeat the request or the withdrawal of a run, and then renews its wait without a record.
// The outcome that has woken a run must not wait for the sweep, or the run could leave memory again before it. Nor may the start of
// a request be repeated, since the run that has replied may have lapsed. mu is not held.
func (s *session) rejoinRequest(ef *engine.Effects) (repeats bool, _ error) {
	if len(ef.Offers) != 1 {
		return false, nil
	}
	e, o := s.e, &ef.Offers[0]
	withdraws := o.Kind == engine.OfferWithdrawal
	if o.Sender.IsZero() {
		return false, nil
	}
	var unswept uint64
	var err error
	e.mu.read(func() {
		unswept, _ = e.mu.flow.Ledger.Chores.Range()
		err = s.alive()
	})
	if err != nil {
		return false, err
	}
	if withdraws {
		if waits, err := e.hasRequestFrom(unswept, o); waits || err != nil { // it may use the key of a void request again
			return false, err
		}
	}
	id := e.origin.ReplyID(o)
	q, err := e.ledger.Request(id)
	if q == nil || withdraws && q.Outcome == nil && !q.Withdrawn {
		return false, err
	}
	return true, s.awaitReply(id)
}

// hasRequestFrom reports whether a request with the name and the key of o has a number from first on. mu is not held.
func (e *Engine) hasRequestFrom(first uint64, o *engine.Offer) (bool, error) {
	for later, err := range e.ledger.OffersFrom(ledger.Slot{Actor: o.Actor, Name: o.Name}, first) {
		if err != nil || later.Kind == engine.OfferRequest && later.Key == o.Key {
			return err == nil, err
		}
	}
	return false, nil
}

// wakeSender wakes the run that is suspended for a request, if there is one. It is called before the outcome is recorded, since a crash
// would otherwise lose the wake. The run gets that outcome all the same, or is woken again by the chore of its next suspension.
func (s sweeper) wakeSender(q *ledger.Request) error {
	if q.Sender.IsZero() {
		return nil
	}
	return s.wakeIfSuspended(q.Sender)
}

// watchRequest does the chore RequestAwaited.
func (s sweeper) watchRequest(c *ledger.Chore, last *ledger.Changes) error {
	q, err := s.e.ledger.Request(c.Awaits[0])
	switch {
	case err != nil:
		return err
	case q == nil || q.Outcome != nil:
		return s.wakeIfSuspended(c.Join)
	case q.Sender != c.Join:
		q.Sender = c.Join
		last.UpdateRequest(q)
	}
	return nil
}

// settleRequests makes a record before the ending x of p. A tail call leaves the requests that the run has received. An error that
// no attempt has made withdraws those that p has sent. Neither does harm if the ending is lost. mu is held.
func (e *Engine) settleRequests(p *flow.Pending, x *record.Ending, by flow.Ender) {
	f := e.mu.flow
	switch {
	case x.Outcome.Tail != nil:
		e.leaveRequests(p.Request.Actor, e.heldRequests(p))
	case x.Outcome.Failure != nil && (by.Attempt == nil || x.Ran == 0):
		if offers := f.Withdrawals(p); offers != nil {
			e.recordAside(func(w *record.Encoder) func() { return f.WriteOffers(w, offers) })
		}
	}
}

// heldRequests returns the requests that p, which may be nil, may still have to reply to. mu is held.
func (e *Engine) heldRequests(p *flow.Pending) []engine.ID {
	if p == nil || !e.mu.flow.Ledger.Requests.AnyOpen() {
		return nil
	}
	return p.HeldRequests(e.origin)
}

// leaveRequests records the chore RequestsLeft, unless there are no such requests. mu is held.
func (e *Engine) leaveRequests(run engine.Actor, requests []engine.ID) {
	if len(requests) == 0 {
		return
	}
	x := &ledger.Changes{}
	x.LookAtLeftRequests(run, requests)
	e.recordAside(func(w *record.Encoder) func() {
		w.Booked(&x.BookedOp)
		return func() { e.mu.flow.ApplyBooked(&x.BookedOp) }
	})
}

// recordAside makes a record on which no other record depends. Without that record, a request ends with its run. mu is held.
func (e *Engine) recordAside(write func(*record.Encoder) (apply func())) {
	w := record.NewEncoder()
	defer w.Free()
	apply := write(w)
	if at, err := e.append(w); err == nil {
		apply()
		e.newest(at)
	}
}

// mostLookedAt bounds the offers among which addUntakenRequest looks.
const mostLookedAt = 32

// addUntakenRequest adds to the description of an open run a request for which it has no question. mu is not held.
func (e *Engine) addUntakenRequest(in *engine.Info) error {
	s := sweeper{operator{e: e}}
	if !in.Request.IsRun() || in.Status != engine.StatusWaiting || !s.anyOpenRequests() {
		return nil
	}
	var asks []engine.Ask
	if err := s.look(in.Request.ID, func(p *flow.Pending) { asks = slices.Clone(p.Asks()) }); err != nil {
		return err
	}
	seen := 0
	for o, err := range e.ledger.Offers(ledger.Slot{Actor: in.Request.Actor}) {
		if seen++; err != nil || seen > mostLookedAt {
			return err
		}
		if o.Kind == engine.OfferRequest && !slices.ContainsFunc(asks, func(a engine.Ask) bool { return a.Name == o.Name }) {
			in.Why += fmt.Sprintf("; the request %q of %s waits, and the run does not wait for a request with that name", o.Name, o.Made.Format(time.RFC3339))
			break
		}
	}
	return nil
}
