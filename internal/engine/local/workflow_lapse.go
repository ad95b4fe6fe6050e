package local

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// readRun is the entry of an ended run, which is nil after a purge, with the count of ledger.Stored.Moves from before the read.
type readRun struct {
	ended     *ledger.EndedRun
	moves     uint32
	hasResult bool // else ended is only the head
}

func (r *readRun) read(l ledger.Reader, id engine.ID) (err error) {
	if r.hasResult {
		r.ended, err = l.EndedRun(id)
	} else {
		r.ended, err = l.EndedRunHead(id)
	}
	return err
}

// readRemains calls keepForStarters. It repeats that, and the read of the run, if the run changes meanwhile, or if a starter needs its result, so
// the results are current at the return. mu is held, and released meanwhile.
func (e *Engine) readRemains(due *ledger.DueEntry, run readRun) (ended *ledger.EndedRun, awaited bool, x *ledger.Changes, err error) {
	for stored := &e.mu.flow.Ledger.Stored; err == nil; {
		x = &ledger.Changes{}
		awaited, err = e.keepForStarters(x, due)
		if lacksResult := awaited && !run.hasResult; err != nil || run.moves == stored.Moves(due.ID) && !lacksResult {
			break
		}
		run.moves, run.hasResult = stored.Moves(due.ID), awaited
		err = e.unlocked(func() error { return run.read(e.ledger, due.ID) })
	}
	return run.ended, awaited, x, err
}

// lapseRun frees the id of an ended run after its Keep. It deletes the run's steps, log and result, and keeps the counter that its next
// idempotency keys need. The result stays too while a run that has started this run is open. After a purge the id may belong to a later run.
func (s sweeper) lapseRun(due *ledger.DueEntry) error {
	if err := s.e.doChores(); err != nil { // the chores report the unused events of this run, which a later run must not get
		return err
	}
	var run readRun
	s.e.mu.read(func() { run.moves = s.e.mu.flow.Ledger.Stored.Moves(due.ID) })
	if err := run.read(s.e.ledger, due.ID); err != nil {
		return err
	}
	if run.ended != nil {
		if err := s.e.whyStuck(run.ended.Request.Actor); err != nil { // such a chore must not meet a later run either
			return err
		}
	}
	if postponed, err := s.postponeLapse(due, run.ended); postponed || err != nil {
		return err
	}
	log, err := s.e.logOf(run.ended)
	if err != nil {
		return err
	}
	_, err = s.locked(func(f *flow.Flow) (engine.Position, error) {
		ended, awaited, x, err := s.e.readRemains(due, run)
		if err != nil {
			return 0, err
		}
		if x.RemoveRunEntry(due); ended == nil || ended.Lapses().After(due.When) {
			return s.e.recordBooked(x)
		}
		if x.RemoveEndedRun(due.ID); awaited {
			x.HoldResult(ended)
		}
		s.e.planToForget(x, ended)
		f.Ledger.Stored.Touch(due.ID)
		if f.Ledger.Chores.Any() { // an offer for the next run may have found the id taken
			x.LookAfterRun(ended.Request.Actor, f.Ledger.Stored.Moves(due.ID))
		}
		w := record.NewEncoder()
		defer w.Free()
		w.Booked(&x.BookedOp)
		log.Write(w)
		return s.e.recordOp(w, func(at engine.Position) {
			f.ApplyBooked(&x.BookedOp)
			log.Apply(f, at)
		})
	})
	return err
}

// postponeLapse reports whether a run, which may be nil, has to keep its id beyond its Keep. If so, the chore RunIsOver frees the id later.
func (s sweeper) postponeLapse(due *ledger.DueEntry, ended *ledger.EndedRun) (bool, error) {
	if ended == nil || !ended.Lapses().Equal(due.When) {
		return false, nil
	}
	if keeps, err := s.e.outlastsKeep(ended); !keeps || err != nil {
		return false, err
	}
	x := &ledger.Changes{}
	x.RemoveRunEntry(due)
	x.LookAfterRun(ended.Request.Actor, s.movesOf(ended.Request.Actor))
	return true, s.book(x)
}

// startersAgain is the time between two checks of whether the result of a deleted run is still needed.
const startersAgain = 24 * time.Hour

// keepForStarters reports whether a run that has started this run is still open, and so may ask for the result. If so, it plans
// the next check. Otherwise it deletes the result. mu is held, and released meanwhile.
func (e *Engine) keepForStarters(x *ledger.Changes, due *ledger.DueEntry) (awaited bool, _ error) {
	var starters []ledger.Starter
	err := e.unlocked(func() error {
		for s, err := range e.ledger.Starters(context.Background(), due.ID) {
			if err != nil {
				return err
			}
			starters = append(starters, s)
		}
		return nil
	})
	if err != nil || starters == nil {
		return false, err
	}
	for _, s := range starters {
		if awaited, err = e.isStarterOpen(s); err != nil {
			return false, err
		}
		if awaited { // the next check examines the other starters
			x.LookAtStarters(e.set.Now().Truncate(startersAgain).Add(startersAgain), due.ID)
			return true, nil
		}
		x.RemoveStarter(s)
	}
	x.DropResult(due.ID)
	return false, nil
}

// SkipFirstEra makes the new runs of a workflow derive their idempotency keys as format 43 does. Tests use it.
func (e *Engine) SkipFirstEra(workflow string) error {
	_, err := operator{e: e}.locked(func(f *flow.Flow) (engine.Position, error) {
		return e.recordBooked(f.Ledger.Eras.SkipFirst(workflow))
	})
	return err
}

// Each id of a run leaves a counter in the ledger, from which a later run with that id gets new idempotency keys. With the parameter
// forget_ids, the sweep deletes old counters, and raises the lowest generation of their workflow above them (decision 120).

// planToForget adds the time at which the counter of a run is deleted, if the engine forgets ids. mu is held.
func (e *Engine) planToForget(x *ledger.Changes, run *ledger.EndedRun) {
	// An erased run has neither its workflow nor its generation, without which a later run could get the same keys.
	hasCounter := run.Request.IsRun() && run.Request.Actor.Type != ""
	if e.set.forgetIDs > 0 && hasCounter {
		x.ForgetIDAt(run.Ended.Add(e.set.forgetIDs), run.Request)
	}
}

// forgetID does the work for an entry of ledger.Due of the kind IDLapses. The counter stays if a later run has changed it.
func (s sweeper) forgetID(due *ledger.DueEntry) error {
	_, err := s.locked(func(f *flow.Flow) (engine.Position, error) {
		counted, err := s.e.presentGeneration(due.ID)
		if err != nil {
			return 0, err
		}
		x := &ledger.Changes{}
		if x.RemoveDue(due); counted == due.Generation && s.e.set.forgetIDs > 0 {
			f.Ledger.Eras.ForgetID(x, due)
		}
		return s.e.recordBooked(x)
	})
	return err
}

// presentGeneration returns the counter of a run's id as it is at the return, or 0 if a run has that id. mu is held, and released meanwhile.
func (e *Engine) presentGeneration(id engine.ID) (uint64, error) {
	for stored := &e.mu.flow.Ledger.Stored; ; {
		if open, err := e.find(id); open != nil || err != nil {
			return 0, err
		}
		moves, l := stored.Moves(id), &found{}
		if err := e.unlocked(func() error { return e.lookRun(id, l) }); err != nil || l.Outcome != nil {
			return 0, err
		}
		if moves == stored.Moves(id) && e.mu.flow.Requests[id] == nil {
			return l.generation, nil
		}
	}
}
