package local

import (
	"math"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
)

// An id has one run at a time. This file has what the end of a run means for the next run: the wait for its undos, the offers that its
// cancel withdraws, and the report of its failure.

// anyNumber is above the numbers of all offers.
const anyNumber = math.MaxUint64

// offerForNextRun returns an offer to an actor that may start a run, and has a number below end; or nil. An engine.OfferStart goes first.
// mu is not held.
func (e *Engine) offerForNextRun(a engine.Actor, end uint64) (*ledger.Offer, error) {
	if start, err := e.waitingStart(a, end); start != nil || err != nil {
		return start, err
	}
	for o, err := range e.ledger.Offers(ledger.Slot{Actor: a}) {
		if err != nil || o.NextRun != nil && o.Number < end {
			return o, err
		}
	}
	return nil, nil
}

// openAftermath returns the undos and the delegates that an ended run has left open. mu is not held.
func (e *Engine) openAftermath(run engine.ID) (open []engine.ID, err error) {
	e.mu.Lock()
	defer e.mu.endRead()
	_, err = e.visitAftermath(run, map[engine.ID]bool{}, func(p *flow.Pending) bool {
		open = append(open, p.Request.ID)
		return true
	})
	return open, err
}

// awaitAftermath reports whether the run of a chore RunIsOver has left work open. The chore then comes again when that work has ended.
func (s sweeper) awaitAftermath(c ledger.Chore, last *ledger.Changes) (waits bool, err error) {
	c.Join = s.e.origin.RunID(c.Slot.Actor)
	if c.Awaits, err = s.e.openAftermath(c.Join); c.Awaits == nil || err != nil {
		return false, err
	}
	early, err := s.setAsideIfEarly(&c, last)
	if !early { // it has just ended, and may have left further work
		last.LookAfterRun(c.Slot.Actor, s.movesOf(c.Slot.Actor))
	}
	return true, err
}

// outlastsKeep reports whether an ended run keeps its id beyond its time. The chore RunIsOver then decides on that id. mu is not held.
func (e *Engine) outlastsKeep(run *ledger.EndedRun) (bool, error) {
	a := run.Request.Actor
	if !run.Request.IsRun() || a.Type == "" { // it is a delegate, or was erased
		return false, nil
	}
	if run.Aftermath != nil {
		if open, err := e.openAftermath(run.ID); open != nil || err != nil {
			return err == nil, err
		}
	}
	if !e.mayHaveOffers(a) {
		return false, nil
	}
	next, err := e.offerForNextRun(a, anyNumber)
	return next != nil, err
}

func (e *Engine) mayHaveOffers(a engine.Actor) bool {
	e.mu.Lock()
	defer e.mu.endRead()
	return e.mu.flow.MayHaveOffers(ledger.Slot{Actor: a})
}

// stoppedRun returns the actor of a run that has ended and keeps its id, or that has failed and waits for an operator. mu is not held.
func (e *Engine) stoppedRun(id engine.ID) (_ engine.Actor, stopped bool, _ error) {
	var r *engine.Request
	open := false
	err := sweeper{operator{e: e}}.look(id, func(p *flow.Pending) { r, open = p.Request, p.Status != flow.Failed })
	if r == nil && err == nil {
		var ended *ledger.EndedRun
		if ended, err = e.ledger.EndedRunHead(id); ended != nil {
			r = ended.Request
		}
	}
	if r == nil || open || !r.IsRun() || r.Actor.Type == "" {
		return engine.Actor{}, false, err
	}
	return r.Actor, true, nil
}

// awaitsNextRun returns the actor of a stopped run if a cancel would withdraw offers that wait for its next run. mu is not held.
func (e *Engine) awaitsNextRun(id engine.ID) (a engine.Actor, awaits bool, err error) {
	var anyOffers bool
	e.mu.read(func() { anyOffers = e.mu.flow.Ledger.Offers.Unused() > 0 })
	if !anyOffers || !id.Derived() {
		return a, false, nil
	}
	if a, awaits, err = e.stoppedRun(id); !awaits {
		return a, false, err
	}
	next, err := e.offerForNextRun(a, anyNumber)
	return a, next != nil, err
}

// withdrawOffers reports the offers with numbers below end that would start the next run of an actor, whose run has stopped. It returns
// true if there were any.
func (s sweeper) withdrawOffers(a engine.Actor, end uint64) (withdrawn bool, _ error) {
	if end == 0 {
		return false, nil
	}
	next, err := s.e.offerForNextRun(a, end)
	if next == nil || err != nil {
		return false, err
	}
	id := s.e.origin.RunID(a)
	err = forEach(s.e.ledger.Offers(ledger.Slot{Actor: a}), func(o *ledger.Offer) error {
		for done := o.NextRun == nil || o.Number >= end; !done; {
			moves := s.movesOf(a)
			_, stopped, err := s.e.stoppedRun(id)
			if stopped {
				done, err = s.reportIf(o, "the run was canceled", func(f *flow.Flow) bool { return f.Ledger.Stored.Moves(id) == moves })
			}
			if withdrawn = withdrawn || done; !stopped || err != nil {
				return err
			}
		}
		return nil
	})
	return withdrawn, err
}

// reportOfReplaced returns the report of an ended run, which may be nil, that the next run replaces. It returns nil unless that run has
// failed by itself. mu is not held.
func (e *Engine) reportOfReplaced(run *ledger.EndedRun) (*engine.Request, error) {
	if run == nil || !flow.HasFailedByItself(run) {
		return nil, nil
	}
	last, err := e.copyOf(run.ID)
	if ledger.IsUnreadable(err) { // the report then lacks the input
		err = nil
	}
	var received []byte
	if last != nil {
		received = views.InputAndEvents(last.Pending)
	}
	return flow.ReplacedRunReport(run, received, e.set.Now()), err
}
