package local

import (
	"context"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/report"
)

// mostExplained is the number of invocations of a list whose undos are described with their actions.
const mostExplained = 5

// owedBy returns the undos of each invocation, its callees and its delegates, in the order in which they would be sent.
func (e *Engine) owedBy(ctx context.Context, ids []engine.ID) ([][]report.Owed, error) {
	all, explained := make([][]report.Owed, len(ids)), 0
	for i, id := range ids {
		var undos []*engine.Request
		err := e.walkBelow(id, func(p *flow.Pending, _ string) {
			undos = append(undos, p.UndosAt(&engine.Outcome{Failure: &engine.Failure{}})...)
		})
		if err != nil {
			return nil, err
		}
		for _, u := range undos {
			all[i] = append(all[i], report.Owed{Undo: report.UndoOf(u), Of: u.Undo.Of.String(), Deferred: u.Undo.When == engine.UndoDeferred})
		}
		if undos != nil && explained < mostExplained {
			if h, err := e.views.History(ctx, id); err == nil { // else they stay without their actions
				h.Explain(all[i])
			}
			explained++
		}
	}
	return all, nil
}

// reachOf counts the callees and the delegates that end with some invocations.
func (e *Engine) reachOf(ids []engine.ID) (reach report.Reach, _ error) {
	reach = report.Reach{}
	for _, id := range ids {
		if err := e.walkBelow(id, func(_ *flow.Pending, path string) { reach[path]++ }); err != nil {
			return nil, err
		}
	}
	delete(reach, "")
	return reach, nil
}

// walkBelow calls visit under the mutex for the callees and the delegates of an invocation, to any depth, and then
// for the invocation. Path is that of report.Reach.
func (e *Engine) walkBelow(id engine.ID, visit func(p *flow.Pending, path string)) error {
	e.mu.Lock()
	defer e.mu.endRead()
	p, err := e.find(id)
	if err != nil {
		return err
	}
	return e.visitBelow(p, "", visit)
}

// visitBelow is walkBelow for p, which may be nil. mu is held, and shared meanwhile.
func (e *Engine) visitBelow(p *flow.Pending, path string, visit func(*flow.Pending, string)) (err error) {
	if p == nil || p.Status == flow.Failed { // a tell that has failed has sent its undos
		return nil
	}
	for c := range e.awaited(p) {
		if err == nil && c.Nested() && c.Request.Undo == nil {
			err = e.visitBelow(c, report.Below(path, "call", c.Request), visit)
		}
	}
	var delegates []engine.ID
	for joins := p.OpenJoins(); err == nil && len(joins) > 0; joins = joins[1:] {
		err = e.unlocked(func() error {
			more, err := e.ledger.Delegates(joins[0])
			delegates = append(delegates, more...)
			return err
		})
	}
	for ; err == nil && len(delegates) > 0; delegates = delegates[1:] {
		var d *flow.Pending
		if d, err = e.find(delegates[0]); d != nil && d.Request.Delegation != nil && !d.Request.Shielded {
			err = e.visitBelow(d, report.Below(path, "delegate", d.Request), visit)
		}
		e.shareMutex()
	}
	if err == nil {
		visit(p, path)
	}
	return err
}

func (s source) AddWaits(in *engine.Info, links bool) error {
	e := s.e
	if err := e.addDelegates(in, links); err != nil {
		return err
	}
	if err := e.addPassedOver(in); err != nil || !links {
		return err
	}
	return e.addUntakenRequest(in)
}

// addDelegates adds the delegates to the tally of an invocation that waits for many. With links it names some
// that have not ended, for which it may have to look at all. mu is not held.
func (e *Engine) addDelegates(in *engine.Info, links bool) error {
	if in.Tally == nil {
		return e.addJoinsOfRun(in, links, e.set.Now())
	}
	err := e.countDelegates(in.Request.After.Question, in.Tally, links)
	in.Why = in.Explain(e.set.Now())
	return err
}

// countDelegates is addDelegates for one join.
func (e *Engine) countDelegates(join engine.ID, shown *engine.Tally, links bool) error {
	t, err := e.ledger.JoinCount(join)
	if t == nil {
		return err
	}
	shown.Answered, shown.Failed, shown.Failures = shown.Answered+t.Ended, shown.Failed+t.Failed, append(shown.Failures, t.Failures...)
	shown.All, shown.Total = t.All, t.Total
	if !links {
		return nil
	}
	ids, err := e.ledger.Delegates(join)
	if err != nil {
		return err
	}
	var open []engine.Link
	e.mu.Lock()
	defer e.mu.endRead()
	for ; len(ids) > 0 && len(open) < min(t.Delegates-t.Ended, engine.TallyLinks); ids = ids[:len(ids)-1] {
		id := ids[len(ids)-1] // the last ones tend to end last
		p, err := e.find(id)
		if err != nil {
			return err
		}
		if p != nil && p.DelegateOf(join) {
			open = append(open, engine.Link{Name: p.Request.Delegation.Name, Delegate: id})
		}
		e.shareMutex()
	}
	slices.Reverse(open)
	shown.Open = append(shown.Open, open...)
	return nil
}
