package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// readRemains returns the entry of an ended run as it is at the return, or nil after a purge. mu is held, and released meanwhile.
func (e *Engine) readRemains(id engine.ID) (ended *ledger.EndedRun, err error) {
	stored := &e.mu.flow.Ledger.Stored
	for outdated := true; outdated && err == nil; {
		moves := stored.Moves(id)
		err = e.unlocked(func() (err error) {
			ended, err = e.ledger.EndedRun(id)
			return err
		})
		outdated = moves != stored.Moves(id)
	}
	return ended, err
}

// lapseRun frees the id of an ended run whose time is over, and removes all that the run has left but the count of its
// generations. After a purge the id may belong to a later run.
func (s sweeper) lapseRun(due *ledger.DueEntry) error {
	if err := s.e.doChores(); err != nil { // they report the offers of the run, which a later run must not get
		return err
	}
	_, err := s.locked(func(f *flow.Flow) (engine.Position, error) {
		ended, err := s.e.readRemains(due.ID)
		if err != nil {
			return 0, err
		}
		x := &ledger.Changes{}
		if x.RemoveRunEntry(due); ended != nil && !ended.Lapses().After(due.When) {
			x.RemoveEndedRun(due.ID)
			f.Ledger.Stored.Touch(due.ID)
			if f.Ledger.Chores.Any() && s.e.mayWrite(record.OpLives) { // an offer for the next run may have found the id taken
				x.LookAfterRun(ended.Request.Actor, f.Ledger.Stored.Moves(due.ID))
			}
		}
		return s.e.recordBooked(x)
	})
	return err
}

// SkipFirstEra gives the new runs of a workflow the generations that they have in data of format 43. Tests use it.
func (e *Engine) SkipFirstEra(workflow string) error {
	_, err := operator{e: e}.locked(func(f *flow.Flow) (engine.Position, error) {
		return e.recordBooked(f.Ledger.Eras.SkipFirst(workflow))
	})
	return err
}
