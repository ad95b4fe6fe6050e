package permits

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
)

// The bounds of the lists in a report.
const (
	mostShares  = 100
	MostWaiters = 20
)

// Why returns the reason for which a ticket waits, such as "10 of 10 run".
func (l *Line) Why(t *Ticket) string {
	switch {
	case l.override.Paused && t.Priority != engine.PriorityBegun:
		return "an operator has paused it"
	case !below(t.share.running, l.limit.Each):
		return fmt.Sprintf("%d of %d run for %s=%s", t.share.running, l.limit.Each, l.limit.Share, t.Share)
	case t.share.slowed && t.Priority != engine.PriorityBegun:
		return fmt.Sprintf("%s=%s has used its rate of %d in %v", l.limit.Share, t.Share, l.limit.RateEach, cmp.Or(l.code.Per, time.Second))
	case !below(l.running, l.limit.AtOnce):
		return fmt.Sprintf("%d of %d run", l.running, l.limit.AtOnce)
	}
	return fmt.Sprintf("at most %d begin in %v", l.limit.Rate, l.limit.Per)
}

// Use describes the line. Of the names of its waiters, it sets only the ids.
func (l *Line) Use(now time.Time) report.Limit {
	u := report.Limit{Limit: l.limit, Code: l.code, Override: l.override, Running: l.running, Waiting: l.Waiting()}
	for e := l.waiting.Front(); e != nil && len(u.Waiters) < MostWaiters; e = e.Next() {
		t := e.Value.(*Ticket)
		u.Longest = max(u.Longest, now.Sub(t.since))
		u.Waiters = append(u.Waiters, report.LimitWaiter{
			Name: report.Name{ID: t.For.String()}, Since: t.since, Share: t.Share, Why: l.Why(t),
			Priority: [...]string{"begun", "high", "normal", "low"}[t.priority()],
		})
	}
	if l.limit.Share == "" {
		return u
	}
	for value, s := range l.shares {
		x := report.Share{Value: value, Running: s.running, Waiting: s.waiting}
		if i, _ := slices.BinarySearchFunc(u.Shares, x, busier); i < mostShares {
			u.Shares = slices.Insert(u.Shares[:min(len(u.Shares), mostShares-1)], i, x)
		}
	}
	return u
}

func busier(a, b report.Share) int {
	return cmp.Or(b.Waiting-a.Waiting, b.Running-a.Running, cmp.Compare(a.Value, b.Value))
}
