package local

import (
	"cmp"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// This file gives each request (engine.OfferRequest) its one outcome. See also internal/flow/requests.go.

// addressReply returns effects in which the reply of a run, if they have one, names the keys that it is for. mu is not held.
func (e *Engine) addressReply(by engine.Attempt, ef *engine.Effects) (_ *engine.Effects, err error) {
	if len(ef.Offers) != 1 || !ef.Offers[0].Kind.IsReply() {
		return ef, nil
	}
	addressed := *ef
	addressed.Offers = nil
	e.mu.Lock()
	defer e.mu.Unlock()
	if p := e.mu.flow.Requests[by.ID]; p != nil { // else the record is refused
		addressed.Offers, err = p.Replies(&ef.Offers[0])
	}
	return &addressed, err
}

// awaitReply renews the wait of a resumed worker, if that is for a reply. The sweep may not have seen the request yet.
func (s *session) awaitReply(id engine.ID) error {
	if !id.MayBeReply() {
		return nil
	}
	s.e.mu.hold(func() { s.e.mu.flow.AwaitReply(id, s.m) })
	q, err := s.e.ledger.Request(id)
	if q == nil || err != nil {
		return err
	}
	return sweeper{operator{e: s.e}}.repeatOutcome(q)
}

// repeatOutcome tells the senders of a request of its outcome, or of its parked run.
func (s sweeper) repeatOutcome(q *ledger.Request) error {
	if q.Outcome == nil {
		return s.look(s.e.origin.RunID(q.Actor), func(p *flow.Pending) { s.e.mu.flow.NudgeIfParked(p) })
	}
	s.sendOutcome(q, q.Outcome)
	return nil
}

// sendOutcome ends the waits for a request. Its senders wait for the commit of all records so far.
func (s sweeper) sendOutcome(q *ledger.Request, o *engine.Outcome) {
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	r := engine.Response{ID: q.ID, Outcome: o, At: engine.Position(s.e.last.Load()), StartToken: q.StartReply.Token, Input: q.StartReply.Digest}
	s.e.mu.flow.SendReply(r)
}

// claimRequest claims the key of a new request, and admits the request. It reports whether the offer is a duplicate. A step asks again
// for the outcome that it has missed, whereas a client that repeats a void request has corrected it, or wants it after all.
func (s sweeper) claimRequest(o *ledger.Offer, last *ledger.Changes) (duplicate bool, _ error) {
	q, err := s.e.ledger.Request(s.e.origin.ReplyID(&o.Offer))
	if err != nil {
		return false, err
	}
	claimant := *o
	if q != nil && q.Void && o.Sender.IsZero() {
		first, _, err := s.e.ledger.FirstWithKey(o)
		if err != nil {
			return false, err
		}
		if first == q.Number {
			claimant.Kind = record.OfferAgain
		}
		last.RemoveRequest(q)
		q = nil
	}
	if duplicate, err = s.e.ledger.ClaimKey(&claimant, last); err != nil {
		return false, err
	}
	return s.admitRequest(o, q, duplicate, last)
}

// admitRequest opens the request of a new offer, unless its key has the request q. It reports whether the offer is a duplicate.
func (s sweeper) admitRequest(o *ledger.Offer, q *ledger.Request, knownKey bool, last *ledger.Changes) (duplicate bool, err error) {
	id := s.e.origin.ReplyID(&o.Offer)
	if q != nil { // it may have outlasted the key
		return knownKey || q.Number != o.Number, s.repeatOutcome(q)
	}
	first, reported := o.Number, false
	if knownKey { // the first offer has not asked for a reply, and its run may be over
		if first, reported, err = s.e.ledger.FirstWithKey(o); err != nil {
			return false, err
		}
		last.LookAfterRun(o.Actor, s.movesOf(o.Actor))
		if err := s.lookIfLeft(o.Actor, id); err != nil {
			return false, err
		}
	}
	if q = ledger.NewRequest(id, &o.Offer, first); reported {
		return true, s.closeRequest(q, notReceived(o, isReported), &ledger.Changes{})
	}
	last.OpenRequest(q)
	return knownKey, s.repeatOutcome(q)
}

// lookIfLeft adds the chore RequestsLeft for a new request whose event an open run may have received and left already.
func (s sweeper) lookIfLeft(run engine.Actor, request engine.ID) error {
	return s.look(s.e.origin.RunID(run), func(*flow.Pending) { s.e.leaveRequests(run, []engine.ID{request}) })
}

// keepReply makes a reply the outcome of its request, unless that has one, and removes the offer.
func (s sweeper) keepReply(reply *ledger.Offer) error {
	id, x := s.e.origin.ReplyID(&reply.Offer), &ledger.Changes{}
	q, err := s.e.ledger.Request(id)
	if err != nil {
		return err
	}
	if s.remove(reply, x); q != nil && q.Outcome != nil {
		return s.book(x)
	}
	s.e.awaitRoom(len(reply.Value))
	outcome := &engine.Outcome{Value: reply.Value}
	if reply.Kind == engine.OfferRejection {
		outcome = requestFails(reply, engine.ErrBadPayload, string(reply.Value))
	}
	return s.closeRequest(cmp.Or(q, ledger.NewRequest(id, &reply.Offer, reply.Number)), outcome, x)
}

// closeRequest records the outcome of a request together with x, and sends it.
func (s sweeper) closeRequest(q *ledger.Request, o *engine.Outcome, x *ledger.Changes) error {
	if err := s.wakeSender(q); err != nil {
		return err
	}
	x.CloseRequest(q, o, s.e.nextLookAt(q))
	err := s.book(x)
	if err == nil {
		s.sendOutcome(q, o)
	}
	return err
}

// openRequestOf returns the request for the key of an offer if it has no outcome, or nil.
func (s sweeper) openRequestOf(o *ledger.Offer) (*ledger.Request, error) {
	if o.Key == "" || !s.anyOpenRequests() {
		return nil, nil
	}
	q, err := s.e.ledger.Request(s.e.origin.ReplyID(&o.Offer))
	if q == nil || q.Outcome != nil || err != nil {
		return nil, err
	}
	return q, nil
}

func (s sweeper) anyOpenRequests() bool {
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	return s.e.mu.flow.Ledger.Requests.AnyOpen()
}

func requestFails(o *ledger.Offer, code engine.Code, message string) *engine.Outcome {
	f := engine.Fail(code, message)
	f.Actor = o.Actor.String()
	return &engine.Outcome{Failure: f}
}

// isReported tells the sender of a request that its event is not dropped.
const isReported = "operators have a report of it"

func notReceived(o *ledger.Offer, why string) *engine.Outcome {
	if o.Kind == engine.OfferStart {
		return requestFails(o, engine.ErrCanceled, "a later cancellation withdrew the start before its run started")
	}
	return requestFails(o, engine.ErrNotFound, fmt.Sprintf("the request %q was not received: %s", o.Name, why))
}

// failRequests ends the requests that an ended run has received. The others wait for the next run.
func (s sweeper) failRequests(a engine.Actor) error {
	return forEach(s.e.ledger.OpenRequests(a), func(q *ledger.Request) error {
		if unused, err := s.e.ledger.Offer(ledger.Slot{Actor: a, Name: q.Name}, q.Number); unused != nil || err != nil {
			return err
		}
		message := fmt.Sprintf("the run received the request %q, and ended without a reply", q.Name)
		return s.closeRequest(q, requestFails(&q.Offer, engine.ErrNoReply, message), &ledger.Changes{})
	})
}

// tellParked ends the waits for the replies of a run that waits for an operator. Its requests stay open.
func (s sweeper) tellParked(a engine.Actor) error {
	var parked *engine.Outcome
	canceled := false
	err := s.look(s.e.origin.RunID(a), func(p *flow.Pending) {
		if canceled = s.e.mu.flow.CancelOf(p) != nil; p.WaitsForOperator() {
			parked = &engine.Outcome{Failure: engine.Parked(p.Request, p.End.Outcome.Failure)}
		}
	})
	if parked == nil || err != nil {
		return err
	}
	return forEach(s.e.ledger.OpenRequests(a), func(q *ledger.Request) error {
		if canceled || q.Name != engine.StartName { // a start waits only for a canceled run
			s.sendOutcome(q, parked)
		}
		return nil
	})
}

// dropRequests removes the requests to a purged actor. The request of a step keeps its error, or the step would send it again.
func (s sweeper) dropRequests(a engine.Actor) error {
	drop := func(q *ledger.Request) error {
		x := &ledger.Changes{}
		purged := requestFails(&q.Offer, engine.ErrNoReply, fmt.Sprintf("the request %q has no reply, since its actor was purged", q.Name))
		if q.Outcome == nil && !q.Sender.IsZero() {
			return s.closeRequest(q, purged, x)
		}
		x.RemoveRequest(q)
		err := s.book(x)
		if err == nil && q.Outcome == nil {
			s.sendOutcome(q, purged)
		}
		return err
	}
	return cmp.Or(forEach(s.e.ledger.ClosedRequests(a), drop), forEach(s.e.ledger.OpenRequests(a), drop))
}

// lapseReply does the work for an entry of ledger.Due of the kind ReplyLapses.
func (s sweeper) lapseReply(due *ledger.DueEntry) error {
	q, err := s.e.ledger.Request(due.ID)
	if err != nil {
		return err
	}
	x := &ledger.Changes{}
	if x.RemoveDue(due); q == nil || q.Outcome == nil || q.Expires.After(due.When) {
		return s.book(x)
	}
	if q.StartReply.Drop != ledger.NotDropped {
		return s.reportUnasked(q.ID, x)
	}
	until, err := s.neededUntil(q)
	if err != nil {
		return err
	}
	if until.After(due.When) {
		x.RenewRequest(q, until)
	} else {
		x.RemoveRequest(q)
	}
	return s.book(x)
}

// neededUntil returns the time until which the outcome of a request has to stay: as long as its key, and while its sender is open.
func (s sweeper) neededUntil(q *ledger.Request) (time.Time, error) {
	needed, err := s.mayStillAsk(q.StartReply.Starter)
	if hasKey := q.StartReply.Starter == nil || q.StartReply.Digest != 0; hasKey && !needed && err == nil {
		needed, err = s.keepsKeys(q.Actor)
	}
	if !needed && !q.Sender.IsZero() && err == nil {
		err = s.look(q.Sender, func(*flow.Pending) { needed = true })
	}
	if needed || err != nil {
		return s.e.renewedUntil(), err
	}
	return s.e.ledger.KeyExpiry(q)
}
