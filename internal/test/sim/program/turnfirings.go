package program

import (
	"cmp"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file checks the schedules.
//
//   - The runs of a schedule begin in the order of their times. With the option overlap they are open one at a time.
//   - Without that option no firing is skipped, and none begins beside a run that has worked ever since the firing was due (turnrests.go).
//   - A skipped firing runs no code, and has a cause: an open run, and with OverlapWait also a waiting one.
//   - With FireAll each time of the schedule has a run, and with OverlapWait none of those is skipped.
//   - A paused schedule fires only by hand, and a trigger fires once.
//   - The runs of one backfill begin in the order of their times, and none of them is skipped. Nor do they alone make a firing skip.

// firing returns the schedule of a run and the time at which the run was due. The schedule is nil for other runs. The time is zero for a trigger.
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
		other, otherDue := c.p.firing(o.turn)
		if schedule == nil || other != schedule {
			continue
		}
		if schedule.Overlap == engine.OverlapUnset {
			c.checkPassing(s, o, cmp.Or(c.turns.byHand[s.actor].made, due))
		}
		switch {
		case o.last > s.first && schedule.Overlap != engine.OverlapUnset:
			c.wrong("turns: two firings overlap: %s begins at sign %d beside %s", s.key, s.first, o.key)
		case otherDue.After(due) && !s.isAgain && c.turns.byHand[s.actor] == c.turns.byHand[o.actor] && !o.firstAt.Before(c.turns.byHand[o.actor].made): // else a backfill has repeated o since
			c.wrong("turns: a firing begins after a later one: %s at sign %d after %s", s.key, s.first, o.key)
		}
	}
}

// checkFiring checks how a run has ended, if it is a firing.
func (c *checker) checkFiring(t *turn) {
	schedule, _ := c.p.firing(t)
	if schedule == nil {
		return
	}
	overlap := schedule.OverlapOfFirings()
	open, backfilled := c.firingsBefore(t)
	if c.turns.byHand[t.actor].backfill != "" || schedule.Overlap == engine.OverlapUnset {
		overlap = engine.OverlapQueue
	}
	c.meets("a skipped firing", t.skipped && overlap == engine.OverlapSkip)
	c.meets("a firing that is skipped behind a waiting one", t.skipped && overlap == engine.OverlapWait)
	c.meets("firings that pile up", overlap == engine.OverlapQueue && open > 2)
	c.meets("a firing that waits behind a backfill", overlap == engine.OverlapSkip && t.acted && backfilled > 0)
	c.meets("a report of skipped firings", t.isReported)
	switch {
	case t.skipped && t.acted:
		c.wrong("turns: %s is skipped, and has run", t.key)
	case t.skipped && (overlap == engine.OverlapQueue || open == backfilled || overlap == engine.OverlapWait && open == 1):
		c.wrong("turns: a firing is skipped without cause: %s, behind %d open runs", t.key, open)
	case !t.skipped && !t.acted && !t.stopped && !t.expired:
		c.wrong("turns: %s is neither skipped nor canceled, and has never begun", t.key)
	}
	c.checkFiringTime(t)
}

// checkFiringTime checks that a firing has a reason, and with FireAll that the firing before it is not lost.
func (c *checker) checkFiringTime(t *turn) {
	schedule, due := c.p.firing(t)
	c.meets("a trigger", due.IsZero() && t.acted)
	c.meets("a backfill of a skipped firing", t.wasSkipped && t.acted)
	c.meets("a backfill of a canceled firing", t.wasCanceled && t.acted)
	c.meets("an expired firing", t.expired)
	if isProbe := t.key != t.actor.String(); isProbe || c.isByHand(t) {
		return
	}
	before, followsPause := due.Add(-schedule.Every), false
	for _, p := range c.turns.pauses {
		if p.schedule != schedule {
			continue
		}
		if due.After(p.since) && due.Before(p.until) {
			c.wrong("turns: %s fires during a pause", t.key)
		}
		followsPause = followsPause || !due.Before(p.asked) && !before.After(p.ended)
	}
	c.meets("a firing after a pause", followsPause)
	switch previous := engine.RunOfFiring(schedule.Actor, schedule.Name, before).String(); {
	case due.IsZero():
		c.wrong("turns: a trigger has the second run %s", t.key)
	case schedule.Misfire == engine.FireAll && !followsPause && c.turns.runs[previous] == nil && !c.isFirstFiring(t):
		c.wrong("turns: the firing %s is lost", previous)
	}
}

func (c *checker) isByHand(t *turn) bool { return c.turns.byHand[t.actor] != handFiring{} }

// isFirstFiring reports whether the schedule of a run has not fired by itself before.
func (c *checker) isFirstFiring(t *turn) bool {
	schedule, due := c.p.firing(t)
	for _, o := range c.turns.runs {
		if other, otherDue := c.p.firing(o); other == schedule && otherDue.Before(due) && !c.isByHand(o) {
			return false
		}
	}
	return true
}

// firingsBefore counts the runs of its schedule that a firing may have found open: no client had seen their ends when it was due. No client
// can see the undos of a purged run. A firing by hand has no order with the other firings. Backfilled counts those that only a backfill has started.
func (c *checker) firingsBefore(t *turn) (open, backfilled int) {
	schedule, due := c.p.firing(t)
	due = cmp.Or(c.turns.byHand[t.actor].made, due)
	for _, o := range c.turns.runs {
		other, otherDue := c.p.firing(o)
		if other != schedule || o == t || o.skipped {
			continue
		}
		mayBeEarlier := otherDue.Before(due) || o.redone || c.isByHand(o) || c.isByHand(t)
		if mayBeEarlier && (o.purged || o.closedAt.IsZero() || !o.closedAt.Before(due)) {
			open++
			if c.turns.byHand[o.actor].backfill != "" && !o.purged && !o.stopped && !o.expired {
				backfilled++
			}
		}
	}
	return open, backfilled
}
