package report

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

func mergeWaits(_ *engine.Inquiry, parts []Waits) *Waits {
	sum := &Waits{Holders: []*Holder{}, Lines: map[string]int{}, Past: mergeMoments(parts)}
	shared := map[holderKey]*Holder{} // only a limit, a missing host and a Queue hold up calls in several shards
	for _, p := range parts {
		sum.At, sum.Longest = later(sum.At, p.At), max(sum.Longest, p.Longest)
		sum.Waiting, sum.Retrying, sum.More, sum.Backlog = sum.Waiting+p.Waiting, sum.Retrying+p.Retrying, sum.More+p.More, sum.Backlog+p.Backlog
		addCounts(sum.Lines, p.Lines)
		for _, h := range p.Holders {
			key := holderKey{missing: h.Missing, limit: h.Limit, queue: h.queue()}
			if key.queue != "" {
				key.actor.Type = h.Type
			}
			if known := shared[key]; known != nil && key != (holderKey{}) {
				known.add(h)
			} else {
				shared[key], sum.Holders = h, append(sum.Holders, h)
			}
		}
		sum.Spells = joinSpells(sum.Spells, p.Spells)
	}
	sum.More += max(0, len(sum.Holders)-mostHolders)
	sum.Holders = top(sum.Holders, mostHolders, func(a, b *Holder) int {
		return cmp.Or(len(b.Circle)-len(a.Circle), b.Held-a.Held, cmp.Compare(b.Longest, a.Longest))
	})
	for _, h := range sum.Holders {
		for _, g := range h.Groups {
			if sum.Waiting > mostNamed {
				g.Begun.Calls, g.Line.Calls = nil, nil
			}
		}
	}
	sum.Spells = worst(sum.Spells)
	return sum
}

// add adds the calls that wait for the same limit or host in another shard.
func (h *Holder) add(x *Holder) {
	if x.Longest > h.Longest {
		h.Name, h.Stop, h.Error, h.Longest = x.Name, x.Stop, x.Error, x.Longest
	}
	h.Why, h.Held, h.Outside, h.Grows = cmp.Or(h.Why, x.Why), h.Held+x.Held, h.Outside+x.Outside, h.Grows+x.Grows
	root := treeOf(h.Groups)
	root.add(treeOf(x.Groups))
	root.Type = h.Type
	h.Groups = root.flatten()
}

// treeOf links groups that are in preorder, and returns the first.
func treeOf(groups []*Group) *Group {
	var path []*Group
	for _, g := range groups {
		if g.below = nil; g.Depth > 0 {
			path[g.Depth-1].below = append(path[g.Depth-1].below, g)
		}
		path = append(path[:g.Depth], g)
	}
	return groups[0]
}

func (g *Group) add(x *Group) {
	g.Begun.add(&x.Begun)
	g.Line.add(&x.Line)
	g.Several += x.Several
	g.below = join(g.below, x.below, func(b *Group) methodName { return methodName{b.Type, b.Method} }, func(sum **Group, b *Group) { (*sum).add(b) })
}

func (m *Marks) add(x *Marks) {
	m.Count += x.Count
	addShifted(m.Ages[:], x.Ages[:], 0)
	m.Calls = append(m.Calls, x.Calls...)
	slices.SortFunc(m.Calls, func(a, b Waiter) int { return a.Since.Compare(b.Since) })
}

// mergeMoments returns a moment for each Interval. Its number is that of the picture which an inquiry for its time gets: the sum of
// the last pictures of the shards.
func mergeMoments(parts []Waits) (all []Moment) {
	last := map[int64]time.Time{}
	for _, p := range parts {
		for _, m := range p.Past {
			interval := m.At.UnixNano() / int64(Interval)
			last[interval] = later(last[interval], m.At)
		}
	}
	for _, at := range slices.SortedFunc(maps.Values(last), time.Time.Compare) {
		sum := Moment{At: at}
		for _, p := range parts {
			for _, m := range slices.Backward(p.Past) {
				if !m.At.After(at) {
					sum.Waiting += m.Waiting
					break
				}
			}
		}
		all = append(all, sum)
	}
	return all
}

