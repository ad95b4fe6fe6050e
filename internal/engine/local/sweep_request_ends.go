package local

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// This file ends the requests that an open run will not answer: those that are withdrawn, do not fit their question, have a name that
// the run refuses, or have lost their question.

// void ends a request whose offer is unused, and removes that offer. A client may use the key again.
func (s sweeper) void(q *ledger.Request, o *ledger.Offer, why *engine.Outcome) error {
	x := &ledger.Changes{}
	if err := s.e.ledger.NoteReport(o, x); err != nil {
		return err
	}
	s.remove(o, x)
	q.Void = true
	return s.closeRequest(q, why, x)
}

func withdrawn(o *ledger.Offer) *engine.Outcome {
	return requestFails(o, engine.ErrCanceled, fmt.Sprintf("the request %q was withdrawn before the run received it", o.Name))
}

// admitWithdrawal does the work for a new offer of the kind engine.OfferWithdrawal, and removes it.
func (s sweeper) admitWithdrawal(o *ledger.Offer, last *ledger.Changes) error {
	id := s.e.origin.ReplyID(&o.Offer)
	q, err := s.e.ledger.Request(id)
	if err != nil {
		return err
	}
	if s.remove(o, last); q == nil {
		return s.withdrawUnknown(id, o, last)
	}
	if q.Outcome != nil {
		return s.repeatOutcome(q)
	}
	unused, err := s.e.ledger.Offer(q.Slot(), q.Number)
	if err != nil {
		return err
	}
	if unused != nil && unused.Kind == engine.OfferRequest { // another sender has an acknowledgement for a plain event
		return s.void(q, unused, withdrawn(o))
	}
	if q.Withdrawn = true; !o.Sender.IsZero() {
		q.Sender = o.Sender
	}
	last.UpdateRequest(q)
	return s.repeatOutcome(q)
}

// withdrawUnknown is admitWithdrawal for a request that has not arrived.
func (s sweeper) withdrawUnknown(id engine.ID, o *ledger.Offer, last *ledger.Changes) error {
	first, _, err := s.e.ledger.FirstWithKey(o)
	if err != nil {
		return err
	}
	if first != o.Number {
		_, err = s.admitRequest(o, nil, true, last)
		return err
	}
	q := ledger.NewRequest(id, &o.Offer, o.Number)
	q.Void = true
	return s.closeRequest(q, withdrawn(o), &ledger.Changes{})
}

// refuses reports whether the run of a slot refuses its requests.
func (s sweeper) refuses(at ledger.Slot) (refuses bool, _ error) {
	err := s.look(s.e.origin.RunID(at.Actor), func(p *flow.Pending) { refuses = p.Refuses(at.Name) })
	return refuses, err
}

// refuse ends an unused request whose name its run refuses. The entries of earlier are recorded first.
func (s sweeper) refuse(o *ledger.Offer, earlier *ledger.Changes) error {
	if err := s.bookEntries(earlier); err != nil {
		return err
	}
	_, err := s.reportIf(o, "the run refuses requests with this name", func(*flow.Flow) bool { return true })
	return err
}

