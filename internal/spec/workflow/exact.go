package workflow

import (
	"time"

	core "github.com/pawl-go/pawl/internal/rules/replay"
)

// fitsWithoutEarlySteps is the dry pass of a replay. It holds each early step, and has no effect.
func (w *world) fitsWithoutEarlySteps(p program) bool {
	a := &attempt{world: w, run: w.load(), isDry: true}
	a.run.EarlySteps = core.HeldForGood
	for p(a, true); a.stoppedBy == nil; {
		next, err := a.run.Next(core.Idle, func() time.Time { return time.Unix(1, 0) })
		if next == nil {
			return err == nil && a.run.Finish() == nil
		}
		a.goOn(next.Owner.(*openStep))
	}
	return false
}
