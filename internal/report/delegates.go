package report

import "github.com/pawl-go/pawl/internal/contract/engine"

// HeldDelegates returns one call for each wait for delegates that is held up: the delegate whose chain ends at the
// worst trouble. It examines the calls from an index on.
func (c *Census) HeldDelegates(from int) (held []int32) {
	place := map[engine.ID]int{} // in held, by join
	for i := int32(from); int(i) < len(c.Calls); i++ {
		g := c.Calls[i].Request.Delegation
		if g == nil || c.trouble(i) == 0 {
			continue
		}
		if k, ok := place[g.Join]; !ok {
			place[g.Join], held = len(held), append(held, i)
		} else if c.trouble(i) > c.trouble(held[k]) {
			held[k] = i
		}
	}
	return held
}

// longestChain bounds the walk along a chain of calls, which may be a circle.
const longestChain = 100

// trouble ranks the end of the chain of a call. A failure is worse than a wait, since it may be the cause of that.
func (c *Census) trouble(i int32) int {
	x := &c.Calls[i]
	for n := 0; x.On >= 0 && n < longestChain; n++ {
		x = &c.Calls[x.On]
	}
	switch {
	case x.failing() || x.suspect() || x.Status == engine.StatusParked:
		return 2
	case x.Stop != nil && (x.InLine || x.stuck(c.At)):
		return 1
	}
	return 0
}
