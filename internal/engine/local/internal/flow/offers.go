package flow

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// offer applies the op offer. The offer counts as present at once, so that a wait which begins before the sweep has
// seen it gets a chore too.
func (f *Flow) offer(o *engine.Offer) {
	if f.addChore(f.Ledger.Offers.Add(o)); o.Kind == engine.OfferCancel {
		run := f.Origin.RunID(o.Actor)
		f.Ledger.Stored.Touch(run)
		f.outdateKey(run)
	}
}

func (f *Flow) replayOffer(b []byte) error {
	o, err := record.DecodeOffer(b)
	if err == nil {
		f.offer(&o)
	}
	return err
}

// invite lets the open questions of p, which falls asleep, take offers.
func (f *Flow) invite(p *Pending) {
	for _, a := range p.Asks() {
		f.expireAgain(&a)
	}
	if f.Ledger.Offers.Unused() == 0 {
		return
	}
	for _, a := range p.Asks() {
		if a.Name != "" && f.TakesOffers(p, a.ID) {
			f.addChore(ledger.Chore{Kind: ledger.QuestionWaits, Slot: ledger.SlotOf(&a)})
		}
	}
}

// Await lets a question take offers for which a running attempt waits. That is not recorded: another attempt says
// it again, and so does a worker that resumes. The answer to the question ends the waits for its rivals.
func (f *Flow) Await(a *engine.Ask, rivals ...engine.ID) {
	f.expireAgain(a)
	f.Awaited[a.ID] = rivals
	if f.MayHaveOffers(ledger.SlotOf(a)) {
		f.Nudged = append(f.Nudged, ledger.SlotOf(a))
		f.Alarm()
	}
}

// TakesOffers reports whether a step waits for an open question of p.
func (f *Flow) TakesOffers(p *Pending, question engine.ID) bool {
	if p.Suspended() {
		return slices.Contains(p.owed.suspension.awaits, question)
	}
	_, awaited := f.Awaited[question]
	return p.Status == Asleep || awaited
}

// QuestionsOfRun returns the questions of a slot for which the actor's run waits, the oldest first. The offers to a run belong
// to the run, so no other question counts. It returns false unless the actor has a run in memory.
func (f *Flow) QuestionsOfRun(at ledger.Slot) (line []engine.ID, ok bool) {
	a := f.Actors.Get(at.Actor)
	if a == nil {
		return nil, false
	}
	p, busy := a.Line.Root()
	if !busy || !p.Request.IsRun() {
		return nil, false
	}
	for _, q := range p.Asks() {
		if q.Name == at.Name && f.TakesOffers(p, q.ID) {
			line = append(line, q.ID)
		}
	}
	slices.SortStableFunc(line, func(x, y engine.ID) int { return p.OpenAsk(x).Asked.Compare(p.OpenAsk(y).Asked) })
	return line, true
}

// Rivals returns the questions of p of which only the first answer counts, if a question is among them. The oldest of
// their offers goes first.
func (f *Flow) Rivals(p *Pending, question engine.ID) (rivals []engine.ID) {
	if p.Suspended() {
		return p.owed.suspension.awaits
	}
	if j := p.Join(); j != nil && !j.All && PartOf(j, question) != nil {
		for _, q := range j.Questions {
			rivals = append(rivals, q.ID)
		}
		return rivals
	}
	return f.Awaited[question]
}

// ExpiredBefore returns an open question of p whose time was over before t, or the zero id. It looks at one question, and in a run
// at its rivals too.
func (f *Flow) ExpiredBefore(p *Pending, question engine.ID, t time.Time) (first engine.ID) {
	for _, a := range p.Asks() {
		if !a.Expires.IsZero() && a.Expires.Before(t) && (a.ID == question || p.Request.IsRun() && slices.Contains(f.Rivals(p, question), a.ID)) {
			first, t = a.ID, a.Expires
		}
	}
	return first
}

// expireAgain makes the sweep look again at the expiry of a question for which a step begins to wait. The
// sweep has passed it over if an offer was there.
func (f *Flow) expireAgain(a *engine.Ask) {
	if !a.Expires.IsZero() {
		f.Ledger.Due.LookAgain(a.Expires)
	}
}
