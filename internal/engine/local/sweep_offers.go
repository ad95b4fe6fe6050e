package local

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// remove adds the removal of an offer to x. Its key stays.
func (s sweeper) remove(b *ledger.Offer, x *ledger.Changes) {
	s.e.offerBytes.drop(b)
	x.RemoveOffer(b)
}

// admit does the work for the new offer with the number n. It returns the end for match, which includes the offer unless that is gone.
func (s sweeper) admit(at ledger.Slot, n uint64, last *ledger.Changes) (end uint64, _ error) {
	b, err := s.e.ledger.Offer(at, n)
	if b == nil {
		return n + 1, err
	}
	var duplicate, refused bool
	switch s.e.offerBytes.add(b); {
	case b.Name == engine.StartName && b.Kind == engine.OfferReply:
		return n, s.keepStartReply(b)
	case b.Name == engine.StartName && b.Kind == engine.OfferWithdrawal:
		return n, s.askForStartReply(b, last)
	case b.Kind.IsReply():
		return n, s.keepReply(b)
	case b.Kind == engine.OfferWithdrawal:
		return n, s.admitWithdrawal(b, last)
	case b.Kind == engine.OfferStart:
		return n, s.admitStart(b, last)
	case b.Kind == engine.OfferRequest:
		if duplicate, err = s.claimRequest(b, last); !duplicate && err == nil {
			refused, err = s.refuses(at)
		}
	case b.Key != "":
		duplicate, err = s.e.ledger.ClaimKey(b, last)
	}
	switch {
	case err != nil:
		return n, err
	case duplicate:
		s.remove(b, last)
		return n, nil
	case refused:
		return n, s.refuse(b, last)
	case b.Kind == engine.OfferCancel:
		return n, s.admitCancel(b, last)
	case b.NextRun != nil:
		run, err := s.runOf(b.Actor)
		if run.ended {
			last.LookAfterRun(b.Actor, run.moves)
		}
		return n + 1, err
	}
	_, err = s.reportIfEnded(b, last)
	return n + 1, err
}

// match gives the offers of a slot with numbers below end to the questions that steps wait for, and rejects the requests that do not
// fit them. The changes in last are recorded with the first of these records.
func (s sweeper) match(at ledger.Slot, end uint64, last *ledger.Changes) error {
	if err := s.giveOffers(at, end, last); err != nil {
		return err
	}
	return s.rejectMisfits(last)
}

func (s sweeper) giveOffers(at ledger.Slot, end uint64, last *ledger.Changes) error {
	var ofRun []engine.ID
	var inMemory bool
	s.e.mu.readAhead(func() { ofRun, inMemory = s.e.mu.flow.QuestionsOfRun(at) })
	if inMemory {
		_, err := s.serve(at, ofRun, end, last)
		delete(s.e.askers, at) // the line lacks the questions for which the run does not wait yet
		return err
	}
	for fresh := false; !fresh; {
		if b, err := s.firstOffer(at, end, nil); b == nil {
			return err
		}
		line, known := s.e.askers[at]
		fresh = !known
		if fresh {
			var err error
			if line, err = s.askers(at); err != nil {
				return err
			}
		}
		delete(s.e.askers, at)
		if usedUp, err := s.serve(at, line, end, last); usedUp || err != nil {
			return err
		}
	}
	return nil
}

// serve gives offers to a line of questions, and reports whether they are used up. It then remembers a long rest
// of the line: later questions are younger, so the next offer need not list them all again.
func (s sweeper) serve(at ledger.Slot, line []engine.ID, end uint64, last *ledger.Changes) (usedUp bool, err error) {
	for i := 0; i < len(line); i++ {
		if len(line) > 1 { // give looks for an offer anyway
			if b, err := s.firstOffer(at, end, nil); b == nil {
				s.e.askers.keep(at, line)
				return true, err
			}
		}
		a, err := s.e.ledger.Question(line[i])
		closed := a == nil
		if a != nil {
			closed, err = s.give(a, end, last)
		}
		if err != nil {
			return false, err
		}
		if closed {
			copy(line[1:], line[:i])
			line, i = line[1:], i-1
		}
	}
	return false, nil
}

// askers holds long lines of open questions for the sweep, the oldest first. Some of them may be closed by now.
type askers map[ledger.Slot][]engine.ID

const (
	longLine  = 32 // is the number of questions above which a line is remembered
	mostLines = 64 // bounds the lines that are remembered
)

func (m *askers) keep(at ledger.Slot, line []engine.ID) {
	if len(line) <= longLine {
		return
	}
	if len(*m) == 0 || len(*m) >= mostLines {
		*m = askers{}
	}
	(*m)[at] = line
}

// askers returns the ids of the open questions of a slot, the oldest first.
func (s sweeper) askers(at ledger.Slot) (line []engine.ID, err error) {
	type asker struct {
		id    engine.ID
		asked time.Time
		at    engine.Position
	}
	var all []asker
	for a, err := range s.e.ledger.QuestionsIn(at) {
		if a != nil && a.Name == at.Name {
			x := asker{id: a.ID, asked: a.Asked}
			err = s.look(a.Invocation, func(p *flow.Pending) { x.at = p.At })
			all = append(all, x)
		}
		if err != nil {
			return nil, err
		}
	}
	slices.SortFunc(all, func(x, y asker) int { return cmp.Or(x.asked.Compare(y.asked), cmp.Compare(x.at, y.at)) })
	for _, x := range all {
		line = append(line, x.id)
	}
	return line, nil
}

