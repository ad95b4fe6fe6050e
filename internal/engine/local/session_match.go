package local

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The sweep matches an offer with its question in records of its own, and each of them may cost a commit. So in the usual case
// the session decides in place of the sweep: the record that brings the offer, or begins the wait, also has the sweep's ops.
// That needs an idle sweep, a run in memory that waits for one question, and the ledger's entries in memory. All other cases are
// left to the sweep. The mutex is held from the decision until the record is applied.

// match is a decision in place of the sweep.
type match struct {
	offer    *ledger.Offer
	isNew    bool        // the same record makes the offer
	question *engine.Ask // takes the offer; nil if the offer has to wait
	changes  ledger.Changes
}

// mostMatched bounds the value of such an offer in bytes, since it is checked against the question's shape under the mutex.
const mostMatched = largeRecord

// mayMatch reports whether the sweep has decided all that it can, and the run takes events as usual. The run may be nil.
func (e *Engine) mayMatch(run *flow.Pending) bool {
	f := e.mu.flow
	if run == nil || f.Sweeping || f.HasChores() || run.Status != flow.InFlow || run.Ending != nil || !run.Request.IsRun() || f.CancelOf(run) != nil {
		return false
	}
	if e.whyStuck(run.Request.Actor) != nil {
		return false
	}
	if c := &e.offerBytes; !c.known && f.Ledger.Offers.Unused() == 0 { // countOffers has nothing to read
		_, c.end = f.Ledger.Chores.Range()
		c.known = true
		c.sum.Store(0)
	}
	return e.offerBytes.known
}

// takes reports whether an offer answers a question by itself.
func takes(a *engine.Ask, o *ledger.Offer) bool {
	inTime := a.Expires.IsZero() || !a.Expires.Before(o.Made)
	return inTime && a.Name != "" && !a.TakesBatch() && len(o.Value) < mostMatched && !large.Is(o.Value) && a.Check(o.Value) == nil
}

// matchOffer returns the decision for effects that are one offer, or nil. Only the store knows whether a key is new.
func (e *Engine) matchOffer(ef *engine.Effects) *match {
	if len(ef.Offers) != 1 || len(ef.Requests) > 0 || ef.Progress != nil || ef.Person != "" {
		return nil
	}
	f, o := e.mu.flow, &ef.Offers[0]
	if o.Kind != engine.OfferEvent || o.Key != "" || o.NextRun != nil {
		return nil
	}
	run, slot := f.Requests[e.origin.RunID(o.Actor)], ledger.Slot{Actor: o.Actor, Name: o.Name}
	line, inMemory := f.QuestionsOfRun(slot)
	if !inMemory || len(line) > 1 || !e.mayMatch(run) {
		return nil
	}
	_, number := f.Ledger.Chores.Range()
	m := &match{offer: &ledger.Offer{Offer: *o, Number: number}, isNew: true}
	if m.changes.Done = 1; len(line) == 0 {
		return m
	}
	// The sweep has tried each older offer for this question.
	m.question, _ = f.LedgerInMemory().Question(line[0])
	if m.question == nil || len(f.Rivals(run, line[0])) > 1 || !takes(m.question, m.offer) {
		return nil
	}
	return m
}

// matchWait returns the decision for effects that begin a wait for one question, or nil.
func (e *Engine) matchWait(run *flow.Pending, ef *engine.Effects) *match {
	f, g := e.mu.flow, ef.Progress
	id, waits := soleWait(g)
	if !waits || len(ef.Offers)+len(ef.Requests) > 0 || f.Ledger.Offers.Unused() == 0 || !e.mayMatch(run) || run.KeptOf(id) != nil {
		return nil
	}
	memory, a := f.LedgerInMemory(), g.Ask
	if a == nil || run.OpenAsk(id) != nil {
		a, _ = memory.Question(id)
	}
	if a == nil || a.Invocation != run.Request.ID {
		return nil
	}
	if older, inMemory := f.QuestionsOfRun(ledger.SlotOf(a)); !inMemory || len(older) > 0 {
		return nil
	}
	o, _ := memory.NextOffer(ledger.SlotOf(a), 0)
	if o == nil || !takes(a, o) {
		return nil
	}
	return &match{offer: o, question: a}
}

// soleWait returns the question for which g begins to wait, if g does nothing else to questions.
func soleWait(g *engine.Progress) (question engine.ID, ok bool) {
	switch {
	case g.Idle != 0 || g.Join != nil || g.Hastens || !g.Withdraw.IsZero() || !g.Close.IsZero():
	case g.Waits && g.Ask != nil && len(g.Awaits) == 0:
		return g.Ask.ID, true
	case g.Ask == nil && len(g.Awaits) == 1:
		return g.Awaits[0], true
	}
	return question, false
}

// withoutWait returns g for a record that also has the answer.
func withoutWait(g *engine.Progress) *engine.Progress {
	answered := *g
	answered.Waits, answered.Awaits = false, nil
	return &answered
}

// writeMatch adds the ops of a decision to a record.
func (e *Engine) writeMatch(w *record.Encoder, m *match) {
	if a := m.question; a != nil {
		reply := e.replyOp(a, engine.Answered{Name: a.Name, Outcome: engine.Outcome{Value: m.offer.Value}})
		reply.Due, reply.Body = m.offer.Made, m.offer.Envelope()
		w.Progress(record.OpReply, reply)
		m.changes.RemoveOffer(m.offer)
	}
	w.Booked(&m.changes.BookedOp)
}

// applyMatch applies the op booked of a decision, after the other ops of its record.
func (e *Engine) applyMatch(m *match) {
	if m.isNew {
		e.offerBytes.add(m.offer)
	}
	if m.question != nil {
		e.offerBytes.drop(m.offer)
	}
	e.mu.flow.ApplyBooked(&m.changes.BookedOp)
}
