package dispatch

import (
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A retry has another input for a recorded effect that has an undo. The attempt ends, the undo runs as a nested call, and the next attempt does
// the step anew. The record that sends the undo also spends the step's key, so a crash repeats neither.

// takeBackEffect sends that undo, if the attempt has ended for one. The attempt then waits for it as for any callee.
func (attempt *Attempt) takeBackEffect() {
	c := attempt.c
	c.mu.Lock()
	m := attempt.recall.takesBack
	isDue := m != nil && attempt.progress.Load().fault == nil
	c.mu.Unlock()
	if !isDue || !attempt.awaitLostAttempts() {
		return
	}
	p := &Wait{c: c, id: UndoID(m.ID), attempt: attempt, nested: true}
	c.mu.Lock()
	attempt.e.history.note(engine.Made{ID: p.id, Facts: &engine.StepFacts{Name: "the undo of " + m.name(), Residue: engine.LeftNothing, IsUndo: true}})
	c.addWait(p.id, p)
	attempt.out.Add(1)
	c.mu.Unlock()
	err := attempt.note(engine.Progress{TakeBack: m.ID})
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil {
		facts := *m.Facts
		facts.IsUndone, facts.HasUndo = true, false
		attempt.e.history.note(engine.Made{ID: m.ID, Failed: true, Facts: &facts})
		delete(attempt.progress.Load().named, m.ID.Hi)
		return
	}
	c.removeWait(p)
	attempt.returned()
	delete(attempt.e.history, p.id.Hi)
	if errors.Is(err, engine.ErrDeadlock) { // after any other error the attempt does not count
		attempt.progress.Load().fault = attempt.difference(m, "now has another input. Its undo cannot run, since it would have to wait for this method")
	}
}

// failedTakeBack returns the reason to stop a method whose undo of that kind has failed, or nil. The old effect may still stand then.
func (attempt *Attempt) failedTakeBack() *engine.Failure {
	if attempt.n == 1 {
		return nil
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	for _, m := range attempt.e.history {
		if m.Facts != nil && m.Facts.IsUndo && m.Failed && !attempt.accepts(engine.AcceptNew) {
			f := engine.Fail(engine.ErrBadState, "the method ran again with another input for an effect, and the undo "+m.ID.String()+" of that effect has failed")
			return engine.Hint{Fixes: []string{"Repair that undo, and then continue: " + command("resume", attempt.req) + " --accept new"}}.Put(f.Because(engine.Fail(codeDiffers, "")))
		}
	}
	return nil
}
