package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/record"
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
	if !over || err != nil {
		return err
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
	ended, err := s.e.ledger.EndedRun(s.e.origin.RunID(c.Slot.Actor))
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
	return s.startNextRun(c, next, ended, last)
}

// startNextRun starts the run of an offer in place of the ended run, which is nil if it has lapsed.
func (s sweeper) startNextRun(c *ledger.Chore, o *ledger.Offer, ended *ledger.EndedRun, last *ledger.Changes) error {
	start := &engine.Request{
		Frame: engine.Frame{ID: s.e.origin.RunID(o.Actor), Actor: o.Actor}, Step: 1, Kind: engine.KindTell, Keyed: true, Tracked: true,
		Method: engine.WorkflowMethod, Payload: o.NextRun.Input, Labels: o.NextRun.Labels, Created: s.e.set.Now(),
	}
	counted, err := s.e.ledger.Generation(start.ID)
	if err != nil {
		return err
	}
	report, err := s.e.reportOfReplaced(ended)
	if err != nil {
		return err
	}
	x, w, finger := &ledger.Changes{}, record.NewEncoder(), flow.Fingerprint(start)
	defer w.Free()
	x.SpendNextRun(o, start.ID)
	s.e.awaitRoom(len(o.Value) + len(start.Payload))
	return s.ifRunIsOver(c, last, func(f *flow.Flow) (engine.Position, error) {
		start.Generation = f.GenerationOf(start, counted)
		w.Booked(&x.BookedOp)
		if report != nil {
			w.Request(report, engine.ID{}, false)
			s.e.again.Warn("the next run replaces a run that has failed", "actor", o.Actor.String(), "report", report.ID.String())
		}
		w.Request(start, engine.ID{}, false)
		return s.e.recordOp(w, func(at engine.Position) {
			if f.ApplyBooked(&x.BookedOp); report != nil {
				f.ApplyRequest(report, 0, engine.ID{}, false, at)
			}
			f.Ledger.Stored.Touch(start.ID)
			f.ApplyRequest(start, finger, engine.ID{}, false, at)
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
	withdrawn, err := s.withdrawOffers(o.Actor, o.Number)
	switch {
	case err != nil:
	case failed:
		if err = s.book(last.TakeEntries()); err == nil {
			_, err = s.reportIf(o, "the run has failed", func(*flow.Flow) bool { return true })
		}
	case withdrawn:
		s.remove(o, last)
	default:
		_, err = s.reportIfEnded(o, last)
	}
	return err
}
