package dispatch

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// A refusal that an effect or a wait has followed is final (docs/internals/books.md, rule 2): the code has acted on the
// refusal, so the next attempt has to find it again. This file applies the rule to a method's retry, and the engine to its
// resume. For the runs of workflows, package replay decides.

// waypoint is an action, a call made once or a note that an attempt has come to, or a question for which a method has waited.
type waypoint struct {
	id     engine.ID
	waited bool
}

// finalRefusals returns the failed entries that the attempt's request for a retry does not renew. A method without a
// later refusal has none: a batch that asks for a retry because of its first item would never end.
func (attempt *Attempt) finalRefusals() (final []engine.ID) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	followed, renewsLater := false, false
	for _, point := range slices.Backward(attempt.way) {
		m := attempt.e.history.find(point.id)
		switch {
		case m == nil || !m.Failed:
		case followed && !m.Temporary:
			final = append(final, m.ID)
		default:
			renewsLater = true
		}
		followed = followed || point.waited || m != nil && (!m.Failed || m.Doubt)
	}
	if !renewsLater || mutant.Is(mutant.FinalRefusalRenewed) {
		return nil
	}
	return final
}
