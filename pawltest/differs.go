package pawltest

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// build stands for one code. A scenario can bring other code with another worker, or with Component.Restart.
type build struct {
	worker   *Component
	restarts int
}

// noteBuild records the code with which an attempt begins. mu is held.
func (w *World) noteBuild(attempt *dispatch.Attempt, c *Component) {
	if attempt.Run() == nil {
		return
	}
	id, present := attempt.Request().ID, build{c, c.restarts}
	if before, begun := w.mu.onlyBuild[id]; begun && before != present {
		present = build{}
	}
	w.mu.onlyBuild[id], w.mu.hasRuns = present, true
}

// failIfNotDeterministic fails an exploration if a run is parked because its replay is nondeterministic on the code that has written its
// record. The checks of the scenario might not notice the parked run.
func (w *World) failIfNotDeterministic(run *attempt, why *engine.Failure) {
	w.mu.Lock()
	unchanged := w.mu.onlyBuild[run.ID] != build{}
	w.mu.Unlock()
	if _, differs := why.DiffersAt(); differs && unchanged && w.cfg.explores {
		w.giveUp("the workflow of %s is not deterministic: a replay of the same code did not match the run's recorded steps. "+
			"Run go tool pawlvet ./... to find the usual causes, such as time.Now or a range over a map", run.Actor)
	}
}

// failIfHeld fails an exploration if a method stops after an effect. In production its actor would wait for a fix or an operator.
func (w *World) failIfHeld(run *attempt, why *engine.Failure) {
	if why.Holds() && w.cfg.explores {
		_, fixes := wording.Explain(engine.HintOn(why), why.Message)
		w.said.keep(fmt.Sprintf("%s has stopped: %s\n%s", nameOf(run.Request), why.Text(), fixes), true) // Errorf would name a line of the dispatcher
		w.client.cancel()
	}
}