// look calls see under the mutex, unless the invocation has ended. It does not load a stored one.
func (s sweeper) look(id engine.ID, see func(*flow.Pending)) error {
	return s.looked(func(*flow.Flow) error {
		p, err := s.e.find(id)
		if p != nil {
			defer s.e.mu.breakOnPanic() // some of these functions change the flow
			see(p)
		}
		return err
	})
}

// firstOffer returns the oldest offer of a slot below end that fits a question, or any if that is nil; or nil.
func (s sweeper) firstOffer(at ledger.Slot, end uint64, a *engine.Ask) (*ledger.Offer, error) {
	var shape shapeIn
	if a != nil {
		shape = shapeOf(a)
	}
	for {
		var from uint64
		if last, ok := s.e.passed[shape]; ok {
			from = last + 1
		}
		b, err := s.e.ledger.NextOffer(at, from)
		switch {
		case b == nil || b.Number >= end:
			return nil, err
		case a == nil:
			return b, nil
		}
		reason, err := s.e.misfit(a, b.Value)
		if err != nil {
			return nil, err
		}
		if reason == "" {
			return b, nil
		}
		s.e.passed.note(shape, b.Number)
		s.e.noteMisfit(a, b)
		s.e.again.Warn("a buffered event is skipped: it does not decode as the type that the run waits for", "actor", b.Actor.String(), "name", b.Name, "key", b.Key, "reason", reason)
	}
}

// give answers a question with its first offer or its batch, if a step waits for it. It reports whether the question is closed.
func (s sweeper) give(asked *engine.Ask, end uint64, last *ledger.Changes) (closed bool, err error) {
	for {
		if closed, err = s.tryGive(asked, end, last); !errors.Is(err, errOutdated) {
			return closed, err
		}
	}
}

// tryGive returns errOutdated if the step has begun another wait since the offer was chosen.
func (s sweeper) tryGive(asked *engine.Ask, end uint64, last *ledger.Changes) (closed bool, err error) {
	b, err := s.firstOffer(ledger.SlotOf(asked), end, asked)
	if b == nil || err != nil {
		return false, err
	}
	var rivals []engine.ID
	if err := s.look(asked.Invocation, func(p *flow.Pending) { rivals = s.e.mu.flow.Rivals(p, asked.ID) }); err != nil {
		return false, err
	}
	a, b, err := s.earliest(asked, b, rivals, end)
	if err != nil {
		return false, err
	}
	offers, err := s.answerFrom(a, b, end)
	if offers == nil {
		return false, err
	}
	value, envelope := ledger.Pack(a, offers)
	s.e.awaitRoom(len(value))
	var overdue engine.ID
	_, err = s.locked(func(f *flow.Flow) (engine.Position, error) {
		p, err := s.e.find(a.Invocation)
		closed = p == nil || p.OpenAsk(a.ID) == nil
		if closed || err != nil || !f.TakesOffers(p, a.ID) {
			return 0, err
		}
		if !slices.Equal(rivals, f.Rivals(p, asked.ID)) {
			return 0, errOutdated
		}
		if overdue = f.ExpiredBefore(p, a.ID, b.Made); !overdue.IsZero() {
			return 0, nil
		}
		if p, err = s.e.takeIn(p); err != nil {
			return 0, err
		}
		x := last.TakeEntries()
		for _, o := range offers {
			s.remove(o, x)
		}
		closed = true
		w, reply := record.NewEncoder(), s.e.replyOp(a, engine.Answered{Name: a.Name, Outcome: engine.Outcome{Value: value}})
		defer w.Free()
		if reply.Due = completedAt(a, offers); p.Request.IsRun() {
			reply.Body = envelope
		}
		return s.recordReply(w, p, reply, x)
	})
	if !overdue.IsZero() { // its expiry still waits for its turn
		_, err = s.close(overdue, expired)
	}
	return closed || overdue == a.ID, err
}

// earliest returns a question and its offer, or an older offer to one of its rivals, with that rival.
func (s sweeper) earliest(a *engine.Ask, b *ledger.Offer, rivals []engine.ID, end uint64) (*engine.Ask, *ledger.Offer, error) {
	var err error
	for i := 0; i < len(rivals) && err == nil; i++ {
		var rival *engine.Ask
		var older *ledger.Offer
		if rival, err = s.e.ledger.Question(rivals[i]); rival != nil && rival.Name != "" {
			older, err = s.firstOffer(ledger.SlotOf(rival), b.Number, rival)
		}
		var answer []*ledger.Offer
		if older != nil {
			answer, err = s.answerFrom(rival, older, end)
		}
		if answer != nil {
			a, b = rival, older
		}
	}
	return a, b, err
}
