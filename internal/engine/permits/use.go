package permits

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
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

// Limit returns the limit that is in force.
func (l *Line) Limit() engine.Limit { return l.limit }

// Running returns the number of granted permits: in all, and with one value of the limit's label.
func (l *Line) Running(value string) (inAll, inShare int) {
	return l.running, cmp.Or(l.shares[value], &share{}).running
}

// IsPaused reports whether the line grants nothing to new work.
func (l *Line) IsPaused() bool { return l.override.Paused }

// WaitingFor returns the number of tickets that wait with one value of the limit's label.
func (l *Line) WaitingFor(value string) int { return cmp.Or(l.shares[value], &share{}).waiting }

// LastWaitingFor returns the ticket of a share and a priority that would be granted last, or nil.
func (l *Line) LastWaitingFor(value string, p engine.Priority) *Ticket {
	s := l.shares[value]
	if s == nil || s.lanes == nil || s.lanes[p].tickets.Len() == 0 {
		return nil
	}
	return s.lanes[p].tickets.Back().Value.(*Ticket)
}

// Oldest returns up to n of the tickets that wait, the oldest first.
func (l *Line) Oldest(n int) (tickets []*Ticket) {
	for e := l.waiting.Front(); e != nil && len(tickets) < n; e = e.Next() {
		tickets = append(tickets, e.Value.(*Ticket))
	}
	return tickets
}

// Use describes the line, without its Shares. Of the names of its waiters, it sets only the ids.
func (l *Line) Use(now time.Time) report.Limit {
	u := report.Limit{Limit: l.limit, Code: l.code, Override: l.override, Running: l.running, Waiting: l.Waiting()}
	for _, t := range l.Oldest(MostWaiters) {
		u.Longest = max(u.Longest, now.Sub(t.since))
		u.Waiters = append(u.Waiters, report.LimitWaiter{
			Name: report.Name{ID: t.For.String()}, Since: t.since, Share: t.Share, Why: l.Why(t),
			Priority: [...]string{"begun", "high", "normal", "low"}[t.priority()],
		})
	}
	return u
}

// Shares returns report.Limit.Shares. The line may change in each call of between.
func (l *Line) Shares(between func()) (busiest []report.Share) {
	if l.limit.Share == "" {
		return nil
	}
	for value, s := range l.shares {
		x := report.Share{Value: value, Running: s.running, Waiting: s.waiting}
		if i, _ := slices.BinarySearchFunc(busiest, x, busier); i < mostShares {
			busiest = slices.Insert(busiest[:min(len(busiest), mostShares-1)], i, x)
		}
		between()
	}
	return busiest
}

func busier(a, b report.Share) int {
	return cmp.Or(b.Waiting-a.Waiting, b.Running-a.Running, cmp.Compare(a.Value, b.Value))
}
