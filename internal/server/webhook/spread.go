package webhook

import (
	"crypto/rand"
	"time"

	"github.com/pawl-go/pawl/internal/report"
)

// One bad order can keep a trouble alive for days, and one tenant's schedule can stay blocked. That must not hide a later outage, so such a cause
// is announced again when it has spread to further invocations. While it keeps spreading, the gaps between its notices grow: by default
// a minute, ten minutes, and then an hour.

const (
	gapGrowth  = 10
	longestGap = 60 // times the first gap
)

// extent is what the last notice of a cause has told.
type extent struct {
	Count   int            `json:"count"`              // sinks with the count of the problem
	ByError map[string]int `json:"by_error,omitempty"` // of a trouble: report.Problem.InTrouble, by Cause
	At      time.Time      `json:"at"`
	Gap     time.Duration  `json:"gap_ns"` // until the next notice may follow
}

// reachOf returns the number of invocations that a trouble, a blockage or a long queue affects. It is 0 for other subjects, and for nil.
func reachOf(name string, p *report.Problem) int {
	switch {
	case p == nil:
		return 0
	case mustLast(name):
		return p.Count
	}
	return p.InTrouble
}

// noteSpread gives a new notice to each cause that has spread. Waits is true if such a cause has to wait for the end of its gap.
func noteSpread(causes map[string]*cause, present map[string]*report.Problem, now time.Time) (renewed, waits bool) {
	for name, c := range causes {
		switch reach := reachOf(name, present[name]); {
		case !c.Sent || reach == 0:
		case c.Told.Count == 0: // Pawl 0.8 has written the cause
			c.Told.Count = reach
		case reach <= c.Told.Count:
			c.Told.Count = min(c.Told.Count, present[name].Count)
		case now.Sub(c.Told.At) < c.Told.Gap:
			waits = true
		default:
			c.Notice, c.Sent, renewed = rand.Text(), false, true
		}
	}
	return renewed, waits
}

// news returns the subject of a cause's next notice, and the extent that the notice tells. A trouble has the error that has spread most.
func (a *announcer) news(name string, last extent, problems *report.Problems, now time.Time) (*report.Problem, extent) {
	sum := subjects(problems)[name]
	if reachOf(name, sum) == 0 {
		return sum, extent{}
	}
	next := extent{Count: sum.Count, ByError: map[string]int{}, At: now, Gap: a.calm()}
	if keepsSpreading := now.Sub(last.At) < 2*last.Gap; keepsSpreading {
		next.Gap = min(gapGrowth*last.Gap, longestGap*a.calm())
	}
	mostGrowth := 0
	for _, p := range problems.Failing {
		if actionOf(p).trouble() != name {
			continue
		}
		next.ByError[p.Cause] = p.InTrouble
		if growth := p.InTrouble - last.ByError[p.Cause]; growth > mostGrowth {
			mostGrowth, sum.Name, sum.Cause, sum.Error, sum.Since = growth, p.Name, p.Cause, p.Error, p.Since
		}
	}
	return sum, next
}
