package places

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/permits"
	"github.com/pawl-go/pawl/internal/report"
)

const (
	mostListed = 100 // bounds report.Limit.Places
	mostNamed  = 3   // bounds the runs that a reason names
)

// Why returns the reason for which a ticket of a pool waits, such as "1 of 1 places for tenant=acme are taken, by refund/17".
func (t *Table) Why(p ledger.Pool) string {
	l := t.line(p.Limit)
	full, taken, bound := l.full(p.Share)
	var names []string
	for _, e := range first(full, mostNamed) {
		if names = append(names, e.Actor.String()); e.State == ledger.TicketEnded {
			names[len(names)-1] += " (its undos or children)"
		} else if t.flow.IsParked(e.Run) {
			names[len(names)-1] += " (parked)"
		} else if e.hasLent() {
			names[len(names)-1] += " (lent to a child)"
		}
	}
	switch _, override := t.flow.RunLimit(p.Limit); {
	case override.Paused:
		return "an operator has paused it"
	case full == nil:
		return "a concurrency slot is about to be assigned"
	case p.Limit == "":
		return "the earlier firing " + names[0] + " is still open"
	case full.Len() > len(names):
		names = append(names, "and others")
	}
	whose := ""
	if full != &l.taken {
		whose = " for " + p.Label + "=" + p.Share
	}
	return fmt.Sprintf("%d of %d slots%s are taken, by %s", taken, bound, whose, strings.Join(names, ", "))
}

// Use describes a limit. The table may change in each call of between.
func (t *Table) Use(name string, now time.Time, between func()) report.Limit {
	l := t.line(name)
	u := l.Use(now)
	var listed []*Entry
	for i, x := range l.Oldest(permits.MostWaiters) {
		e := l.waiting[x]
		u.Waiters[i].Name, u.Waiters[i].Why = e.name(), t.Why(e.Pool)
		listed = append(listed, t.Blockers(e.Pool, mostListed/permits.MostWaiters)...)
	}
	seen := map[*Entry]bool{}
	for _, e := range append(listed, first(&l.taken, mostListed)...) {
		if !seen[e] && len(seen) < mostListed {
			seen[e], u.Places = true, append(u.Places, report.Place{Name: e.name(), Since: e.Since, Share: e.Share, Ended: e.State == ledger.TicketEnded, Lent: e.hasLent()})
		}
	}
	_, u.Override = t.flow.RunLimit(name)
	u.OpenRuns, u.Shares = true, l.Shares(between)
	return u
}

func (e *Entry) name() report.Name {
	return report.Name{ID: e.Run.String(), Type: e.Actor.Type, Actor: e.Actor.ID, Method: engine.WorkflowMethod}
}

// Queues sums up the runs that wait under each limit, and the firings that wait in all schedules.
func (t *Table) Queues() (queues []report.Queue) {
	for _, l := range t.lines {
		for _, x := range l.Oldest(1) {
			e := l.waiting[x]
			_, override := t.flow.RunLimit(e.Limit)
			stop := report.Stop{State: report.Limited, Limit: e.Limit, Paused: override.Paused}
			if e.Limit == "" {
				stop.State = report.Overlap
			}
			queues = append(queues, report.Queue{Type: e.Actor.Type, Stop: stop, Why: t.Why(e.Pool), Count: l.Waiting(), Since: e.Since})
		}
	}
	slices.SortFunc(queues, func(x, y report.Queue) int { return cmp.Compare(x.Stop.Limit, y.Stop.Limit) })
	return queues
}

// Overruns yields the runs for which firings were skipped, or wait. The table may be nil, and may change in each call of between.
func (t *Table) Overruns(between func()) iter.Seq2[engine.ID, report.Overrun] {
	return func(yield func(engine.ID, report.Overrun) bool) {
		if !t.IsLoaded() {
			return
		}
		i := slices.IndexFunc(t.lines, func(l *line) bool { return l.Name() == "" }) // a new line would change the order of the turns
		if i < 0 {
			return
		}
		l := t.lines[i]
		for schedule, taken := range l.byShare {
			e := taken.Front().Value.(*Entry)
			firings := e.Skipped + l.WaitingFor(schedule)
			if firings > 0 && !yield(e.Run, report.Overrun{Name: e.name(), Since: e.Since, Firings: firings, Skipped: e.Skipped, Ended: e.State == ledger.TicketEnded}) {
				return
			}
			between()
		}
	}
}
