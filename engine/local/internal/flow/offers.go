package flow

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// offer applies the op offer. The offer counts as present at once, so that a wait which begins before the sweep has
// seen it gets a chore too.
func (f *Flow) offer(o *engine.Offer) {
	f.addChore(f.Ledger.Offers.Add(o))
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
		if a.Name != "" {
			f.addChore(ledger.Chore{Kind: ledger.QuestionWaits, Slot: ledger.SlotOf(&a)})
		}
	}
}

// Await lets a question take offers for which a running attempt waits. That is not recorded: another attempt says
// it again, and so does a component that resumes.
func (f *Flow) Await(a *engine.Ask) {
	f.expireAgain(a)
	f.Awaited[a.ID] = true
	if f.Ledger.Offers.Unused() > 0 {
		f.Nudged = append(f.Nudged, ledger.SlotOf(a))
		f.Alarm()
	}
}

// TakesOffers reports whether a step waits for an open question of p.
func (f *Flow) TakesOffers(p *Pending, question engine.ID) bool {
	return p.Status == Asleep || f.Awaited[question]
}

// expireAgain makes the sweep look again at the expiry of a question for which a step begins to wait. The
// sweep has passed it over if an offer was there.
func (f *Flow) expireAgain(a *engine.Ask) {
	if !a.Expires.IsZero() {
		f.Ledger.Due.LookAgain(a.Expires)
	}
}
