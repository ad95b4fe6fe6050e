package report

import (
	"fmt"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
)

const (
	// leastLost is the number of attempts that a suspect has lost with their processes.
	leastLost = 3
	// leastDeaths within deathsWindow are a problem even without a suspect.
	leastDeaths  = 5
	deathsWindow = 10 * time.Minute
)

// suspect reports whether processes keep dying while the call runs.
func (x *Call) suspect() bool { return x.Lost >= leastLost && x.Status.InFlow() }

// countDeaths sets the fields about deaths. Workers that fail within a second count once: they have one cause.
func (c *Census) countDeaths(out *Problems) {
	groups := map[string]*Problem{}
	for i := range c.Calls {
		if x := c.Calls[i]; x.suspect() {
			x.Error = &engine.Failure{Message: "its process died while it ran"}
			g := x.join(groups, x.Since)
			g.Deaths = max(g.Deaths, x.Lost)
		}
	}
	var last time.Time
	for _, change := range c.Changes {
		if change.Event == engine.EventLost && c.At.Sub(change.Time) < deathsWindow && change.Time.Sub(last) > time.Second {
			out.Deaths, last = out.Deaths+1, change.Time
		}
	}
	out.Suspects = largest(groups)
	out.Dying = len(groups) > 0 || out.Deaths >= leastDeaths
}

// DeathsText describes the deaths and their first suspects in a line.
func (p *Problems) DeathsText() string {
	var names []string
	for _, g := range p.Suspects[:min(len(p.Suspects), 3)] {
		names = append(names, fmt.Sprintf("%s/%s %s (%s) was running during %d crashes", g.Type, g.Actor, wording.Method(g.Method), g.ID, g.Deaths))
	}
	if names == nil {
		return fmt.Sprintf("processes keep dying, %d times in the last 10 minutes, and no request is a suspect: read their logs", p.Deaths)
	}
	return "processes keep dying: " + strings.Join(names, ", ") + "; end a suspect with pawl invocations cancel --force ID"
}
