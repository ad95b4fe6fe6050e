package local

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
)

// This file answers the starts that ask for a new run (engine.OfferStart). Such a start waits as an offer for the next run does, and the
// ledger keeps its answer as the reply to a request. See decision 211.

func startsOf(a engine.Actor) ledger.Slot { return ledger.Slot{Actor: a, Name: engine.StartName} }

func startOutcome(a engine.StartAnswer) *engine.Outcome {
	return &engine.Outcome{Value: []byte{byte(a)}}
}

// waitingStart returns the oldest start for an actor if its number is below end, or else nil. mu is not held.
func (e *Engine) waitingStart(a engine.Actor, end uint64) (*ledger.Offer, error) {
	for o, err := range e.ledger.Offers(startsOf(a)) {
		if err != nil || o.Number >= end {
			return nil, err
		}
		if o.Kind == engine.OfferStart {
			return o, nil
		}
	}
	return nil, nil
}

// waitsForNewRun reports whether an offer is a waiting start, or an event that has followed such a start. An event that a redo has brought
// back belongs to the redone run. mu is not held.
func (e *Engine) waitsForNewRun(o *ledger.Offer) (bool, error) {
	start, err := e.waitingStart(o.Actor, o.Number+1)
	return start != nil && o.Kind != engine.OfferCancel && o.Kind != record.OfferAgain, err
}

// admitStart does the work for a new start. It leaves the decision to the chore RunIsOver, unless the start is a repetition.
func (s sweeper) admitStart(o *ledger.Offer, last *ledger.Changes) error {
	duplicate, err := s.claimRequest(o, last)
	switch {
	case err != nil:
	case duplicate:
		if err = s.reportReusedKey(o); err == nil {
			s.remove(o, last)
		}
	default:
		last.LookAfterRun(o.Actor, s.movesOf(o.Actor))
	}
	return err
}

// answerStartsIfOpen answers the starts with numbers below end if the actor has an open run. They continue waiting if that run is canceled.
func (s sweeper) answerStartsIfOpen(a engine.Actor, end uint64) error {
	var open *flow.FoundRun
	err := s.look(s.e.origin.RunID(a), func(p *flow.Pending) {
		if f := s.e.mu.flow; p.Ending == nil && f.CancelOf(p) == nil {
			open = new(f.AsFound(p))
		} else {
			f.NudgeIfParked(p)
		}
	})
	if open == nil || err != nil {
		return err
	}
	return forEach(s.e.ledger.Offers(startsOf(a)), func(o *ledger.Offer) error {
		if o.Kind != engine.OfferStart || o.Number >= end {
			return nil
		}
		start := s.e.requestOfNextRun(o)
		answer, reply := flow.AnswerStart(start, fingerprint.Of(start), open) // its own run may have outlasted the key
		return s.answerStart(o, startOutcome(answer), reply)
	})
}

// requestOfStart returns the entry that will keep the answer to a waiting start.
func (s sweeper) requestOfStart(o *ledger.Offer) (*ledger.Request, error) {
	q, err := s.openRequestOf(o)
	if q == nil {
		q = ledger.NewRequest(s.e.origin.ReplyID(&o.Offer), &o.Offer, o.Number)
	}
	return q, err
}

// answerStart removes a start that creates no run.
func (s sweeper) answerStart(o *ledger.Offer, answer *engine.Outcome, reply ledger.StartReply) error {
	q, err := s.requestOfStart(o)
	if err != nil {
		return err
	}
	if reply.Digest, reply.Starter = q.StartReply.Digest, q.StartReply.Starter; q.Withdrawn || reply.Starter == nil {
		reply.ForgetReport()
	}
	q.StartReply = reply
	x := &ledger.Changes{}
	s.remove(o, x)
	return s.closeRequest(q, answer, x)
}

// answerOfEndedRun returns the answer to a start that must not replace an ended run, or else nil. The run may be nil.
func (e *Engine) answerOfEndedRun(o *ledger.Offer, run *ledger.EndedRun) *engine.Outcome {
	switch {
	case run == nil:
	case run.Request.StartToken == engine.StartToken(o.Key): // the run has outlasted the key
		return startOutcome(engine.StartBegan)
	case run.Request.Actor.Type == "": // the keys are erased too, so a repetition would bring the data back
		e.again.Warn("the start of a new run is refused, since the last run with its id was erased", "invocation", run.ID.String())
		return requestFails(o, engine.ErrKeyReused, "the last run with this id was erased, and the id has no new run until the end of its Keep")
	}
	return nil
}

// startNewRun is startNextRun for a start, in the chore with the number n. One record has the run and the answer.
func (s sweeper) startNewRun(c *ledger.Chore, n uint64, o *ledger.Offer, ended *ledger.EndedRun, last *ledger.Changes) error {
	if answer := s.e.answerOfEndedRun(o, ended); answer != nil {
		if err := s.answerStart(o, answer, ledger.StartReply{Token: ended.Request.StartToken}); err != nil {
			return err
		}
		last.LookAfterRun(o.Actor, s.movesOf(o.Actor)) // the id may be overdue
		return s.reportLeftOffers(c.Slot, n, last)
	}
	q, err := s.requestOfStart(o)
	if err != nil {
		return err
	}
	cancel, err := s.e.waitingCancel(o.Actor)
	if err != nil {
		return err
	}
	err = s.startNextRun(c, o, ended, last, func(x *ledger.Changes, ef *flow.Effects) {
		s.remove(o, x)
		q.StartReply.Token = ef.Requests[0].StartToken
		x.CloseRequest(q, startOutcome(engine.StartBegan), s.e.nextLookAt(q))
		ef.CancelStart(ef.Requests[0], cancel, s.e.set.Now)
	})
	if err != nil {
		return err
	}
	if q.Outcome != nil {
		s.sendOutcome(q, q.Outcome)
	}
	return s.answerStartsIfOpen(o.Actor, n)
}

// choresOfStart is the number of chores after which a start has created its run, if it does not have to wait.
const choresOfStart = 2

// awaitFirstRun gives the sweep the time to create the run of a start, since a cancel finds no id that has never had a run. mu is not held.
func (e *Engine) awaitFirstRun(ctx context.Context, a engine.Actor) error {
	for i := 0; i < choresOfStart && e.mayHaveOffers(a); i++ {
		if start, err := e.waitingStart(a, anyNumber); start == nil {
			return err
		}
		if err := e.awaitChores(ctx); err != nil {
			return err
		}
	}
	return nil
}
