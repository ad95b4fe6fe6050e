package workflow

import core "github.com/pawl-go/pawl/internal/rules/replay"

// operator redoes a run of order.go from any step, whenever the run is interrupted. The fields are deliberate faults.
type operator struct {
	leavesEffects  bool // a dropped effect is not undone
	dropsDoubt     bool // an action without an answer gets a new key
	trustsClosures bool // such an action keeps its key although other work may take its place
}

func (w *world) redo() {
	if w.operator == nil {
		return
	}
	run := w.load()
	steps := run.Steps()
	i := w.choose(len(steps) + 1)
	if i == len(steps) {
		return
	}
	unrecognizable := run.Unrecognizable(steps[i].Step)
	run.Redo(steps[i].Step, func(s *core.Step) bool {
		inDoubt := s.Kind != core.Sleep && !w.ended[s.Unique]
		if inDoubt && (!unrecognizable[s] || w.operator.trustsClosures) {
			return !w.operator.dropsDoubt
		}
		if !w.operator.leavesEffects && w.debts[s.Unique] != "" {
			w.debts[s.Unique] = "refunded"
		}
		return false
	})
	(&attempt{world: w, run: run}).save()
}
