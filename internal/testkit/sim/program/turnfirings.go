package program

import (
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// This file checks the schedules that do not overlap.
//
//   - The runs of a schedule are open one at a time, and begin in the order of their times.
//   - A skipped firing runs no code, and has a cause: an open run, and with OverlapWait also a waiting one.
//   - With FireAll each time of the schedule has a run, and with OverlapWait none of those is skipped.

// firing returns the schedule of a run and the time at which the run was due. The schedule is nil for other runs.
func (p *Program) firing(t *turn) (_ *engine.Reminder, due time.Time) {
	for i := range p.Schedules {
		s := &p.Schedules[i]
		if text, is := strings.CutPrefix(t.actor.String(), s.Actor.String()+"@"+s.Name+"@"); is {
			due, _ = time.Parse(time.RFC3339Nano, text) // engine.RunOfFiring has written it
			return s, due
		}
	}
	return nil, due
}

// checkFiringBegins checks a stay against all that have begun before it.
func (c *checker) checkFiringBegins(s *stay, earlier []*stay) {
	schedule, due := c.p.firing(s.turn)
	for _, o := range earlier {
		switch other, otherDue := c.p.firing(o.turn); {
		case schedule == nil || other != schedule:
		case o.last > s.first:
			c.wrong("turns: two firings overlap: %s begins at sign %d beside %s", s.key, s.first, o.key)
		case otherDue.After(due) && !s.isAgain:
			c.wrong("turns: a firing begins after a later one: %s at sign %d after %s", s.key, s.first, o.key)
		}
	}
}

// checkFiring checks how a run has ended, if it is a firing.
func (c *checker) checkFiring(t *turn) {
	schedule, due := c.p.firing(t)
	if schedule == nil {
		return
	}
	open, isFirst := c.firingsBefore(t)
	overlap := schedule.OverlapOfFirings()
	c.meets("a skipped firing", t.skipped && overlap == engine.OverlapSkip)
	c.meets("a firing that is skipped behind a waiting one", t.skipped && overlap == engine.OverlapWait)
	c.meets("firings that pile up", overlap == engine.OverlapQueue && open > 2)
	switch {
	case t.skipped && t.acted:
		c.wrong("turns: %s is skipped, and has run", t.key)
	case t.skipped && (overlap == engine.OverlapQueue || open == 0 || overlap == engine.OverlapWait && open == 1):
		c.wrong("turns: a firing is skipped without cause: %s, behind %d open runs", t.key, open)
	case !t.skipped && !t.acted && !t.stopped:
		c.wrong("turns: %s is neither skipped nor canceled, and has never begun", t.key)
	}
	previous := engine.RunOfFiring(schedule.Actor, schedule.Name, due.Add(-schedule.Every)).String()
	if isProbe := t.key != t.actor.String(); schedule.Misfire == engine.FireAll && !isFirst && !isProbe && c.turns.runs[previous] == nil {
		c.wrong("turns: the firing %s is lost", previous)
	}
}

// firingsBefore counts the runs of its schedule that a firing may have found open: no client had seen their ends when it was due. No client
// can see the undos of a purged run.
func (c *checker) firingsBefore(t *turn) (open int, isFirst bool) {
	schedule, due := c.p.firing(t)
	var times []time.Time
	for _, o := range c.turns.runs {
		other, otherDue := c.p.firing(o)
		if other != schedule || o == t {
			continue
		}
		if times = append(times, otherDue); !o.skipped && (otherDue.Before(due) || o.redone) && (o.purged || o.closedAt.IsZero() || !o.closedAt.Before(due)) {
			open++
		}
	}
	return open, !slices.ContainsFunc(times, due.After)
}
