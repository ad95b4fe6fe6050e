package local

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/places"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// This file has the decisions about the places of runs. The rules are in internal/flow/tickets.go. Only the sweep adds tickets and
// grants places. A change of a limit may replace the table whenever the mutex is released.

// One turn of the sweep loads at most loadedTickets, grants or frees changedTickets, and answers decidedApplicants.
const (
	loadedTickets     = 4096
	changedTickets    = 64
	decidedApplicants = 1024
)

// reviewRunLimits records the changes of the limits on open runs that follow from the end of a worker. mu is held.
func (e *Engine) reviewRunLimits(time.Time) (_ time.Duration, err error) {
	if ops := e.mu.flow.ChangesOfRunLimits(); ops != nil {
		_, err = e.recordProgress(record.OpWorkflow, ops...)
	}
	return never, err
}

// usher gives out the places in one turn of the sweep. Its methods need mu, and may release mu meanwhile.
type usher struct {
	e     *Engine
	f     *flow.Flow
	table *places.Table
}

// givePlaces does the work of flow.Flow.HasTicketWork. It follows the chores of its turn.
func (e *Engine) givePlaces() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.mu.flow
	if !f.HasTicketWork() {
		return nil
	}
	if f.Recount != nil {
		return usher{e: e, f: f}.recountOpenRuns(f.Recount)
	}
	if f.Limits.OpenRuns == nil {
		f.Limits.OpenRuns = places.New(f)
	}
	u := usher{e, f, f.Limits.OpenRuns}
	if !u.table.IsLoaded() {
		return u.load()
	}
	defer e.saveMoves()
	err := u.lookAtHolders()
	if err == nil {
		err = u.changeTickets()
	}
	for n := 0; n < decidedApplicants && err == nil && u.isCurrent(); n++ {
		x, found := f.NextApplicant()
		if !found || u.awaitsSecondLook(x.Pending) {
			break
		}
		if err = u.answer(x); ledger.IsUnreadable(err) {
			e.postpone(err, x.Request.ID, f.PostponeApplication(x))
			err = nil
		}
		e.shareMutex()
	}
	return err
}

func (u usher) isCurrent() bool { return u.f.Limits.OpenRuns == u.table }

// load reads the next tickets of the ledger into the table.
func (u usher) load() error {
	var page []ledger.Ticket
	err := u.e.unlocked(func() error {
		for t, err := range u.e.ledger.Tickets(u.table.LoadFrom) {
			if err != nil || len(page) == loadedTickets {
				return err
			}
			page = append(page, t)
		}
		return nil
	})
	for _, t := range page {
		if t.State == ledger.TicketTaken && mutant.Is(mutant.TakenUnloaded) {
			continue
		}
		u.table.Load(t, u.f.IsOutdated(&t))
		u.e.shareMutex()
	}
	if err == nil && len(page) < loadedTickets {
		u.table.EndLoad()
	}
	return err
}

// changeTickets frees the places of ended runs, and passes free places on.
func (u usher) changeTickets() (err error) {
	var again []*places.Entry
	for n := 0; n < changedTickets && err == nil && u.isCurrent(); n++ {
		u.table.StirDue(u.f.Now())
		x := u.table.Next()
		if x == nil {
			break
		}
		switch x.State {
		case ledger.TicketWaits:
			err = u.endWait(x)
		case ledger.TicketEnded:
			err = u.freeIfOver(x)
		}
		if ledger.IsUnreadable(err) { // the run keeps its place
			u.e.postpone(err, x.Run, func(*flow.Flow) { u.table.Again([]*places.Entry{x}) })
			err = nil
		} else if err != nil || x.Quiet && x.State == ledger.TicketEnded {
			again = append(again, x)
		}
		u.e.shareMutex()
	}
	u.table.Again(again)
	return err
}

// endWait wakes a run that has received a place, or whose ticket is outdated.
func (u usher) endWait(x *places.Entry) error {
	p, err := u.e.find(x.Run)
	if err != nil || x.State != ledger.TicketWaits || !u.isCurrent() {
		return err
	}
	t := x.Ticket
	if t.State, t.Since = ledger.TicketTaken, u.f.Now(); x.Outdated || p == nil {
		t.State = ledger.TicketGone
	}
	if p != nil {
		if p, err = u.e.takeIn(p); err != nil {
			return err
		}
	}
	return u.record(p, t)
}

