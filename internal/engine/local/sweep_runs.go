package local

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// This file has the offers that start or cancel a run: engine.Offer.NextRun and engine.OfferCancel.

func (s sweeper) movesOf(a engine.Actor) uint32 {
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	return s.e.mu.flow.Ledger.Stored.Moves(s.e.origin.RunID(a))
}

// ifRunIsOver calls do under the mutex if the actor of a chore RunIsOver has no open run, and has had none since that chore was added.
// If it may have had one, the chore goes to the end of the queue, behind the chores of that run.
func (s sweeper) ifRunIsOver(c *ledger.Chore, last *ledger.Changes, do func(*flow.Flow) (engine.Position, error)) error {
	id := s.e.origin.RunID(c.Slot.Actor)
	_, err := s.locked(func(f *flow.Flow) (engine.Position, error) {
		if p, err := s.e.find(id); p != nil || err != nil {
			return 0, err
		}
		if moves := f.Ledger.Stored.Moves(id); moves != uint32(c.Index) {
			last.LookAfterRun(c.Slot.Actor, moves)
			return 0, nil
		}
		return do(f)
	})
	return err
}

// followRun does the chore RunIsOver, which has the number n.
func (s sweeper) followRun(c *ledger.Chore, n uint64, last *ledger.Changes) error {
	if n < *s.e.ownChores { // each process counts the moves in its own way
		last.LookAfterRun(c.Slot.Actor, s.movesOf(c.Slot.Actor))
		return nil
	}
	over := false
	err := s.ifRunIsOver(c, last, func(*flow.Flow) (engine.Position, error) {
		over = true
		return 0, nil
	})
	if err != nil {
		return err
	}
	if !over {
		return s.answerStartsIfOpen(c.Slot.Actor, n)
	}
	if err := s.failRequests(c.Slot.Actor); err != nil {
		return err
	}
	return s.passIDOn(c, n, last)
}

// passIDOn gives the id of an ended run to the next run, or lets the id lapse if its time is over. Both wait for the undos of that run.
func (s sweeper) passIDOn(c *ledger.Chore, n uint64, last *ledger.Changes) error {
	next, err := s.e.offerForNextRun(c.Slot.Actor, n)
	if err != nil {
		return err
	}
	ended, err := s.e.ledger.EndedRunHead(s.e.origin.RunID(c.Slot.Actor))
	if overdue := ended != nil && !ended.Lapses().After(s.e.set.Now()); next == nil && !overdue || err != nil {
		return err
	}
	if waits, err := s.awaitAftermath(*c, last); waits || err != nil {
		return err
	}
	if next == nil {
		last.LetLapse(ended)
		return nil
	}
	if next.Kind == engine.OfferStart {
		return s.startNewRun(c, n, next, ended, last)
	}
	return s.startNextRun(c, next, ended, last, func(x *ledger.Changes, _ *flow.Effects) { x.SpendNextRun(next) })
}

// requestOfNextRun returns the start that an offer makes now.
func (e *Engine) requestOfNextRun(o *ledger.Offer) *engine.Request {
	next := o.NextRun
	r := &engine.Request{
		Frame: engine.Frame{ID: engine.ID{Hi: uint64(o.Made.UnixNano()), Lo: o.Number}, Actor: o.Actor}, Tracked: true,
		Payload: next.Input, Labels: next.Labels, Created: e.set.Now(), Release: next.Release, Within: next.Within, Starter: next.Starter,
	}
	if o.Kind == engine.OfferStart {
		r.Payload, r.StartToken = o.Value, engine.StartToken(o.Key)
	}
	if next.NotBefore.After(r.Created) {
		if r.NotBefore = next.NotBefore; r.Within > 0 {
			r.Within = r.NotBefore.Add(r.Within).Sub(r.Created)
		}
	}
	if e.mu.flow.LostTimes.EndingAfter(o.Made) != nil && r.NotBefore.IsZero() { // only an import changes them
		r.Reached = o.Made.UnixNano()
	}
	e.origin.AsStart(r)
	return r
}

