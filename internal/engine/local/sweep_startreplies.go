package local

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
)

// This file keeps the start replies (engine.Starter) among the replies to requests, and reports the dropped starts. See decision 222.

// keepStartReply does the work for a new offer of flow.OfferOfStartReply, and removes it.
func (s sweeper) keepStartReply(o *ledger.Offer) error {
	q, x := ledger.NewRequest(s.e.origin.ReplyID(&o.Offer), &o.Offer, o.Number), &ledger.Changes{}
	if len(o.Value) == 0 || q.StartReply.Decode(o.Value[1:]) != nil || q.StartReply.Starter == nil { // a run has replied to an event with this name
		return s.keepReply(o)
	}
	first, err := s.e.ledger.Request(q.ID)
	if err != nil {
		return err
	}
	if s.remove(o, x); first != nil && first.StartReply.Token == q.StartReply.Token { // a retry or a redo has repeated the start
		return s.book(x)
	}
	return s.closeRequest(q, startOutcome(engine.StartAnswer(o.Value[0])), x)
}

// nextLookAt returns the time at which the sweep looks at a request that has its outcome now.
func (e *Engine) nextLookAt(q *ledger.Request) time.Time {
	if q.StartReply.Drop != ledger.NotDropped {
		return e.set.Now().Add(engine.TimeToAsk)
	}
	return e.set.Now().Add(e.set.offers)
}

// askForStartReply does the work for a new withdrawal with engine.StartName, and removes it.
func (s sweeper) askForStartReply(o *ledger.Offer, last *ledger.Changes) error {
	id := s.e.origin.ReplyID(&o.Offer)
	q, err := s.e.ledger.Request(id)
	if err != nil {
		return err
	}
	if s.remove(o, last); q == nil {
		s.sendOutcome(&ledger.Request{ID: id}, startOutcome(engine.StartUnanswered))
		return nil
	}
	var digests []uint64
	for text := range strings.SplitSeq(string(o.Value), " ") {
		digest, _ := strconv.ParseUint(text, 10, 64) // a plain start has none
		digests = append(digests, digest)
	}
	switch {
	case !slices.Contains(digests, q.StartReply.Digest): // another start has had the key first
	case q.Outcome == nil:
		q.Withdrawn = true
		last.UpdateRequest(q)
	case q.StartReply.Drop != ledger.NotDropped:
		q.StartReply.ForgetReport()
		last.PostponeRequest(q, s.e.nextLookAt(q))
	}
	for _, digest := range digests {
		if err := s.takeReportBack(flow.DroppedStartID(id, digest)); err != nil {
			return err
		}
	}
	if q.Outcome == nil {
		return nil
	}
	return s.repeatOutcome(q)
}

func (s sweeper) takeReportBack(id engine.ID) error {
	_, err := s.locked(func(*flow.Flow) (engine.Position, error) {
		p, err := s.e.fetchParked(id)
		if p == nil {
			return 0, err
		}
		return s.e.discard(p)
	})
	return err
}

// reportUnasked records the report of a start reply whose engine.TimeToAsk is over, together with x.
func (s sweeper) reportUnasked(id engine.ID, x *ledger.Changes) error {
	if err := s.e.doChores(); err != nil { // the question of the starter, or a purge, may be among them
		return err
	}
	q, err := s.e.ledger.Request(id)
	if err != nil {
		return err
	}
	if q == nil || q.StartReply.Drop == ledger.NotDropped {
		return s.book(x)
	}
	kept := *q
	kept.StartReply.ForgetReport()
	x.RenewRequest(&kept, s.e.nextLookAt(&kept))
	return s.reportDroppedStart(q, x)
}

// reportReusedKey reports an engine.OfferStart of a method or a run whose key has come with another input before.
func (s sweeper) reportReusedKey(o *ledger.Offer) error {
	q := ledger.NewRequest(s.e.origin.ReplyID(&o.Offer), &o.Offer, o.Number)
	if q.StartReply.Starter == nil {
		return nil
	}
	first, err := s.e.ledger.Request(q.ID)
	if first == nil || first.StartReply.Digest == 0 || slices.Contains(fingerprint.OfNewRun(o.Actor, o.Value), first.StartReply.Digest) {
		return err
	}
	q.StartReply.Drop, q.StartReply.Input, q.StartReply.Labels = ledger.OtherInput, o.Value, o.NextRun.Labels
	return s.reportDroppedStart(q, &ledger.Changes{})
}

// reportDroppedStart records the report of a start reply, unless that report is open, together with x.
func (s sweeper) reportDroppedStart(q *ledger.Request, x *ledger.Changes) error {
	s.e.awaitRoom(len(q.StartReply.Input))
	_, err := s.locked(func(f *flow.Flow) (engine.Position, error) {
		report := f.DroppedStartReport(q)
		switch open, err := s.e.find(report.ID); {
		case err != nil:
			return 0, err
		case open != nil:
			return s.e.recordBooked(x)
		}
		s.e.again.Warn("a start created no run, and the code that sent it did not check that: see pawl problems", "actor", q.Actor.String(), "report", report.ID.String())
		w := record.NewEncoder()
		defer w.Free()
		w.Booked(&x.BookedOp)
		w.Request(report, engine.ID{}, false)
		return s.e.recordOp(w, func(at engine.Position) {
			f.ApplyBooked(&x.BookedOp)
			f.ApplyRequest(report, 0, engine.ID{}, false, at)
		})
	})
	return err
}

// mayStillAsk reports whether a starter, which may be nil, is a run at the step that has made its start.
func (s sweeper) mayStillAsk(by *engine.Starter) (bool, error) {
	if by == nil || by.Step == 0 {
		return false, nil
	}
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	return s.e.isStarterOpen(ledger.Starter{Run: by.Invocation, Step: by.Step, Group: by.Group})
}
