package local

import (
	"context"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/internal/httpapi/view"
)

// mostExplained is the number of invocations of a list whose undos are described with their actions.
const mostExplained = 5

// owedBy returns the undos of each invocation and of its callees, in the order in which they would be sent.
func (e *Engine) owedBy(ctx context.Context, ids []engine.ID) ([][]report.Owed, error) {
	all, explained := make([][]report.Owed, len(ids)), 0
	for i, id := range ids {
		e.mu.Lock()
		p, err := e.find(id)
		undos := e.undosBelow(p, nil)
		e.mu.Unlock()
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

// undosBelow appends the undos of the callees of p, and then its own. p may be nil. mu is held, with rests.
func (e *Engine) undosBelow(p *pending, list []*engine.Request) []*engine.Request {
	if p == nil || p.status == failed { // a tell that has failed has sent them
		return list
	}
	for c := range e.awaited(p) {
		if c.nested() && c.req.Undo == nil {
			list = e.undosBelow(c, list)
		}
	}
	return append(list, p.undosAt(&engine.Outcome{Failure: &engine.Failure{}})...)
}
