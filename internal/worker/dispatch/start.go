package dispatch

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Start sends a tell of a method now, so that the code can wait for its result. A key keeps a retry from repeating it. Its record also has the
// result of an action, by which the tell is an effect that stands.
func (attempt *Attempt) Start(ctx context.Context, call Call) (engine.ID, error) {
	if call.AtOnce = true; !attempt.remembers() {
		return attempt.Tell(ctx, call)
	}
	if err := attempt.BeforeEffect(call.Declared, shielded(ctx)); err != nil {
		return engine.ID{}, err
	}
	step := engine.ActionID(attempt.req.Keys(), attempt.req.Step, attempt.nameOfCall(&call))
	if call.Key == "" && call.Method != engine.WorkflowMethod { // the id of a run is its key
		call.Key = step.String()
	}
	isNew := attempt.noteStart(step, &call)
	id, err := attempt.Tell(ctx, call)
	if err != nil && isNew {
		attempt.forgetStart(step)
	}
	return id, err
}

// noteStart adds that result to the attempt's next record, and returns true, unless an earlier attempt has recorded it.
func (attempt *Attempt) noteStart(step engine.ID, call *Call) (isNew bool) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	attempt.way = append(attempt.way, waypoint{id: step})
	if attempt.e.history.reach(step) != nil {
		return false
	}
	attempt.saveReads()
	g, name, now := attempt.progressing(), fmt.Sprintf("start %s.%s", call.To.Type, call.Method), time.Now()
	g.unsure = append(g.unsure, engine.Result{ID: step, Name: name, Lasts: attempt.e.actor.typ.HasFields, Ended: now})
	attempt.e.history.note(engine.Made{ID: step, Result: &engine.Outcome{}, When: now, Facts: &engine.StepFacts{Name: name, Lasts: true}})
	return true
}

// forgetStart takes back noteStart for a tell that was refused.
func (attempt *Attempt) forgetStart(step engine.ID) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	g := attempt.progress.Load()
	g.unsure = slices.DeleteFunc(g.unsure, func(r engine.Result) bool { return r.ID == step })
	attempt.way = slices.DeleteFunc(attempt.way, func(p waypoint) bool { return p.id == step })
	delete(attempt.e.history, step.Hi)
}
