package dispatch

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// SendHeldStart sends the start of a run that a method holds for its outcome, since a wait for that run would find none before.
// The method's other tells stay held. A retry of the method repeats the start, which then finds its own run.
func (attempt *Attempt) SendHeldStart(run engine.ID) error {
	starts := slices.DeleteFunc(attempt.Held(), func(r *engine.Request) bool { return r.ID != run || r.Delegation != nil })
	if len(starts) == 0 || attempt.Check() != nil { // after the end of the method, its outcome decides on the start
		return nil
	}
	if err := attempt.repeat(); err != nil {
		return err
	}
	if _, err := attempt.record(&engine.Effects{Requests: starts}); err != nil {
		return about(err, starts[0])
	}
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	attempt.mu.held = slices.DeleteFunc(slices.Clone(attempt.mu.held), func(r *engine.Request) bool { return slices.Contains(starts, r) })
	return nil
}
