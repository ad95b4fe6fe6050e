package local

import (
	"cmp"
	"errors"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
	"github.com/pawl-go/pawl/internal/report"
)

// sumUpStoredRuns completes flow.Flow.StoredRuns for the first census. Only one census is taken at a time.
func (e *Engine) sumUpStoredRuns() (err error) {
	e.mu.Lock()
	defer e.mu.endRead()
	f, sum := e.mu.flow, &e.mu.flow.StoredRuns
	if sum.Follows() {
		return nil
	}
	isWhole := false
	defer func() { // also after a panic
		if !isWhole {
			sum.Follow(false)
		}
	}()
	var retrying []engine.ID
	if sum.Follow(true); sum.Unknown {
		retrying, err = e.recountStoredRuns(sum)
	} else if sum.Counts.Retrying > 0 {
		err = e.unlocked(func() (err error) {
			retrying, err = e.listRetrying()
			return err
		})
	}
	for i := 0; i < len(retrying) && err == nil; i++ {
		var p *flow.Pending
		if p, err = e.find(retrying[i]); p != nil && f.Requests[retrying[i]] == nil {
			sum.NoteFailing(p)
		}
		e.shareMutex()
	}
	isWhole = err == nil
	return err
}

// listRetrying returns up to flow.MostFailing of the stored runs that retry. mu is not held.
func (e *Engine) listRetrying() (ids []engine.ID, _ error) {
	for id, err := range e.ledger.Retrying(e.lease.patience) {
		if err != nil || len(ids) == flow.MostFailing {
			return ids, err
		}
		ids = append(ids, id)
	}
	return ids, nil
}

// recountStoredRuns reads all rows of data that came without counts, and returns what listRetrying would. mu is held, and
// released meanwhile.
func (e *Engine) recountStoredRuns(sum *flow.StoredRuns) (retrying []engine.ID, _ error) {
	frozen, err := e.freezeLedger(func() bool { return e.mayBeStored(&engine.Query{Status: engine.StatusWaiting}) })
	if sum.Counts, sum.PutBack, sum.Held = (report.RunCounts{}), 0, nil; frozen != nil {
		err = e.unlocked(func() error {
			defer frozen.close()
			return forEach(ledger.NewReader(frozen).Rows(e.lease.patience), func(row []byte) error {
				p, err := flow.DecodeStored(row)
				if p == nil || !p.Suspended() {
					return err
				}
				if p.Setback != nil && len(retrying) < flow.MostFailing {
					retrying = append(retrying, p.Request.ID)
				}
				e.mu.Lock()
				defer e.mu.endRead()
				sum.Count(p, 1)
				return nil
			})
		})
	}
	sum.Unknown = err != nil
	return retrying, err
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
		if due.Kind == ledger.RunWakes && !due.Held {
			c.Runs.Overdue++
			c.AddUnwoken(due.Type, 1, due.When)
		}
	}
	return nil
}

func (s source) KeepsRuns(typ string) (bool, error) {
	var isActorType, stored, mayHaveEnded bool
	s.e.mu.read(func() {
		f := s.e.mu.flow
		isActorType = len(f.Placement.Hosts[typ]) > 0 && !f.IsWorkflow(typ)
		stored, mayHaveEnded = f.StoredRuns.Counts != report.RunCounts{} || f.StoredRuns.PutBack > 0, f.Ledger.Due.Next() != 0 // each ended run has the time of its lapse there
	})
	if isActorType || stored || !mayHaveEnded {
		return stored && !isActorType, nil
	}
	return s.e.ledger.AnyEndedRun()
}

// endedRunsAtOnce is the number of ended runs for which IndexEndedRuns holds up checkpoints.
const endedRunsAtOnce = 10_000

func (s source) IndexEndedRuns() error {
	e := s.e
	if err := e.enterRead(); err != nil {
		return err
	}
	defer e.reads.Done()
	rules := e.views.IndexRules(e.origin)
	isBuilt, err := runindex.IsBuilt(e.st.DB, rules)
	for !isBuilt && err == nil {
		isBuilt, err = e.indexSomeEndedRuns(rules)
	}
	return err
}

func (e *Engine) indexSomeEndedRuns(rules runindex.Rules) (isBuilt bool, _ error) {
	end, err := e.excludeCheckpoints(e.lease.patience)
	if err != nil {
		return false, err
	}
	defer end()
	if err := cmp.Or(e.lease.patience.Err(), e.st.Healthy(), e.st.RoomFor(e.set.checkpointBytes)); err != nil {
		return false, err
	}
	return runindex.Build(e.st.DB, endedRunsAtOnce, rules)
}

func (s source) Workflows() (names []string) {
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	for typ := range s.e.mu.flow.Placement.Hosts {
		if s.e.mu.flow.IsWorkflow(typ) {
			names = append(names, typ)
		}
	}
	return names
}

func (s source) EndedRow(id engine.ID) (*flow.Pending, error) {
	return s.e.lastRow(id)
}

func (s source) ResultsOf(join engine.ID) iter.Seq2[ledger.Result, error] {
	return s.e.ledger.Results(join)
}

// savedRun answers engine.SubjectSaved. A run on disk stays there.
func (e *Engine) savedRun(id engine.ID) (*engine.SavedRun, error) {
	complete, err := e.beginSaving(id)
	if err != nil {
		return nil, err
	}
	return complete(e.origin), nil
}

func (e *Engine) beginSaving(id engine.ID) (func(engine.Origin) *engine.SavedRun, error) {
	e.mu.Lock()
	defer e.mu.endRead()
	switch p, err := e.find(id); {
	case err != nil:
		return nil, err
	case p == nil || !p.Request.IsRun():
		return nil, &engine.Error{Code: engine.ErrNotFound, Invocation: id.String(), Err: errors.New("only an open or parked run of a workflow can be saved")}
	default:
		return e.mu.flow.Save(p, true), nil
	}
}
