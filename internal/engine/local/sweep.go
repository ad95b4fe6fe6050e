package local

import (
	"cmp"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// sweeper does the chores of one sweep (ledger.Chores). It reads the ledger without the mutex. Only one runs at a
// time, and nothing else removes offers, results and tallies, so those stay as it has read them.
type sweeper struct{ operator }

// bookedAtOnce bounds the chores, and the other entries of the ledger, that one record removes.
const bookedAtOnce = flow.PerHold / 4

// doChores does the chores that are in the queue now, and then looks for offers to the nudged slots.
func (e *Engine) doChores() (err error) {
	var next, end uint64
	var nudged []ledger.Slot
	var polls int
	f := e.mu.flow
	e.mu.hold(func() {
		next, end = f.Ledger.Chores.Range()
		nudged, polls = f.Nudged, len(f.Polls)
		f.Nudged = nil
	})
	s := sweeper{operator{e: e}}
	if e.ownChores == nil {
		e.ownChores = new(end)
	}
	if next < end {
		err = e.countOffers(next)
	}
	if err == nil {
		err = s.retryStuckChores()
	}
	for next < end && err == nil {
		var page []ledger.Chore
		if page, err = e.ledger.Chores(next, int(min(end-next, bookedAtOnce))); err == nil {
			err = s.doPage(next, page)
		}
		next += uint64(len(page))
	}
	for len(nudged) > 0 && err == nil {
		at := nudged[0]
		if at.Name == "" {
			err = s.tellParked(at.Actor)
		} else if err = e.whyStuck(at.Actor); err == nil { // a stuck offer may be a duplicate
			err = s.match(at, end, &ledger.Changes{})
		}
		if ledger.IsUnreadable(err) {
			e.postpone(err, e.origin.RunID(at.Actor), func(f *flow.Flow) { f.Nudged = append(f.Nudged, at) })
			err, e.offerBytes.known = nil, false
		}
		if err == nil {
			nudged = nudged[1:]
		}
	}
	if err != nil {
		e.offerBytes.known = false // a removal may be counted, and not recorded
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if f.Nudged = append(f.Nudged, nudged...); err != nil {
		return err
	}
	for _, x := range f.Polls[:polls] {
		x.Answer()
	}
	f.Polls = f.Polls[polls:]
	return nil
}

// doPage does the chores of a page, of which the first has the number n. A routine chore that has left nothing to record
// leaves the queue together with the next routine chore.
func (s sweeper) doPage(n uint64, chores []ledger.Chore) error {
	var unrecorded uint64
	for len(chores) > 0 {
		s.e.readForChores(n, chores)
		last, kind := &ledger.Changes{}, chores[0].Kind
		last.Done = 1
		if err := s.doUnlessStuck(n, chores, last); err != nil {
			return err
		}
		n, chores, unrecorded = n+last.Done, chores[last.Done:], unrecorded+last.Done
		if isRoutine(kind) && last.Entries == nil && last.Chore == nil && len(chores) > 0 && isRoutine(chores[0].Kind) {
			continue
		}
		last.Done, unrecorded = unrecorded, 0
		s.e.lingerBriefly()
		if err := s.book(last); err != nil {
			return err
		}
	}
	return nil
}

// isRoutine reports whether each run with an event causes such a chore. Doing the chore again after a crash changes nothing.
func isRoutine(k ledger.ChoreKind) bool { return k == ledger.OfferMade || k == ledger.RunEnded }

// do does the first of some chores, which has the number n, and may do following ones. Last is the op that
// takes them from the queue; changes that must be made exactly once go into it.
func (s sweeper) do(n uint64, chores []ledger.Chore, last *ledger.Changes) error {
	switch c := &chores[0]; c.Kind {
	case ledger.OfferMade:
		end, err := s.admit(c.Slot, n, last)
		if err != nil || len(chores) > 1 && chores[1].Kind == c.Kind && chores[1].Slot == c.Slot { // the next chore matches this offer too
			return err
		}
		return s.match(c.Slot, end, last)
	case ledger.QuestionWaits:
		return s.match(c.Slot, n, last)
	case ledger.OfferReturned:
		s.e.passed.forget(c.Slot)
		s.e.batchCounts.forget(c.Slot)
		if err := s.screen(c.Slot, n); err != nil {
			return err
		}
		return s.match(c.Slot, n, last)
	case ledger.NameRefused:
		return s.screen(c.Slot, n)
	case ledger.RequestAwaited:
		return s.watchRequest(c, last)
	case ledger.RequestsLeft:
		return s.failLeftRequests(c, n)
	case ledger.RunEnded:
		if _, err := s.withdrawOffers(c.Slot.Actor, uint64(c.Index)); err != nil {
			return err
		}
		return s.reportLeftOffers(c.Slot, n, last)
	case ledger.RunIsOver:
		return s.followRun(c, n, last)
	case ledger.ActorPurged:
		return cmp.Or(s.dropRequests(c.Slot.Actor), s.dropOffers(c.Slot, n))
	case ledger.DelegateEnded, ledger.JoinChanged:
		return s.count(chores, last)
	case ledger.JoinCanceled:
		if c.Lost {
			return s.cancelLosers(c, last)
		}
		return s.passOnCancel(c.Join, c.Text)
	case ledger.JoinClosed:
		return s.dropJoin(c.Join, last)
	case ledger.UndoAwaited:
		return s.wakeAfterUndo(c, last)
	case ledger.OfOtherShard:
		return nil
	}
	return fmt.Errorf("read chore %d: %w", n, record.ErrBad)
}

// book records changes of the ledger.
func (s sweeper) book(x *ledger.Changes) error {
	_, err := s.locked(func(*flow.Flow) (engine.Position, error) { return s.e.recordBooked(x) })
	return err
}

// recordBooked is book with mu held.
func (e *Engine) recordBooked(x *ledger.Changes) (engine.Position, error) {
	w := record.NewEncoder()
	defer w.Free()
	w.Booked(&x.BookedOp)
	return e.recordOp(w, func(engine.Position) { e.mu.flow.ApplyBooked(&x.BookedOp) })
}

// bookEntries records the changes of entries in x, if it has any, and removes them from x.
func (s sweeper) bookEntries(x *ledger.Changes) error {
	if x.Entries == nil {
		return nil
	}
	return s.book(x.TakeEntries())
}

// bookIfFull records and empties x if it has enough changes for one hold.
func (s sweeper) bookIfFull(x *ledger.Changes) error {
	if len(x.Entries) < bookedAtOnce {
		return nil
	}
	return s.book(x.TakeEntries())
}

func (e *Engine) replyOp(a *engine.Ask, answer engine.Answered) *record.ProgressOp {
	return &record.ProgressOp{Invocation: a.Invocation, ID: a.ID, Name: answer.Name, Out: answer.Outcome, When: e.set.Now(), Actor: a.Actor, Method: a.Method}
}

// recordReply ends the record in w with a reply and changes of the ledger. mu is held.
func (s sweeper) recordReply(w *record.Encoder, p *flow.Pending, reply *record.ProgressOp, changes *ledger.Changes) (engine.Position, error) {
	e := s.e
	w.Progress(record.OpReply, reply)
	if changes.Entries != nil || changes.Chore != nil {
		w.Booked(&changes.BookedOp)
	}
	at, err := e.recordOp(w, func(at engine.Position) {
		e.mu.flow.ApplyProgress(w, at)
		e.mu.flow.ApplyBooked(&changes.BookedOp)
	})
	e.searchDeadlock(p)
	return at, err
}