// startNextRun starts the run of an offer in place of the ended run, which is nil if it has lapsed. Spend is called under the mutex if the
// run starts, and adds the changes by which the offer starts no further run.
func (s sweeper) startNextRun(c *ledger.Chore, o *ledger.Offer, ended *ledger.EndedRun, last *ledger.Changes, spend func(*ledger.Changes, *flow.Effects)) error {
	start := s.e.requestOfNextRun(o)
	counted, err := s.e.ledger.Generation(start.ID)
	if err != nil {
		return err
	}
	report, err := s.e.reportOfReplaced(ended)
	if err != nil {
		return err
	}
	log, err := s.e.logOf(ended)
	if err != nil {
		return err
	}
	x, w, ef := &ledger.Changes{}, record.NewEncoder(), s.e.effectsOf(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{start}})
	defer w.Free()
	s.e.awaitRoom(len(o.Value) + len(start.Payload))
	return s.ifRunIsOver(c, last, func(f *flow.Flow) (engine.Position, error) {
		start.Generation = f.GenerationOf(start, counted)
		spend(x, &ef)
		x.RemoveEndedRun(start.ID)
		w.Booked(&x.BookedOp)
		if log.Write(w); report != nil {
			w.Request(report, engine.ID{}, false)
			s.e.again.Warn("the next run replaces a run that failed", "actor", o.Actor.String(), "report", report.ID.String())
		}
		flow.WriteEffects(w, engine.ID{}, &ef)
		return s.e.recordOp(w, func(at engine.Position) {
			f.ApplyBooked(&x.BookedOp)
			if log.Apply(f, at); report != nil {
				f.ApplyRequest(report, 0, engine.ID{}, false, at)
			}
			f.Ledger.Stored.Touch(start.ID)
			f.ApplyEffects(nil, nil, engine.Attempt{}, &ef, at)
		})
	})
}

// waitingCancel returns the cancel that waits for the run of an actor, or nil. mu is not held.
func (e *Engine) waitingCancel(a engine.Actor) (*engine.Offer, error) {
	o, err := e.ledger.WaitingCancel(a)
	if o == nil || err != nil {
		return nil, err
	}
	return &o.Offer, nil
}

// admitCancel cancels the open run of a new offer, or withdraws the offers for the next run, or reports the offer if its run has ended.
// Otherwise the offer waits for a start.
func (s sweeper) admitCancel(o *ledger.Offer, last *ledger.Changes) error {
	id, failed, open := s.e.origin.RunID(o.Actor), false, false
	_, err := s.locked(func(f *flow.Flow) (engine.Position, error) {
		p, err := s.e.find(id)
		if failed = p != nil && p.Status == flow.Failed; p == nil || failed || err != nil {
			return 0, err
		}
		if _, err = s.e.takeIn(p); err != nil {
			return 0, err
		}
		x, w := last.TakeEntries(), record.NewEncoder()
		defer w.Free()
		s.remove(o, x)
		w.Progress(record.OpStop, flow.CancelOpOf(&o.Offer, id, s.e.set.Now()))
		w.Booked(&x.BookedOp)
		at, err := s.e.recordOp(w, func(at engine.Position) {
			f.ApplyProgress(w, at)
			f.ApplyBooked(&x.BookedOp)
		})
		if open = true; err == nil {
			s.e.spreadOrLeave(id)
		}
		return at, err
	})
	if open || err != nil {
		return err
	}
	start, err := s.e.waitingStart(o.Actor, o.Number)
	if err != nil {
		return err
	}
	withdrawn, err := s.withdrawOffers(o.Actor, o.Number)
	switch {
	case err != nil:
	case failed:
		if err = s.book(last.TakeEntries()); err == nil {
			_, err = s.reportIf(o, "the run has failed", func(*flow.Flow) bool { return true })
		}
	case withdrawn:
		if s.remove(o, last); start != nil { // events may have waited for its run
			err = s.reportLeftOffers(ledger.Slot{Actor: o.Actor}, o.Number, last)
		}
	default:
		_, err = s.reportIfEnded(o, last)
	}
	return err
}
