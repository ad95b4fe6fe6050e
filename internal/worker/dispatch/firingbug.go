package dispatch

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// isFixableFiring reports whether another release may simply run the attempt's firing again, after it has ended with f. That takes a
// bug of this release, and an attempt of which another one would repeat nothing. The engine decides whether the firing is still wanted.
func (attempt *Attempt) isFixableFiring(f *engine.Failure) bool {
	isFiring := attempt.req.Reminder != "" && attempt.req.Method != engine.WorkflowMethod
	if !isFiring || attempt.isOpaque() || attempt.repeats.Load() || f.RenewsNothing() {
		return false
	}
	return isPanic(f) || isMistake(f) || f.Is(engine.ErrBadState)
}
