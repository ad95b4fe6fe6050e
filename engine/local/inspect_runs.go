package local

import (
	"iter"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/report"
)

// sumUpStoredRuns makes flow.Flow.StoredRuns, unless the flow has it. Only one census is taken at a time.
func (e *Engine) sumUpStoredRuns() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.mu.flow
	if f.StoredRuns != nil {
		return nil
	}
	frozen, err := e.freezeLedger(func() bool { return e.mayBeStored(&engine.Query{Status: engine.StatusWaiting}) })
	if err != nil {
		return err
	}
	sum := flow.NewStoredRuns()
	f.StoredRuns = sum
	if frozen != nil {
		err = e.unlocked(func() error {
			defer frozen.close()
			return forEach(ledger.NewReader(frozen).Rows(e.lease.patience), func(row []byte) error { return e.sumUp(sum, row) })
		})
	}
	if sum.Complete(); err != nil {
		f.StoredRuns = nil
	}
	return err
}

func (e *Engine) sumUp(sum *flow.StoredRuns, row []byte) error {
	p, err := flow.DecodeStored(row)
	if p != nil && p.Suspended() {
		e.mu.Lock()
		defer e.mu.Unlock()
		sum.Found(p)
	}
	return err
}

// countUnwoken adds the overdue runs to a census that the sweep has not woken. No entry of ledger.Due is before firstDue.
func (e *Engine) countUnwoken(c *report.Census, firstDue int64) error {
	late, examined := c.At.Add(-report.OverdueAfter), 0
	if firstDue == 0 || firstDue > late.UnixNano() {
		return nil
	}
	for due, err := range e.ledger.Due(firstDue) {
		if examined++; err != nil || due.When.After(late) || examined > report.MostStored {
			return err
		}
		if due.Kind == ledger.RunWakes {
			c.Runs.Overdue++
		}
	}
	return nil
}

func (s source) EndedRow(id engine.ID) (*flow.Pending, error) {
	return s.e.lastRow(id)
}

func (s source) ResultsOf(join engine.ID) iter.Seq2[ledger.Result, error] {
	return s.e.ledger.Results(join)
}
