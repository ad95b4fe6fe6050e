package local

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// beginUndos lets the scheduled undos enter the flow whose turn has come (internal/flow/undoorder.go). A long list
// yields to the chores.
func (e *Engine) beginUndos() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.mu.flow
	for n := 0; len(f.Turns.Due) > 0 && (n < flow.PerHold || !f.Ledger.Chores.Any()); n++ {
		id := f.Turns.Due[0]
		f.Turns.Due = f.Turns.Due[1:]
		if err := e.beginUndo(id); ledger.IsUnreadable(err) {
			e.postpone(err, id, func(f *flow.Flow) { f.Turns.Due = append(f.Turns.Due, id) })
		} else if err != nil {
			f.Turns.Due = append(f.Turns.Due, id)
			return err
		}
		e.shareMutex()
	}
	return nil
}

// beginUndo lets one undo enter the flow, unless something holds it up. mu is held, and released meanwhile.
func (e *Engine) beginUndo(id engine.ID) error {
	f := e.mu.flow
	p := f.Requests[id]
	waits := func() bool { return p != nil && p.Status == flow.Scheduled && p.Request.AwaitsTurn() }
	if !waits() {
		return nil
	}
	u, turn := p.Request.Undo, f.TurnOf(id)
	if other := f.Requests[u.Follows]; other != nil && other.Request.AwaitsTurn() && f.HoldsUp(other, p) {
		return nil
	}
	for seen := map[engine.ID]bool{}; turn.Passed < len(u.Awaits); turn.Passed++ {
		passed, err := e.visitOpen(u.Awaits[turn.Passed], engine.ID{}, seen, func(other *flow.Pending) bool {
			return waits() && (other == p || !f.HoldsUp(other, p))
		})
		if !passed {
			return err
		}
	}
	if err := e.usable(); err != nil || !waits() {
		return err
	}
	w := record.NewEncoder()
	defer w.Free()
	return e.arrive(w, p)
}

// visitOpen calls visit for an undo or a delegate that has not ended, and for an ended one goes through its aftermath. It returns
// false after an error, and as soon as visit does. Parent is the run that has delegated it, or zero if that is unknown. mu is held, and released
// between the calls of visit.
func (e *Engine) visitOpen(id, parent engine.ID, seen map[engine.ID]bool, visit func(*flow.Pending) bool) (bool, error) {
	if seen[id] {
		return true, nil
	}
	seen[id] = true
	p, err := e.find(id)
	if p == nil && err == nil {
		return e.visitAftermath(id, seen, visit)
	}
	if err != nil {
		return false, err
	}
	g := p.Request.Delegation
	stranger := p.Request.Undo == nil && (g == nil || !parent.IsZero() && g.For != parent) // its id was taken, or has become free
	return stranger || visit(p), nil
}

// visitAftermath is visitOpen for all that an ended run or delegate has left open.
func (e *Engine) visitAftermath(id engine.ID, seen map[engine.ID]bool, visit func(*flow.Pending) bool) (bool, error) {
	var ended *ledger.EndedRun
	var err error
	e.mu.without(func() { ended, err = e.ledger.EndedRunHead(id) })
	if ended == nil {
		return err == nil, err
	}
	for _, below := range ended.Aftermath {
		if more, err := e.visitOpen(below, id, seen, visit); !more {
			return false, err
		}
	}
	return true, nil
}

// addOpenUndos sets engine.Info.OpenUndos. mu is not held.
func (e *Engine) addOpenUndos(in *engine.Info) error {
	if in.Request.Method != engine.WorkflowMethod || !in.Status.Over() {
		return nil
	}
	e.mu.Lock()
	defer e.mu.endRead()
	_, err := e.visitAftermath(in.Request.ID, map[engine.ID]bool{}, func(p *flow.Pending) bool {
		in.OpenUndos = append(in.OpenUndos, p.Request.ID)
		return len(in.OpenUndos) < engine.OpenUndosLimit
	})
	return err
}
