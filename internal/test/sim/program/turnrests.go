package program

import (
	"fmt"
	"slices"
	"time"
)

// This file checks when a firing of a schedule without the option overlap may begin beside an earlier run: only if that run has
// rested since the firing was due. The code of a run tells the world of its rests. Its tree may rest whenever one member does.

// rest is a time in which a run, a child or an undo waits for an event or a timer, or is parked.
type rest struct {
	key          string
	since, until time.Time // until is zero while the code has not continued
}

// beginRest notes a rest, unless an earlier attempt has. The result ends the rest if the wait has returned no error.
func (c *claim) beginRest(step string) (end func(error)) {
	if c.host == nil {
		return func(error) {}
	}
	x, root, key := &c.w.turns, c.run.root(), fmt.Sprint(c.attempt.Self(), c.attempt.Request().Scope(), c.Tailed, step)
	x.Lock()
	defer x.Unlock()
	i := slices.IndexFunc(root.rests, func(r rest) bool { return r.key == key })
	if i < 0 {
		i, root.rests = len(root.rests), append(root.rests, rest{key: key, since: time.Now()})
	}
	return func(err error) {
		counts := err == nil && c.counts()
		x.Lock()
		defer x.Unlock()
		if counts && root.rests[i].until.IsZero() {
			root.rests[i].until = time.Now()
		}
	}
}

// checkPassing checks the stay of a firing that was due at a time against an earlier stay of its schedule.
func (c *checker) checkPassing(s, earlier *stay, due time.Time) {
	if earlier.turn == s.turn || s.isAgain {
		return
	}
	c.meets("a firing that waits for a run at work", earlier.last < s.first && earlier.lastAt.After(due))
	if earlier.last < s.first {
		return
	}
	hasRested := slices.ContainsFunc(earlier.rests, func(r rest) bool { return !r.since.After(s.firstAt) && (r.until.IsZero() || !r.until.Before(due)) })
	c.meets("a firing that passes a waiting run", hasRested)
	if !hasRested && !earlier.redone { // an operator has found it parked or ended
		c.wrong("turns: a firing begins beside a run at work: %s at sign %d beside %s", s.key, s.first, earlier.key)
	}
}
