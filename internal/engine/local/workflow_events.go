package local

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// This file has the decisions about the events of runs that need the ledger. The rule is in internal/flow/events.go.

// numberAnswer gives the answer to a question a place in the order of the offers. The chore that it adds to x only
// takes up that number. mu is held until x is recorded.
func (e *Engine) numberAnswer(a *engine.Ask, x *ledger.Changes) *ledger.Offer {
	_, number := e.mu.flow.Ledger.Chores.Range()
	x.Chore = (&ledger.Chore{Kind: ledger.QuestionWaits, Slot: ledger.SlotOf(a)}).Encode()
	now := e.set.Now()
	return &ledger.Offer{Number: number, Offer: engine.Offer{Actor: a.Actor, Name: a.Name, Made: now, Expires: now.Add(e.set.offers)}}
}

// refuseLateOffers implements engine.Offer.UnlessEnded. mu is not held, so an offer that crosses the end of its run is reported instead.
func (e *Engine) refuseLateOffers(offers []engine.Offer) error {
	for i := range offers {
		o := &offers[i]
		if !o.UnlessEnded {
			continue
		}
		ended, err := e.ledger.EndedRunHead(e.origin.RunID(o.Actor))
		received := false
		if ended != nil {
			received, err = e.ledger.WasReceived(o)
		}
		if err != nil {
			return err
		}
		if ended != nil && !received {
			return e.lateOffer(o, ended)
		}
	}
	return nil
}

// lateOffer returns the refusal of an offer, once no crash can undo the end of its run.
func (e *Engine) lateOffer(o *engine.Offer, run *ledger.EndedRun) error {
	if err := e.wait(context.Background(), engine.Position(e.last.Load())); err != nil {
		return err
	}
	return &engine.Error{Code: engine.ErrNotFound, Actor: o.Actor.String(), Err: fmt.Errorf(
		"the run ended at %s, and did not receive this event %q", run.Ended.UTC().Format(time.RFC3339), o.Name)}
}

// runState is the state of the run of an actor at one moment.
type runState struct {
	id       engine.ID
	ended    bool   // it has ended, and keeps its id
	canceled bool   // that end is a cancel
	moves    uint32 // is ledger.Stored.Moves, which a purge changes
}

func (s sweeper) runOf(a engine.Actor) (runState, error) {
	run := runState{id: s.e.origin.RunID(a)}
	var mayHaveEnded bool
	s.e.mu.read(func() {
		f := s.e.mu.flow
		mayHaveEnded = f.Ledger.Runs.Any() && f.Requests[run.id] == nil
		run.moves = f.Ledger.Stored.Moves(run.id)
	})
	if !mayHaveEnded {
		return run, nil
	}
	ended, err := s.e.ledger.EndedRunHead(run.id)
	run.ended = ended != nil
	run.canceled = run.ended && ended.Outcome.Failure != nil && ended.Outcome.Failure.Is(engine.ErrCanceled)
	return run, err
}

// reportLeftOffers reports the offers of an ended run with numbers below end, apart from those for the next run. These, and the requests
// without a reply, are left to a chore that it adds to last.
func (s sweeper) reportLeftOffers(of ledger.Slot, end uint64, last *ledger.Changes) error {
	more := false
	err := forEach(s.e.ledger.Offers(of), func(o *ledger.Offer) (err error) {
		if more = more || o.NextRun != nil; o.Number < end && o.NextRun == nil {
			_, err = s.reportIfEnded(o, &ledger.Changes{})
		}
		return err
	})
	if !more && err == nil && s.anyOpenRequests() {
		s.e.ledger.OpenRequests(of.Actor)(func(_ *ledger.Request, unread error) bool {
			more, err = true, unread
			return false
		})
	}
	if more {
		last.LookAfterRun(of.Actor, s.movesOf(of.Actor))
	}
	return err
}

// reportIfEnded turns an offer into a report if its run has ended. The entries of earlier are then recorded first. After a
// purge there is no report, which would bring the actor's data back.
func (s sweeper) reportIfEnded(o *ledger.Offer, earlier *ledger.Changes) (reported bool, err error) {
	for !reported && err == nil {
		var run runState
		if run, err = s.runOf(o.Actor); !run.ended {
			break
		}
		if waits, err := s.e.waitsForNewRun(o); waits || err != nil {
			return false, err
		}
		if earlier.Entries != nil {
			err = s.book(earlier.TakeEntries())
			continue
		}
		if o.Kind == engine.OfferCancel && run.canceled {
			s.remove(o, earlier)
			return true, s.book(earlier.TakeEntries())
		}
		reported, err = s.reportIf(o, "the run has ended", func(f *flow.Flow) bool { return f.Ledger.Stored.Moves(run.id) == run.moves })
	}
	return reported, err
}

