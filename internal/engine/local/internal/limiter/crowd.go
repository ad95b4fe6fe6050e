package limiter

import (
	"cmp"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/permits"
	"github.com/pawl-go/pawl/internal/report"
)

// crowd is the last report of a worker whose slots are all taken (engine.Crowd). Operators see it as a full limit.
type crowd struct {
	holder *Holder
	permit *engine.Permit          // has brought the report
	since  map[engine.ID]time.Time // says when each named invocation was first reported
	why    string
}

// showCrowd replaces the report of a worker. mu is held.
func (r *Limiter) showCrowd(m *Holder, p *engine.Permit) {
	c := &crowd{holder: m, permit: p, since: make(map[engine.ID]time.Time, len(p.Crowd.First)), why: fmt.Sprintf("%d of %[1]d run", p.Limit.AtOnce)}
	if p.Crowd.Method != "" {
		c.why = fmt.Sprintf("%d of %[1]d wait in memory", p.Limit.AtOnce)
	}
	before, now := cmp.Or(r.crowds[p.Limit.Name], &crowd{}), r.now()
	for _, id := range p.Crowd.First {
		c.since[id] = cmp.Or(before.since[id], now)
	}
	r.crowds[p.Limit.Name] = c
}

func (c *crowd) use(now time.Time) report.Limit {
	l, first := c.permit.Limit, c.permit.Crowd.First
	u := report.Limit{Limit: l, Code: l, Running: l.AtOnce, Waiting: c.permit.Crowd.Waiting}
	for _, id := range first[:min(len(first), permits.MostWaiters)] {
		u.Longest = max(u.Longest, now.Sub(c.since[id]))
		u.Waiters = append(u.Waiters, report.LimitWaiter{Name: report.Name{ID: id.String()}, Since: c.since[id], Why: c.why, Priority: "normal"})
	}
	return u
}
