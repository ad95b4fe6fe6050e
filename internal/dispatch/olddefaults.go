package dispatch

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/rewind"
)

// Two defaults are unsafe, and stay because released programs rely on them. Each logs a warning when it takes effect. The
// warnings have no [LogMistake], since a program can have right results with either default, and its tests must keep passing.

// warnOfUndoneBug warns if a panic or a mistake ends an invocation that has undos.
func (attempt *Attempt) warnOfUndoneBug(f *engine.Failure) {
	if !isBug(f) {
		return
	}
	attempt.c.mu.Lock()
	hasUndos := attempt.e.d.Undos
	attempt.c.mu.Unlock()
	if hasUndos {
		attempt.c.log.Warn("a bug sends the undos of an invocation. To park it instead, declare the workflow as checked, or give the type ParkOnPanic",
			"actor", attempt.req.Actor, "method", attempt.req.Method, "invocation", attempt.req.ID)
	}
}

// warnOfRenewedRefusal warns if the first retry of an invocation renews a final refusal. kept are those that it does not renew.
func (attempt *Attempt) warnOfRenewedRefusal(kept []engine.ID) {
	if attempt.n > 1 || attempt.run != nil && attempt.run.Checked() {
		return
	}
	var final []engine.ID
	if attempt.run == nil {
		final = attempt.finalRefusals(rewind.Retry)
	} else {
		whole, _ := attempt.run.loadTrail() // as in Run.finalRefusals
		for id, isFinal := range whole.Refusals() {
			if isFinal {
				final = append(final, id)
			}
		}
	}
	if slices.ContainsFunc(final, func(id engine.ID) bool { return !slices.Contains(kept, id) }) {
		attempt.c.log.Warn("a retry repeats a refused action that an effect has followed. If that effect was its fallback, both may happen: use a checked workflow",
			"actor", attempt.req.Actor, "method", attempt.req.Method, "invocation", attempt.req.ID)
	}
}