// reportIf turns an offer into a report if a condition holds under the mutex. The sender of a request gets an error instead.
func (s sweeper) reportIf(o *ledger.Offer, why string, holds func(*flow.Flow) bool) (reported bool, _ error) {
	x := &ledger.Changes{}
	request, err := s.openRequestOf(o)
	if err = cmp.Or(err, s.e.ledger.NoteReport(o, x)); err != nil {
		return false, err
	}
	if request != nil {
		if err := s.wakeSender(request); err != nil {
			return false, err
		}
		told := why
		if o.Kind != engine.OfferRequest { // the request has the key of a plain event, which a redo can still give to the run
			told += ", and " + isReported
		}
		x.CloseRequest(request, notReceived(o, told), s.e.set.Now().Add(s.e.set.offers))
	}
	w := record.NewEncoder()
	defer w.Free()
	s.e.awaitRoom(len(o.Value))
	_, err = s.locked(func(f *flow.Flow) (engine.Position, error) {
		if reported = holds(f); !reported {
			return 0, nil
		}
		if s.remove(o, x); o.Kind == engine.OfferRequest && request != nil {
			return s.e.recordBooked(x)
		}
		report := f.EventReport(o, why)
		if o.Key != "" {
			flow.KeepKeyInReport(report, o.Key)
		}
		w.Booked(&x.BookedOp)
		w.Request(report, engine.ID{}, false)
		s.e.again.Warn("an event is listed in pawl problems, because its run will not receive it", "actor", o.Actor.String(), "name", o.Name, "key", o.Key, "report", report.ID.String())
		return s.e.recordOp(w, func(at engine.Position) {
			f.ApplyBooked(&x.BookedOp)
			f.ApplyRequest(report, 0, engine.ID{}, false, at)
		})
	})
	if reported && request != nil && err == nil {
		s.sendOutcome(request, request.Outcome)
	}
	return reported, err
}

// shortestRenewal keeps a short parameter offers from filling the journal with renewals.
const shortestRenewal = time.Minute

// outlastLapse renews an offer whose time is over if its run is open, and reports any other offer to a workflow. It
// returns false if the offer has to lapse.
func (s sweeper) outlastLapse(o *ledger.Offer) (bool, error) {
	if waits, err := s.e.waitsForNewRun(o); waits || err != nil {
		return true, cmp.Or(err, s.renewOffer(o, false))
	}
	open, untaken := false, false
	err := s.look(s.e.origin.RunID(o.Actor), func(p *flow.Pending) {
		open = p.Request.IsRun()
		untaken = o.Kind == engine.OfferRequest && o.Expires.Sub(o.Made) <= s.e.set.offers && !p.WaitsForOperator() && len(p.Keeps) > 0
	})
	if err != nil {
		return false, err
	}
	if open {
		return true, s.renewOffer(o, untaken)
	}
	if reported, err := s.reportIfEnded(o, &ledger.Changes{}); reported || err != nil {
		return reported, err
	}
	return s.reportIf(o, "no run with this id has started", func(f *flow.Flow) bool { return o.Kind != engine.OfferEvent || f.IsWorkflow(o.Actor.Type) })
}

// renewedUntil returns the next expiry of an offer, a key or a reply that is renewed now.
func (e *Engine) renewedUntil() time.Time { return e.set.Now().Add(max(e.set.offers, shortestRenewal)) }

// renewOffer renews an offer to an open run. With reports, the same record tells operators that this request waits.
func (s sweeper) renewOffer(o *ledger.Offer, reports bool) error {
	x := &ledger.Changes{}
	if err := s.e.ledger.RenewOffer(o, s.e.renewedUntil(), x); err != nil {
		return err
	}
	if !reports {
		return s.book(x)
	}
	w := record.NewEncoder()
	defer w.Free()
	s.e.awaitRoom(len(o.Value))
	_, err := s.locked(func(f *flow.Flow) (engine.Position, error) {
		report := f.UntakenReport(o)
		w.Booked(&x.BookedOp)
		w.Request(report, engine.ID{}, false)
		return s.e.recordOp(w, func(at engine.Position) {
			f.ApplyBooked(&x.BookedOp)
			f.ApplyRequest(report, 0, engine.ID{}, false, at)
		})
	})
	return err
}

// keepsKeys reports whether an actor has an open run, whose offers keep their keys.
func (s sweeper) keepsKeys(a engine.Actor) (keeps bool, _ error) {
	err := s.look(s.e.origin.RunID(a), func(p *flow.Pending) { keeps = p.Request.IsRun() })
	return keeps, err
}

// renewKey renews the key that lapses with an entry of ledger.Due, if there is one and its run keeps it.
func (s sweeper) renewKey(due *ledger.DueEntry) (renewed bool, _ error) {
	key, of, err := s.e.ledger.LapsingKey(due)
	if key != nil && err == nil {
		renewed, err = s.keepsKeys(of)
	}
	if !renewed || err != nil {
		return false, err
	}
	x := &ledger.Changes{}
	x.RemoveDue(due)
	x.RenewOfferKey(key, s.e.renewedUntil())
	return true, s.book(x)
}
