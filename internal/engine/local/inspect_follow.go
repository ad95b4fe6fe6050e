package local

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
)

// This file tells the index of the runs about their changes.

func (s source) FollowedSnapshot(q *engine.Query, details, closely bool) (_ views.Snapshot, m views.Moves, _ error) {
	var many chan<- struct{}
	if closely {
		many, m.AllInMemory = s.e.runsMoved, s.e.followMemory()
	}
	x, err := s.snapshot(q, details, func() {
		f := s.e.mu.flow
		m.Stored, m.Ended = f.Ledger.Moved.Stored.Take(many), f.Ledger.Moved.Ended.Take(many)
		if notes := f.LabeledRuns(); notes.AreTaken() {
			m.InMemory = notes.Take(many)
		}
	})
	return x, m, err
}

// followMemory notes all runs in memory, unless their changes are being noted. It reports whether it has done so.
func (e *Engine) followMemory() bool {
	e.mu.Lock()
	defer e.mu.endRead()
	f := e.mu.flow
	if f.LabeledRuns().AreTaken() {
		return false
	}
	f.LabeledRuns().Take(nil)
	for p := range e.requests {
		f.NoteLabels(p)
	}
	return true
}

func (s source) StopFollowing() {
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	f := s.e.mu.flow
	f.Ledger.Moved.Stored.Stop()
	f.Ledger.Moved.Ended.Stop()
	f.LabeledRuns().Stop()
}

// keepRunsIndexed applies the changes of runs to their index, so that a query finds only few.
func (e *Engine) keepRunsIndexed() {
	for {
		select {
		case <-e.quit:
			return
		case <-e.runsMoved:
			// After an error the next query builds the index again, and reports that error.
			_, _ = query(e, "for the index of runs", func() (any, error) { return nil, e.views.RefreshIndex() })
		}
	}
}
