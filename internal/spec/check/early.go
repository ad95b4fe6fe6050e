package check

import "github.com/pawl-go/pawl/internal/spec"

// dependsOn returns the record that must be committed before the next attempt of q begins; 0 for
// none. actionsOnly is true if its method touches the outside world only in actions.
func (c *Checker) dependsOn(q *spec.Message, actionsOnly bool) uint64 {
	rests, atOnce := c.rests[q.ID], q.Kind == spec.Nested && q.Step == 1 && q.Attempts == 0
	if atOnce {
		rests = c.early[q.Return]
	}
	if !actionsOnly || q.Attempts > 0 {
		take(c, c.early, q.ID)
		return rests
	}
	put(c, c.early, q.ID, rests)
	return 0
}
