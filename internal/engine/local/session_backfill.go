package local

import (
	"cmp"
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A firing that was skipped for overlap, or canceled while it waited, has run no code, but keeps its id like any ended run. It gives that id up to a backfill.

// lookForSender is lookKeyed, but first frees the id of such a firing that a client makes again. mu is not held.
func (s *session) lookForSender(by engine.Attempt, r *engine.Request) (*found, error) {
	for isClient := by.ID.IsZero() && s.arrival == nil; ; {
		l, err := s.e.lookKeyed(r)
		if err != nil || !isClient || !l.isMadeUpBy(r) {
			return l, err
		}
		if err := s.e.freeFiring(r.ID, l.moves); err != nil {
			return nil, err
		}
	}
}

// isMadeUpBy reports whether l is a firing that has not begun, and r is another start for the same due time.
func (l *found) isMadeUpBy(r *engine.Request) bool {
	return l.isUnbegunFiring(r.Actor) && l.due.Equal(r.NotBefore) && l.StartToken != r.StartToken
}

// isUnbegunFiring reports whether l is the firing with the id of a run, and has ended before its code began.
func (l *found) isUnbegunFiring(run engine.Actor) bool {
	if _, due := engine.FiringOfRun(run); l.due.IsZero() || !l.due.Equal(due) {
		return false
	}
	isCanceledEarly := l.isCanceled() && l.Step == 1 && l.Attempts() == 0
	return l.Flags&record.FlagSkipped != 0 || isCanceledEarly || mutant.Is(mutant.BackfillRepeats)
}

func (l *found) isCanceled() bool {
	return l.Outcome != nil && l.Outcome.Failure != nil && l.Outcome.Failure.Is(engine.ErrCanceled)
}

// pastFirings answers engine.SubjectFirings. mu is not held.
func (e *Engine) pastFirings(ctx context.Context, workflow string, ids [][]byte) (all []engine.PastFiring, err error) {
	all = make([]engine.PastFiring, len(ids))
	for i := 0; i < len(ids) && err == nil; i++ {
		all[i], err = e.pastFiring(engine.Actor{Type: workflow, ID: string(ids[i])})
		err = cmp.Or(err, ctx.Err())
	}
	return all, err
}

// pastFiring relies on the counter that each id of a run leaves, since that counter outlasts Keep and a purge.
func (e *Engine) pastFiring(run engine.Actor) (_ engine.PastFiring, err error) {
	id, l := e.origin.RunID(run), &found{}
	var past engine.PastFiring
	var era uint64
	var keep time.Duration
	e.mu.read(func() {
		var open *flow.Pending
		if open, err = e.find(id); open != nil {
			past = engine.PastFiring{HasRun: true, IsOpen: true, StartToken: open.Request.StartToken}
		}
		era = e.mu.flow.Ledger.Eras.First(run.Type)
		keep = min(cmp.Or(e.mu.flow.KeepOfHosts(run.Type), engine.DefaultKeep), engine.DefaultKeep) // an earlier release may have had the default
	})
	if !past.HasRun && err == nil {
		err = e.lookRun(id, l)
	}
	if past.HasRun || err != nil {
		return past, err
	}
	hasHadRun := l.generation > 0
	if l.isUnbegunFiring(run) {
		hasHadRun = l.generation > era+1 // the counter includes the firing that has not begun
	} else if l.Outcome != nil {
		return engine.PastFiring{HasRun: true, Canceled: l.isCanceled(), StartToken: l.StartToken}, nil
	}
	_, due := engine.FiringOfRun(run)
	mayLackCounter := era > 0 && e.set.Now().Sub(due) >= cmp.Or(e.set.forgetIDs, keep) // format 43 has deleted each counter after Keep
	return engine.PastFiring{Unknown: hasHadRun || mayLackCounter}, nil
}

// freeFiring frees the id of a firing that has not begun, unless that id may have changed hands since the count of moves was read.
func (e *Engine) freeFiring(run engine.ID, moves uint32) error {
	_, err := operator{e: e}.locked(func(f *flow.Flow) (engine.Position, error) {
		if f.Ledger.Stored.Moves(run) != moves {
			return 0, nil
		}
		x, w := &ledger.Changes{}, record.NewEncoder()
		defer w.Free()
		x.RemoveEndedRun(run)
		w.Booked(&x.BookedOp)
		return e.recordOp(w, func(engine.Position) {
			f.ApplyBooked(&x.BookedOp)
			f.Ledger.Stored.Touch(run)
		})
	})
	return err
}
