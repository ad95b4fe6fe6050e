package program

import (
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file checks the limits on open runs. Each violation begins with "turns:".
//
//   - When a run begins, fewer runs than its limit allows are open in its shard, in all and for its tenant. A pause allows none.
//     A run that lends its place does not count while a descendant is open, so siblings count one each.
//   - Each acknowledged start begins, unless it is canceled or has a deadline, and receives the event that has come during its wait.
//   - No child fails with a deadlock, not even below a run of its own limit (claims.go).
//   - The rules of schedules are in turnfirings.go, and turnprobes.go checks that no place stays taken.

// meets notes that the program has had a case, so that a test can require it. The lock of the turns is held.
func (w *world) meets(thing string, holds bool) {
	if holds && !slices.Contains(w.res.TurnCases, thing) {
		w.res.TurnCases = append(w.res.TurnCases, thing)
	}
}

// checkEvidence is called with the error of a run's wait for its event, or with nil.
func (w *world) checkEvidence(t *turn, f *engine.Failure) {
	w.turns.Lock()
	isOwed := t.hasEvidence && !t.redone && !t.stopped
	w.meets("an event for a waiting run", isOwed)
	w.turns.Unlock()
	if isOwed && f != nil && f.Is(engine.ErrExpired) {
		w.fail("turns: %s misses the event that has come while it waited", t.key)
	}
}

// checkTurns is called when all runs have ended.
func (c *checker) checkTurns() {
	x := &c.turns
	x.Lock()
	defer x.Unlock()
	for i, s := range x.stays {
		open := slices.DeleteFunc(slices.Clone(x.stays[:i]), func(o *stay) bool { return o.last < s.first })
		c.checkLimit(s, open)
		c.checkFiringBegins(s, x.stays[:i])
		c.meets("a run that takes a place again", s.isAgain)
	}
	for _, t := range x.runs {
		if t.mustBegin && !t.acted && !t.stopped {
			c.wrong("turns: %s was started, and has never begun", t.key)
		}
		c.meets("a cancel of a waiting run", t.stopped && !t.ran)
		c.meets("a purge of an open run", t.purged && t.acted && !t.returned)
		c.checkFiring(t)
	}
}

// checkLimit checks the beginning of a stay against the stays that were open then.
func (c *checker) checkLimit(s *stay, open []*stay) {
	l := c.p.OpenRuns[s.actor.Type]
	if l == nil || !s.isBound {
		return
	}
	var all, ofTenant []*stay
	for _, o := range open {
		if c.p.OpenRuns[o.actor.Type] != l || o.actor.Shard(s.shards) != s.actor.Shard(s.shards) {
			continue
		}
		c.meets("an open run from before its limit", !o.isBound)
		if all = append(all, o); o.tenant == s.tenant {
			ofTenant = append(ofTenant, o)
		}
	}
	switch {
	case s.inPause:
		c.wrong("turns: a run begins although its limit is paused: %s at sign %d", s.key, s.first)
	case c.exceeds(s, all, l.AtOnce):
		c.wrong("turns: more runs are open than the limit of %d allows: %s begins at sign %d beside %s", l.AtOnce, s.key, s.first, keysOfStays(all))
	case c.exceeds(s, ofTenant, l.Each):
		c.wrong("turns: a tenant has more than its %d open runs: %s begins at sign %d beside %s", l.Each, s.key, s.first, keysOfStays(ofTenant))
	}
}

// exceeds reports whether a stay that begins beside some open stays breaks a bound. Zero is no bound.
func (c *checker) exceeds(s *stay, open []*stay, bound int) bool {
	if bound == 0 || len(open) < bound {
		return false
	}
	c.meets("a lent place", true)
	c.meets("a place that is lent to a grandchild", len(open) > bound && s.parent != nil && s.parent.parent != nil)
	used := usedPlaces(append(slices.Clip(open), s))
	if !c.p.LateLimits || used <= bound {
		return used > bound
	}
	for above := s.parent; above != nil; above = above.parent { // the runs from before a limit may exceed that limit, and lend their places too
		if c.p.OpenRuns[above.actor.Type] == c.p.OpenRuns[s.actor.Type] {
			return hasLent(above, open)
		}
	}
	return true
}

// usedPlaces counts the stays whose runs have not lent their places.
func usedPlaces(open []*stay) (n int) {
	for _, s := range open {
		if !hasLent(s.turn, open) {
			n++
		}
	}
	return n
}

func hasLent(t *turn, open []*stay) bool {
	return slices.ContainsFunc(open, func(s *stay) bool { return s.isBelow(t) })
}

func keysOfStays(stays []*stay) string {
	var keys []string
	for _, s := range stays {
		keys = append(keys, s.key)
	}
	return strings.Join(keys, " ")
}