// screen ends the requests of a slot with numbers below end that its run refuses, and the returned ones that were withdrawn meanwhile.
func (s sweeper) screen(at ledger.Slot, end uint64) error {
	if !s.anyOpenRequests() {
		return nil
	}
	refuses, err := s.refuses(at)
	if err != nil {
		return err
	}
	for o, err := range s.e.ledger.Offers(at) {
		if err != nil || o.Number >= end || o.Kind == engine.OfferRequest && !o.Returned && !refuses { // the returned offers are the oldest
			return err
		}
		q, err := s.openRequestOf(o)
		switch {
		case q == nil || o.Kind != engine.OfferRequest:
		case q.Withdrawn:
			err = s.void(q, o, withdrawn(o))
		case refuses:
			err = s.refuse(o, &ledger.Changes{})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// misfitRequest is a request that a question has passed over.
type misfitRequest struct {
	question *engine.Ask
	number   uint64
}

// noteMisfit leaves an offer that does not fit a question to rejectMisfits, if it is a request.
func (e *Engine) noteMisfit(a *engine.Ask, o *ledger.Offer) {
	if o.Kind == engine.OfferRequest {
		e.misfits = append(e.misfits, misfitRequest{a, o.Number})
	}
}

// rejectMisfits ends the noted requests. The entries of earlier are recorded first.
func (s sweeper) rejectMisfits(earlier *ledger.Changes) error {
	for len(s.e.misfits) > 0 {
		if err := s.rejectMisfit(s.e.misfits[0], earlier); err != nil {
			return err
		}
		s.e.misfits = s.e.misfits[1:]
	}
	return nil
}

// rejectMisfit ends a request unless it fits another open question.
func (s sweeper) rejectMisfit(m misfitRequest, earlier *ledger.Changes) error {
	var asks []engine.Ask
	open, rejects := false, false
	err := s.look(m.question.Invocation, func(p *flow.Pending) {
		open, rejects = true, p.Request.IsRun()
		asks = slices.DeleteFunc(slices.Clone(p.Asks()), func(a engine.Ask) bool { return a.Name != m.question.Name })
	})
	if !open { // the next run judges the request
		s.e.passed.forget(ledger.SlotOf(m.question))
	}
	if !rejects || err != nil {
		return err
	}
	o, err := s.e.ledger.Offer(ledger.SlotOf(m.question), m.number)
	if o == nil {
		return err
	}
	for i := range asks {
		other, err := s.e.ledger.Question(asks[i].ID)
		if err != nil {
			return err
		}
		if other == nil {
			continue
		}
		if _, misfit, err := s.e.checkAnswer(other, o.Value); misfit == nil {
			return err
		}
	}
	_, misfit, err := s.e.checkAnswer(m.question, o.Value)
	if misfit == nil {
		return err
	}
	if err := s.bookEntries(earlier); err != nil {
		return err
	}
	q, err := s.openRequestOf(o)
	if q == nil {
		return err
	}
	return s.void(q, o, requestFails(o, engine.ErrBadPayload, engine.FailureOf(misfit).Message))
}

// failLeftRequests does the chore RequestsLeft, which has the number n. An offer leaves its run only for the unused offers, or behind its
// reply. So the ledger is read after the run.
func (s sweeper) failLeftRequests(c *ledger.Chore, n uint64) error {
	var held map[engine.ID]bool
	err := s.look(s.e.origin.RunID(c.Slot.Actor), func(p *flow.Pending) { held = engine.SetOf(p.HeldRequests(s.e.origin)) })
	if err != nil {
		return err
	}
	replied := map[ledger.Slot]map[string]bool{}
	for _, id := range c.Awaits {
		q, err := s.e.ledger.Request(id)
		if q != nil && q.Outcome == nil && !held[id] {
			err = s.failIfLeft(q, n, replied)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// failIfLeft ends a request that its run does not hold, unless its offer is unused or its reply is behind the chore n. Replied caches
// the keys of such replies.
func (s sweeper) failIfLeft(q *ledger.Request, n uint64, replied map[ledger.Slot]map[string]bool) error {
	at := q.Slot()
	if unused, err := s.e.ledger.Offer(at, q.Number); unused != nil || err != nil {
		return err
	}
	if replied[at] == nil {
		replied[at] = map[string]bool{}
		for o, err := range s.e.ledger.OffersFrom(at, n) {
			if err != nil {
				return err
			}
			replied[at][o.Key] = replied[at][o.Key] || o.Kind.IsReply()
		}
	}
	if replied[at][q.Key] {
		return nil
	}
	message := fmt.Sprintf("the run received the request %q, and continued without a reply", q.Name)
	return s.closeRequest(q, requestFails(&q.Offer, engine.ErrNoReply, message), &ledger.Changes{})
}
