package dispatch

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/rewind"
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
	entries, ids := make([]rewind.Entry, len(attempt.way)), make([]engine.ID, len(attempt.way))
	for i, point := range attempt.way {
		entries[i] = rewind.Entry{Waited: point.waited, Order: i}
		if m := attempt.e.history.find(point.id); m != nil {
			e := &entries[i]
			if ids[i], e.Failed, e.Temporary = m.ID, m.Failed, m.Temporary; !m.Failed || m.Doubt {
				e.State = rewind.Stands
			}
		}
	}
	for i, s := range rewind.Rewind(entries, rewind.Cause{Reason: rewind.RetryOfBatch}).Steps {
		if entries[i].Failed && s.Fate == rewind.Stay && !mutant.Is(mutant.FinalRefusalRenewed) {
			final = append(final, ids[i])
		}
	}
	return final
}