// joinSpells unites the spells of a limit or a missing host that overlap. The peak is the highest of one shard.
func joinSpells(list, more []Spell) []Spell {
	for _, x := range more {
		i := slices.IndexFunc(list, func(s Spell) bool {
			return s.Actor == "" && x.Actor == "" && s.Limit == x.Limit && (s.Limit != "" || s.Type == x.Type) && !s.To.Before(x.From) && !x.To.Before(s.From)
		})
		if i < 0 {
			list = append(list, x)
			continue
		}
		s := &list[i]
		s.From, s.To, s.Longest, s.Error = earlier(s.From, x.From), later(s.To, x.To), max(s.Longest, x.Longest), cmp.Or(s.Error, x.Error)
		if x.Peak.Waiting > s.Peak.Waiting {
			s.Peak = x.Peak
		}
	}
	return list
}

func mergeProblems(_ *engine.Inquiry, parts []Problems) *Problems {
	sum := &Problems{}
	parked, failing, suspects, stalls, blocked, behind := causes{}, causes{}, causes{}, causes{}, causes{}, causes{}
	for _, p := range parts {
		sum.Parked, sum.Reports, sum.Runs, sum.OnDisk = sum.Parked+p.Parked, sum.Reports+p.Reports, sum.Runs+p.Runs, sum.OnDisk+p.OnDisk
		sum.Retrying, sum.Stalled, sum.Overdue = sum.Retrying+p.Retrying, sum.Stalled+p.Stalled, sum.Overdue+p.Overdue
		sum.HeldStarts, sum.HeldFor = sum.HeldStarts+p.HeldStarts, max(sum.HeldFor, p.HeldFor)
		sum.HeldForMemory, sum.IsMemoryFull = sum.HeldForMemory+p.HeldForMemory, sum.IsMemoryFull || p.IsMemoryFull
		sum.Dying, sum.Deaths = sum.Dying || p.Dying, max(sum.Deaths, p.Deaths) // each shard sees the same deaths
		sum.Causes, sum.Holding = max(sum.Causes, p.Causes), sum.Holding+p.Holding
		parked.add(p.Items)
		failing.add(p.Failing)
		suspects.add(p.Suspects)
		stalls.add(p.Stalls)
		blocked.add(p.Blocked)
		behind.add(p.Behind)
		sum.Faults = append(sum.Faults, p.Faults...) // each names its shard
	}
	SortFaults(sum.Faults)
	sum.Blocked, sum.Behind = largest(blocked), largest(behind)
	for _, p := range sum.Blocked { // each names only its oldest invocation
		p.Actors = []string{p.Actor}
	}
	sum.Causes = max(sum.Causes, len(parked)) // a lower bound if a shard has not listed all its causes
	sum.Items, sum.Failing, sum.Suspects, sum.Stalls = largest(parked), largest(failing), largest(suspects), largest(stalls)
	return sum
}

// causes has problems by their cause.
type causes map[string]*Problem

func (all causes) add(problems []*Problem) {
	for _, x := range problems {
		g := all[x.Cause]
		if g == nil {
			all[x.Cause] = x
			continue
		}
		if x.Since.Before(g.Since) {
			if g.Type != x.Type {
				g.Actors = nil
			}
			g.Name, g.Error, g.Since, g.GivenUp, g.Report, g.Hold, g.Advice = x.Name, x.Error, x.Since, x.GivenUp, x.Report, x.Hold, joinAdvice(x.Advice, g.Advice)
		} else {
			g.Advice = joinAdvice(g.Advice, x.Advice)
		}
		if g.Type == x.Type {
			g.Actors = append(g.Actors, x.Actors...)
		}
		for _, m := range x.Methods {
			g.countMethod(m)
		}
		g.Count, g.Held = g.Count+x.Count, g.Held+x.Held
		g.InTrouble, g.InARow = g.InTrouble+x.InTrouble, max(g.InARow, x.InARow)
		g.Actors = g.Actors[:min(len(g.Actors), mostActors)]
		g.Action, g.Attempts, g.Deaths, g.Next = cmp.Or(g.Action, x.Action), max(g.Attempts, x.Attempts), max(g.Deaths, x.Deaths), earlier(g.Next, x.Next)
	}
}
