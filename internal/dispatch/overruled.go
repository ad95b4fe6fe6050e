package dispatch

import (
	"context"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/cron"
)

// The engine ignores the declaration of a reminder that a newer release has replaced, while that release is up (engine.Replacement). The
// component cannot tell a deployment from a roll-back, so it declares the reminder again whenever the components have changed.

// declareAgainEvery covers the changes that the members do not show: a bar, and those of another shard.
const declareAgainEvery = time.Minute

type declaration struct {
	actor  engine.Actor
	name   string
	digest uint64
}

// insistIfOverruled is called when the engine has taken a change of a reminder from outside of methods.
func (c *Component) insistIfOverruled(ctx context.Context, ch engine.ReminderChange) {
	isOther := func(m engine.Member) bool { return m.Version != c.cfg.Version }
	if ch.Declared == 0 || c.cfg.Version == "" || !slices.ContainsFunc(c.session.Members().All(), isOther) {
		return
	}
	switch overruled, err := c.isOverruled(ctx, &ch.Reminder); {
	case overruled:
		c.log.Warn("a reminder keeps the schedule of a newer release while that release is up", "actor", ch.Actor, "reminder", ch.Name)
	case err == nil:
		return
	}
	key := declaration{ch.Actor, ch.Name, ch.Declared}
	c.life.mu.Lock()
	defer c.life.mu.Unlock()
	if _, insists := c.overruled.LoadOrStore(key, nil); !insists && c.life.ctx.Err() == nil {
		c.wg.Go(func() {
			defer c.overruled.Delete(key)
			c.declareUntilTaken(ch)
		})
	}
}

// isOverruled reports whether the engine has ignored a reminder that this incarnation has set.
func (c *Component) isOverruled(ctx context.Context, set *engine.Reminder) (bool, error) {
	session := c.session
	if c.shards != nil {
		session = c.shards[set.Actor.Shard(len(c.shards))]
	}
	list, err := session.Reminders(ctx, set.Actor)
	return slices.ContainsFunc(list, func(r engine.Reminder) bool { return r.Name == set.Name && r.Overrules(set, session.Number()) }), err
}

// declareUntilTaken returns when the reminder is in force, has been changed or removed by others, or the component has ended.
func (l *life) declareUntilTaken(ch engine.ReminderChange) {
	for {
		n, err := l.present(l.ctx)
		if err != nil {
			return
		}
		changed := n.session.Members().Changed()
		overruled, err := n.isOverruled(l.ctx, &ch.Reminder)
		if overruled {
			ch.Due = firstTimeAhead(&ch.Reminder, time.Now())
			_, _ = n.tryRemind(l.ctx, ch) // the next look shows the result
		} else if err == nil {
			return
		}
		select {
		case <-changed:
		case <-n.ended:
		case <-time.After(declareAgainEvery):
		case <-l.ctx.Done():
			return
		}
	}
}

// firstTimeAhead returns the first time of a repeating reminder that has not passed. The other schedule has covered the earlier times.
func firstTimeAhead(r *engine.Reminder, now time.Time) time.Time {
	if r.Due.After(now) {
		return r.Due
	}
	if r.Cron == "" {
		return r.Due.Add((now.Sub(r.Due)/r.Every + 1) * r.Every)
	}
	if next, err := cron.Next(r.Cron, r.Zone, now); err == nil {
		return next
	}
	return r.Due
}
