package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// remains are the entries of the ledger that an ended run has left.
type remains struct {
	ended    *ledger.EndedRun // nil after a purge
	next     uint64           // the generation of the next run with its id
	workflow string           // empty if that generation has to stay
}

// readRemains returns the remains of a run as they are at the return. mu is held, and released meanwhile.
func (e *Engine) readRemains(id engine.ID) (r remains, err error) {
	stored := &e.mu.flow.Ledger.Stored
	for outdated := true; outdated && err == nil; {
		moves := stored.Moves(id)
		err = e.unlocked(func() (err error) {
			if r.ended, err = e.ledger.EndedRun(id); err == nil {
				r.next, r.workflow, err = e.ledger.GenerationOfRun(id)
			}
			return err
		})
		outdated = moves != stored.Moves(id)
	}
	if r.workflow == "" && r.ended != nil && r.ended.Request.IsRun() {
		r.workflow = r.ended.Request.Actor.Type
	}
	return r, err
}

// lapseRun frees the id of an ended run whose time is over, and removes all that the run has left. After a purge the id may
// belong to a later run. If that run is open, its end writes the generation again.
func (s sweeper) lapseRun(due *ledger.DueEntry) error {
	if err := s.e.doChores(); err != nil { // they report the offers of the run, which a later run must not get
		return err
	}
	_, err := s.locked(func(f *flow.Flow) (engine.Position, error) {
		r, err := s.e.readRemains(due.ID)
		if err != nil {
			return 0, err
		}
		x := &ledger.Changes{}
		if x.RemoveRunEntry(due); r.ended != nil && r.ended.Lapses().After(due.When) {
			return s.e.recordBooked(x)
		}
		if r.ended != nil {
			x.RemoveEndedRun(due.ID)
		}
		if r.workflow != "" && s.e.mayWrite(record.OpRuns) {
			f.Ledger.Eras.Forget(due.ID, r.workflow, r.next, s.e.set.Now(), x)
		}
		return s.e.recordBooked(x)
	})
	return err
}

// holdEras records that a backup is taken (ledger.Eras). The backup goes on after an error, since a full disk must not prevent it.
func (e *Engine) holdEras() {
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.mu.flow
	if !f.Live || e.usable() != nil || !f.Ledger.Runs.Any() || !e.mayWrite(record.OpRuns) {
		return
	}
	x := f.Ledger.Eras.BeforeBackup(e.set.Now())
	if x.Entries == nil {
		return
	}
	if _, err := e.recordBooked(x); err != nil {
		e.again.Warn("local engine: runs that start again after a restore of this backup may get new idempotency keys", "error", err)
	}
}

// SkipFirstEra does what the lapse of a workflow's first run does. A simulation gets the generations of an old application that way.
func (e *Engine) SkipFirstEra(workflow string) error {
	_, err := operator{e: e}.locked(func(f *flow.Flow) (engine.Position, error) {
		x := &ledger.Changes{}
		f.Ledger.Eras.Forget(engine.ID{}, workflow, 1, e.set.Now(), x)
		return e.recordBooked(x)
	})
	return err
}