// freeIfOver frees the place of an ended run, or watches the first open invocation of its aftermath. A chore may still send the undo of
// a child, so while chores wait, the place is freed only if the next turn finds nothing open either.
func (u usher) freeIfOver(x *places.Entry) error {
	firstChore, _ := u.f.Ledger.Chores.Range()
	lookedAtAll, seen := x.Passed == 0, map[engine.ID]bool{x.Run: true}
	for ; x.Passed < len(x.Aftermath); x.Passed++ {
		over, err := u.e.visitOpen(x.Aftermath[x.Passed], x.Run, seen, func(p *flow.Pending) bool {
			if !p.Request.IsReport() && !mutant.Is(mutant.NeverFreed) {
				u.table.Watch(p.Request.ID, x)
			}
			return p.Request.IsReport()
		})
		if !over {
			x.Quiet = false
			return err
		}
		u.e.shareMutex()
	}
	if _, end := u.f.Ledger.Chores.Range(); !x.Quiet && (end > firstChore || !lookedAtAll) {
		x.Passed, x.Quiet = 0, true
		return nil
	}
	return u.record(nil, ledger.Ticket{Number: x.Number})
}

// awaitsSecondLook reports whether p is a firing whose place the next turn will probably free: see freeIfOver. This turn must not skip the firing.
func (u usher) awaitsSecondLook(p *flow.Pending) bool {
	pool, misses := u.f.MissingPlace(p)
	if !misses || pool.Limit != "" || p.Request.Overlap == engine.OverlapInOrder {
		return false
	}
	last := u.table.Blockers(pool, 1)
	return last != nil && last[0].State == ledger.TicketEnded && last[0].Quiet
}

// answer gives an applicant a ticket, or ends the run if it must not wait.
func (u usher) answer(x flow.Applicant) error {
	ancestors, err := u.ancestorsOf(x.Pending)
	if err != nil {
		return err
	}
	ahead, err := u.lookAhead(x.Pending)
	if err != nil || !u.isCurrent() || u.f.Purging[x.Request.Actor] > 0 {
		return err
	}
	u.f.EndApplication(x)
	defer u.f.DeliverBehind(x)
	p := x.Pending
	pool, misses := u.f.MissingPlace(p)
	switch {
	case u.f.Requests[p.Request.ID] != p, p.Status != flow.InFlow, p.Worker != nil, u.f.CancelOf(p) != nil:
		return nil
	case !misses: // the record that has ended the limit must be committed first
		return u.record(p, ledger.Ticket{Run: p.Request.ID})
	case p.WaitingTicket() != nil: // something else than a place has woken the run
		return u.record(p, *p.WaitingTicket())
	}
	if t, keeps := u.table.EndedTicket(p.Request.ID, pool); keeps && p.IsReopened() { // its undos have kept the place
		t.State = ledger.TicketTaken
		return u.record(p, t)
	}
	return u.issue(p, u.newTicket(p, pool, ancestors), ahead)
}

// issue records a new ticket, unless the run is a firing that would have to wait and must not.
func (u usher) issue(p *flow.Pending, t ledger.Ticket, ahead runsAhead) error {
	var skipped *engine.Failure
	if u.table.StirDue(u.f.Now()); u.table.Add(t) {
		t.State = ledger.TicketTaken
	} else if t.Limit == "" && !t.Passes {
		skipped = u.skipFiring(p, t.Pool, ahead)
	}
	if skipped == nil {
		err := u.record(p, t)
		if err != nil {
			u.table.Change(ledger.Ticket{Number: t.Number})
		}
		return err
	}
	u.table.Change(ledger.Ticket{Number: t.Number})
	if _, err := u.e.conclude(p, &engine.Outcome{Failure: skipped}, record.FlagStopped|record.FlagSkipped); err != nil {
		return err
	}
	return u.countSkip(t.Pool)
}

// record records the change of a ticket. Run is its open run, or nil.
func (u usher) record(run *flow.Pending, t ledger.Ticket) error {
	if err := u.e.usable(); err != nil {
		return err
	}
	w := record.NewEncoder()
	defer w.Free()
	w.Progress(record.OpWorkflow, u.f.TicketOp(run, t))
	_, err := u.e.recordOp(w, func(at engine.Position) { u.f.ApplyProgress(w, at) })
	return err
}
