package report

import (
	"cmp"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The bounds of the lists in a Limit.
const (
	mostLimitShares  = 100
	mostLimitWaiters = 20
	mostLimitPlaces  = 100
)

func mergeLimits(_ *engine.Inquiry, parts []Limits) Limits {
	sum := parts[0]
	for _, p := range parts[1:] {
		sum.Items = joinLimits(sum.Items, p.Items)
	}
	return sum
}

// joinLimits adds the limits on open runs of a further shard. The first shard has all other limits.
func joinLimits(list, more []Limit) []Limit {
	type key struct {
		name     string
		openRuns bool
	}
	more = slices.DeleteFunc(more, func(l Limit) bool { return !l.OpenRuns })
	list = join(list, more, func(l Limit) key { return key{l.Name, l.OpenRuns} }, (*Limit).add)
	slices.SortStableFunc(list, func(a, b Limit) int { return cmp.Compare(a.Name, b.Name) })
	return list
}

// add adds the use of the same limit in another shard.
func (l *Limit) add(x Limit) {
	l.Shards = max(l.Shards, 1) + 1
	l.Running, l.Waiting, l.Longest = l.Running+x.Running, l.Waiting+x.Waiting, max(l.Longest, x.Longest)
	l.Override = cmp.Or(l.Override, x.Override) // a reset may have missed that shard
	l.Shares = join(l.Shares, x.Shares, func(s Share) string { return s.Value }, func(sum *Share, s Share) {
		sum.Running, sum.Waiting = sum.Running+s.Running, sum.Waiting+s.Waiting
	})
	l.Shares = top(l.Shares, mostLimitShares, func(a, b Share) int {
		return cmp.Or(b.Waiting-a.Waiting, b.Running-a.Running, cmp.Compare(a.Value, b.Value))
	})
	l.Waiters = top(append(l.Waiters, x.Waiters...), mostLimitWaiters, func(a, b LimitWaiter) int { return a.Since.Compare(b.Since) })
	awaited := map[string]int{}
	for _, w := range l.Waiters {
		awaited[w.Share] = 1
	}
	l.Places = top(append(l.Places, x.Places...), mostLimitPlaces, func(a, b Place) int {
		return cmp.Or(awaited[b.Share]-awaited[a.Share], a.Since.Compare(b.Since))
	})
}
