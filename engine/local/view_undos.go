package local

import (
	"context"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/internal/httpapi/view"
)

// mostExplained is the number of invocations of a list whose undos are described with their actions.
const mostExplained = 5

// owedBy returns the undos of each invocation, its callees and its delegates, in the order in which they would be sent.
func (e *Engine) owedBy(ctx context.Context, ids []engine.ID) ([][]report.Owed, error) {
	all, explained := make([][]report.Owed, len(ids)), 0
	for i, id := range ids {
		var undos []*engine.Request
		err := e.walkBelow(id, func(p *pending, _ string) {
			undos = append(undos, p.undosAt(&engine.Outcome{Failure: &engine.Failure{}})...)
		})
		if err != nil {
			return nil, err
		}
		for _, u := range undos {
			all[i] = append(all[i], report.Owed{Undo: report.UndoOf(u, view.JSON(u.Payload)), Of: u.Undo.Of.String(), Deferred: u.Undo.When == engine.UndoDeferred})
		}
		if undos != nil && explained < mostExplained {
			if h, err := e.history(ctx, id); err == nil { // else they stay without their actions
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
		if err := e.walkBelow(id, func(_ *pending, path string) { reach[path]++ }); err != nil {
			return nil, err
		}
	}
	delete(reach, "")
	return reach, nil
}

// walkBelow calls visit under the mutex for the callees and the delegates of an invocation, to any depth, and then
// for the invocation. Path is that of report.Reach.
func (e *Engine) walkBelow(id engine.ID, visit func(p *pending, path string)) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	p, err := e.find(id)
	if err != nil {
		return err
	}
	return e.visitBelow(p, "", visit)
}

// visitBelow is walkBelow for p, which may be nil. mu is held, with rests.
func (e *Engine) visitBelow(p *pending, path string, visit func(*pending, string)) (err error) {
	if p == nil || p.status == failed { // a tell that has failed has sent its undos
		return nil
	}
	for c := range e.awaited(p) {
		if err == nil && c.nested() && c.req.Undo == nil {
			err = e.visitBelow(c, report.Below(path, "call", c.req), visit)
		}
	}
	var ids []byte
	if err == nil && p.join() != nil {
		join := idKey(p.req.After.Question)
		err = e.unlocked(func() (err error) {
			ids, err = e.booked(mapDelegates, join)
			return err
		})
	}
	for delegates := record.UnpackIDs(ids); err == nil && len(delegates) > 0; delegates = delegates[1:] {
		var d *pending
		if d, err = e.find(delegates[0]); d != nil && d.req.Delegation != nil {
			err = e.visitBelow(d, report.Below(path, "delegate", d.req), visit)
		}
		e.rest()
	}
	if err == nil {
		visit(p, path)
	}
	return err
}
