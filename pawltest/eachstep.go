package pawltest

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

// One schedule of Explore has each run replayed after each of its steps. It has no failures and no successors: the schedules
// with a death replay too, but the limits may leave them out. The clock stands still, since a bubble has one clock for the code and
// for Pawl's deadlines.

// replaysMark follows the seed in the text of that schedule.
const replaysMark = "+replays"

var _ probe.Replaying = observer{}

// OnTestReplay implements probe.Replaying.
func (o observer) OnTestReplay() func(engine.ID) {
	if !o.w.plan.replays {
		return nil
	}
	return func(run engine.ID) { o.w.dueReplays.Store(run, true) }
}

// onlyRestsForReplay reports whether effects say that an attempt, which may be nil, has ended in order to be replayed.
func (w *World) onlyRestsForReplay(run *attempt, e *engine.Effects) bool {
	if run == nil || e.Progress == nil || e.Progress.Idle != engine.Rests {
		return false
	}
	_, due := w.dueReplays.Load(run.ID)
	return due
}

// replayHints returns the hint for a scenario that has failed with replays after each step.
func replayHints(events []event) []string {
	if !slices.ContainsFunc(events, func(e event) bool { return e.replayed }) {
		return nil
	}
	return []string{"this schedule replays each workflow after each step. The function must take the same steps each time, " +
		"and must have its side effects only in pawl.Act."}
}
