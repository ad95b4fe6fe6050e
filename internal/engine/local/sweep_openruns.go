package local

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// When a workflow gets a new limit, its open runs take places, if need be beyond the limit. The sweep gives no other place until it has
// found all these runs. See flow.Recount.

// recountOpenRuns does the next step of a recount.
func (u usher) recountOpenRuns(r *flow.Recount) error {
	for n := 0; n < decidedApplicants && len(r.Found) > 0; n++ {
		if err := u.seatWithAncestors(r.Found[0]); err != nil && !ledger.IsUnreadable(err) { // such a run cannot use a place
			return err
		}
		r.Found = r.Found[1:]
		u.e.shareMutex()
	}
	switch {
	case len(r.Found) > 0 || u.f.Recount != r:
		return nil
	case r.SearchedAll:
		_, err := u.e.recordProgress(record.OpWorkflow, u.f.EndOfRecount()...)
		return err
	}
	return u.findOpenRuns(r)
}

// findOpenRuns searches the next page of the stored invocations, and after the last page those in memory.
func (u usher) findOpenRuns(r *flow.Recount) error {
	var stored []*flow.Pending
	var next string
	err := u.e.unlocked(func() (err error) {
		next, err = u.e.ledger.VisitRows(r.SearchFrom, func(row []byte) error {
			p, err := flow.DecodeStored(row)
			stored = append(stored, p)
			return err
		})
		return err
	})
	if err != nil {
		return err
	}
	for _, p := range stored {
		u.f.NoteIfUncounted(p)
	}
	if r.SearchFrom, r.SearchedAll = next, next == ""; r.SearchedAll {
		for _, p := range u.f.Requests {
			u.f.NoteIfUncounted(p)
			u.e.shareMutex()
		}
	}
	return nil
}

// seatWithAncestors seats the ancestors of a run first, so that the run can borrow from them.
func (u usher) seatWithAncestors(id engine.ID) error {
	p, err := u.e.find(id)
	if p == nil || !u.f.IsUncounted(p) {
		return err
	}
	ancestors, err := u.ancestorsOf(p)
	for i := len(ancestors) - 1; i >= 0 && err == nil; i-- {
		if a := &ancestors[i]; a.open != nil && u.f.IsUncounted(a.open) {
			if err = u.seatOpenRun(a.id, ancestors[i+1:]); err == nil {
				a.open, err = u.e.find(a.id) // with its ticket
			}
		}
	}
	if err != nil {
		return err
	}
	return u.seatOpenRun(id, ancestors)
}

// seatOpenRun gives a run a place, if the run still needs that.
func (u usher) seatOpenRun(id engine.ID, ancestors []ancestor) error {
	p, err := u.e.find(id)
	if p == nil || !u.f.IsUncounted(p) {
		return err
	}
	wasStored := u.f.HasStored(p)
	if p, err = u.e.takeIn(p); err != nil {
		return err
	}
	pool, _ := u.f.MissingPlace(p)
	t := u.newTicket(p, pool, ancestors)
	t.State = ledger.TicketTaken
	if err := u.record(p, t); err != nil || !wasStored || p.Status != flow.Asleep {
		return err
	}
	return u.e.sleepOn(p)
}
