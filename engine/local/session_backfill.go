package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// A firing that was skipped for overlap has run no code, but keeps its id like any ended run. It gives that id up to a backfill.

// lookForSender is lookKeyed, but first frees the id of a skipped firing that a client makes again. mu is not held.
func (s *session) lookForSender(by engine.Attempt, r *engine.Request) (*found, error) {
	for isClient := by.ID.IsZero() && s.arrival == nil; ; {
		l, err := s.e.lookKeyed(r)
		if err != nil || !isClient || !l.isMadeUpBy(r) {
			return l, err
		}
		if err := s.e.freeSkipped(r.ID, l.moves); err != nil {
			return nil, err
		}
	}
}

// isMadeUpBy reports whether l is a skipped firing, and r is another start for the same due time.
func (l *found) isMadeUpBy(r *engine.Request) bool {
	isSkipped := l.Flags&record.FlagSkipped != 0 || mutant.Is(mutant.BackfillRepeats)
	return isSkipped && !l.due.IsZero() && l.due.Equal(r.NotBefore) && l.StartToken != r.StartToken
}

// freeSkipped frees the id of a skipped firing, unless that id may have changed hands since the count of moves was read.
func (e *Engine) freeSkipped(run engine.ID, moves uint32) error {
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
