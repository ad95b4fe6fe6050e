package local

import (
	"context"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
)

// This file has the decisions about the runs of workflows that need the ledger: when a run wakes, and whether its id is
// free. The rules are in internal/flow/workflow.go.

// wake lets p enter the flow again if it is a suspended run. p is in memory. mu is held.
func (e *Engine) wake(p *flow.Pending) error {
	if !p.Suspended() {
		return nil
	}
	_, err := e.recordProgress(record.OpWorkflow, e.mu.flow.WakeOp(p))
	return err
}

// wakeRun does the work for an entry of ledger.Due of the kind RunWakes. The wake removes the entry.
func (s sweeper) wakeRun(due *ledger.DueEntry) error {
	outdated := false
	_, err := s.locked(func(*flow.Flow) (engine.Position, error) {
		p, err := s.e.find(due.ID)
		outdated = p == nil || !p.WakesAt().Equal(due.When)
		if outdated || err != nil {
			return 0, err
		}
		if p, err = s.e.takeIn(p); err != nil {
			return 0, err
		}
		return 0, s.e.wake(p)
	})
	if !outdated || err != nil {
		return err
	}
	x := &ledger.Changes{}
	x.RemoveRunEntry(due)
	return s.book(x)
}

// putBackSurplus moves the runs to disk that have woken or started without room. mu is held.
func (e *Engine) putBackSurplus(time.Time) (time.Duration, error) {
	f := e.mu.flow
	for range len(f.Woken.Surplus) {
		if len(f.Woken.Surplus) == 0 { // the mutex was shared
			break
		}
		p := f.Woken.Surplus[0]
		if op := f.PutBackOp(p); op != nil {
			if err := e.putBack(op); err != nil {
				return 0, err
			}
		} else if p.Status == flow.InFlow && p.Worker == nil {
			f.DeliverLine(p.Actor)
		}
		f.Woken.Surplus[0], f.Woken.Surplus = nil, f.Woken.Surplus[1:]
		e.shareMutex()
	}
	return never, nil
}

func (e *Engine) putBack(op *record.ProgressOp) error {
	if err := e.usable(); err != nil {
		return err
	}
	w := record.NewEncoder()
	defer w.Free()
	w.Progress(record.OpWorkflow, op)
	_, err := e.recordOp(w, func(at engine.Position) { e.mu.flow.ApplyProgress(w, at) })
	return err
}

// lookRun completes what lookKeyed knows of a run that is not open. The ledger alone says whether its id is taken.
func (e *Engine) lookRun(id engine.ID, l *found) (err error) {
	if l.generation, err = e.ledger.Generation(id); l.generation == 0 {
		return err
	}
	ended, err := e.ledger.EndedRun(id)
	if ended != nil {
		l.EndedRecord, l.due = *e.recordOfRun(ended), ended.Request.NotBefore
	}
	return err
}

// endedRun returns the outcome of a run that still has its id, or nil. mu is not held.
func (e *Engine) endedRun(id engine.ID) (*views.EndedRecord, error) {
	x, err := e.ledger.EndedRun(id)
	return e.recordOfRun(x), err
}

// resultOfRun is endedRun, but also finds the result that is held for the starters of a run. mu is not held.
func (e *Engine) resultOfRun(id engine.ID) (*views.EndedRecord, error) {
	if ended, err := e.endedRun(id); ended != nil || err != nil {
		return ended, err
	}
	x, err := e.ledger.HeldResult(id)
	return e.recordOfRun(x), err
}

// recordOfRun returns the outcome of an ended run, or nil for nil.
func (e *Engine) recordOfRun(x *ledger.EndedRun) *views.EndedRecord {
	if x == nil {
		return nil
	}
	ended := &views.EndedRecord{At: engine.Position(e.last.Load()), Ending: x.Ending}
	ended.StartToken = x.Request.StartToken // an ending of format 46 lacks the token
	return ended
}

// EndedRun implements views.Source.
func (s source) EndedRun(id engine.ID) (*ledger.EndedRun, error) { return s.e.ledger.EndedRun(id) }

// EndedRunHead implements views.Source.
func (s source) EndedRunHead(id engine.ID) (*ledger.EndedRun, error) {
	return s.e.ledger.EndedRunHead(id)
}

// EndedRuns implements views.Source.
func (s source) EndedRuns(ctx context.Context) iter.Seq2[*ledger.EndedRun, error] {
	return s.e.ledger.EndedRuns(ctx)
}

// RowsSavedIn implements views.Source. Only the saver and the historian call it, which the store outlasts.
func (s source) RowsSavedIn(first, last engine.Position) (map[engine.ID]engine.Position, error) {
	return s.e.st.RowsSavedIn(first, last)
}

// awaitSuspension lets a run that waits in memory go to disk, which its worker does when the purge pauses the actor. It
// gives up after 5 s, since a run with threads of its own cannot leave memory. mu is held, and released meanwhile.
func (e *Engine) awaitSuspension(ctx context.Context, a engine.Actor) {
	const pause, pauses = 5 * time.Millisecond, 1000
	id := e.origin.RunID(a)
	for i := 0; i < pauses && ctx.Err() == nil; i++ {
		p := e.mu.flow.Requests[id]
		if p == nil || !p.WaitsInMemory(e.set.Now()) || !p.Runs() {
			return
		}
		if i == 0 {
			e.mu.flow.TellPause(p.Actor)
		}
		e.mu.without(func() { time.Sleep(pause) })
	}
}

// purgeRun cancels the suspended run of an actor, if there is one. mu is held, and released meanwhile.
func (e *Engine) purgeRun(a engine.Actor) error {
	p, err := e.find(e.origin.RunID(a))
	if p == nil || !p.Suspended() {
		return err
	}
	if p, err = e.takeIn(p); err != nil {
		return err
	}
	return e.purgeOne(p)
}

// addRun adds the run of an actor to ids if that is open, or if the next run is about to start. It looks for an open run twice, since
// the next run may start in between.
func (o operator) addRun(ids []engine.ID, a engine.Actor) (_ []engine.ID, err error) {
	id, holds := o.e.origin.RunID(a), false
	look := func(p *flow.Pending) { holds = p.Status != flow.Failed && p.Request.IsRun() }
	if err = (sweeper{o}).look(id, look); !holds && err == nil {
		_, holds, err = o.e.awaitsNextRun(id)
	}
	if !holds && err == nil {
		err = sweeper{o}.look(id, look)
	}
	if holds {
		ids = append(ids, id)
	}
	return ids, err
}

// addJoinsOfRun counts the delegates for which a run waits. mu is not held.
func (e *Engine) addJoinsOfRun(in *engine.Info, links bool, now time.Time) error {
	counted := 0
	for i := range in.Waits {
		w := &in.Waits[i]
		if w.Join.IsZero() {
			continue
		}
		w.Tally = &engine.Tally{}
		if err := e.countDelegates(w.Join, w.Tally, links); err != nil {
			return err
		}
		in.Tally, in.Why = w.Tally, in.Explain(now)
		if counted++; counted == engine.TallyLinks { // each count reads the ledger
			break
		}
	}
	return nil
}
