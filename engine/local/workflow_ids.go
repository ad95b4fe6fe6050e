package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// Each id of a run leaves a counter in the ledger, from which a later run with that id gets new idempotency keys. With the parameter
// forget_ids, the sweep deletes old counters, and raises the lowest generation of their workflow above them (decision 120).

// planToForget adds the time at which the counter of a run is deleted, if the engine forgets ids. mu is held.
func (e *Engine) planToForget(x *ledger.Changes, run *ledger.EndedRun) {
	if e.set.forgetIDs > 0 && run.Request.IsRun() && e.mayWrite(record.OpEditions) {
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
