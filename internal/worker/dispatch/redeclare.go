package dispatch

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/cron"
)

// The repeating reminders that a process sets as it starts are the declarations of its release. Another release may replace those, or may have
// done so already (engine.Replacement). The process cannot tell a deployment from a roll-back, so it repeats such a declaration whenever the
// releases have changed, and the engine decides.

const (
	// startLasts is the time after its first join in which a process declares reminders. A later change is data, such as a tenant's choice.
	startLasts = 10 * time.Second
	// mostDeclarations bounds the declarations of a process. Further reminders are data too.
	mostDeclarations = 1000

	declareAfter      = time.Second // from a change to the next look, so that the change has reached all shards
	declareAgainEvery = time.Minute // while a declaration is not in force
)

// declarations has the reminders that a process may have to set again.
type declarations struct {
	mu      sync.Mutex
	joined  time.Time
	byName  map[reminderName]*declaration // nil stands for a reminder that the process has changed again during its start
	watched bool                          // keepDeclaring runs
	added   chan struct{}                 // wakes keepDeclaring for a declaration that is overruled; of size 1
}

type reminderName struct {
	actor engine.Actor
	name  string
}

type declaration struct {
	engine.ReminderChange
	// overruled is true until a reminder that the engine has ignored is in force, or others have changed it. Only keepDeclaring changes it.
	overruled bool
}

func (ds *declarations) noteJoin() {
	ds.mu.Lock()
	defer ds.mu.Unlock()
	if ds.joined.IsZero() {
		ds.joined, ds.byName, ds.added = time.Now(), map[reminderName]*declaration{}, make(chan struct{}, 1)
	}
}

// declaresAtStart returns engine.ReminderChange.AtStart.
func (c *Worker) declaresAtStart(ch *engine.ReminderChange) bool {
	ds := &c.declared
	ds.mu.Lock()
	defer ds.mu.Unlock()
	_, wasSet := ds.byName[reminderName{ch.Actor, ch.Name}]
	return ch.Declared != 0 && c.cfg.Version != "" && !wasSet && time.Since(ds.joined) < startLasts && len(ds.byName) < mostDeclarations
}

// noteDeclaration is called when the engine has taken a change of a reminder from outside of methods.
func (c *Worker) noteDeclaration(ctx context.Context, ch engine.ReminderChange) {
	ds, key, members := &c.declared, reminderName{ch.Actor, ch.Name}, c.session.Members()
	d := &declaration{ReminderChange: ch, overruled: c.mayBeOverruled(ctx, &ch.Reminder)}
	c.life.mu.Lock()
	defer c.life.mu.Unlock()
	ds.mu.Lock()
	defer ds.mu.Unlock()
	switch old := ds.byName[key]; {
	case ch.Edited, old != nil && old.Declared == ch.Declared && !d.overruled:
	case d.AtStart || d.overruled:
		if ds.byName[key] = d; d.overruled && len(ds.added) == 0 {
			ds.added <- struct{}{}
		}
		if !ds.watched && c.life.ctx.Err() == nil {
			ds.watched = true
			c.wg.Go(func() { c.keepDeclaring(members) })
		}
	case old != nil:
		ds.byName[key] = nil
	}
}

// mayBeOverruled reports whether the engine may have ignored a reminder that this incarnation has set.
func (c *Worker) mayBeOverruled(ctx context.Context, set *engine.Reminder) bool {
	if set.Declared == 0 || c.cfg.Version == "" || !slices.ContainsFunc(c.session.Members().All(), c.isOfOtherRelease) {
		return false
	}
	stored, session, err := c.storedReminder(ctx, set)
	if !stored.Overrules(set, session) {
		return err != nil
	}
	c.log.Warn("a reminder keeps the schedule of a newer release while that release is up", "actor", set.Actor, "reminder", set.Name)
	return true
}

func (c *Worker) isOfOtherRelease(m engine.Member) bool {
	return m.Version != "" && m.Version != c.cfg.Version
}

// storedReminder returns the reminder that has the name of set, or the zero value, and the number of the session with its shard.
func (c *Worker) storedReminder(ctx context.Context, set *engine.Reminder) (stored engine.Reminder, number uint64, _ error) {
	session := c.session
	if c.shards != nil {
		session = c.shards[set.Actor.Shard(len(c.shards))]
	}
	list, err := session.Reminders(ctx, set.Actor)
	if i := slices.IndexFunc(list, func(r engine.Reminder) bool { return r.Name == set.Name }); i >= 0 {
		stored = list[i]
	}
	return stored, session.Number(), err
}

// keepDeclaring calls declareAgain after each change of the releases since the members known, until the last incarnation ends.
func (l *life) keepDeclaring(known *engine.Members) {
	var soon, later <-chan time.Time
	for {
		n, err := l.present(l.ctx)
		if err != nil {
			return
		}
		if now := n.session.Members(); now != known {
			if soon == nil && n.releasesMayDiffer(known, now) {
				soon = time.After(declareAfter)
			}
			known = now
		}
		select {
		case <-known.Changed():
		case <-n.ended:
			soon = time.After(declareAfter)
		case <-l.declared.added:
			later = time.After(declareAgainEvery)
		case <-soon:
			n.declareAgain()
			soon, later = nil, time.After(declareAgainEvery) // a process that has joined may not have made its declarations yet
		case <-later:
			if later = nil; n.declareAgain() {
				later = time.After(declareAgainEvery)
			}
		case <-l.ctx.Done():
			return
		}
	}
}

// releasesMayDiffer reports whether a change of the members may concern declarations. An operator's choice leaves the members as they are.
func (c *Worker) releasesMayDiffer(before, now *engine.Members) bool {
	joined, ended := now.Since(before)
	return len(joined)+len(ended) == 0 || slices.ContainsFunc(before.All(), c.isOfOtherRelease) || slices.ContainsFunc(joined, c.isOfOtherRelease)
}

// declareAgain repeats the declarations that another release has replaced, and reports whether there may be any.
func (c *Worker) declareAgain() (someReplaced bool) {
	ds := &c.declared
	ds.mu.Lock()
	maps.DeleteFunc(ds.byName, func(_ reminderName, d *declaration) bool { return d != nil && !d.AtStart && !d.overruled })
	all := slices.DeleteFunc(slices.Collect(maps.Values(ds.byName)), func(d *declaration) bool { return d == nil })
	ds.mu.Unlock()
	slices.SortFunc(all, func(x, y *declaration) int { // a simulation repeats
		return cmp.Or(cmp.Compare(x.Actor.Type, y.Actor.Type), cmp.Compare(x.Actor.ID, y.Actor.ID), cmp.Compare(x.Name, y.Name))
	})
	for _, d := range all {
		someReplaced = c.repeatIfReplaced(d) || someReplaced
	}
	return someReplaced
}

func (c *Worker) repeatIfReplaced(d *declaration) (mayBeReplaced bool) {
	ctx, ch := c.life.ctx, d.ReminderChange
	stored, session, err := c.storedReminder(ctx, &ch.Reminder)
	if err != nil {
		return true
	}
	d.overruled = d.overruled && stored.Overrules(&ch.Reminder, session)
	mayReturn := ch.AtStart && stored.MayReturnTo(&ch.Reminder)
	isRelabeled := ch.AtStart && ch.Relabels(&stored) && stored.RelabeledBy != "" && stored.RelabeledBy != c.cfg.Version
	isReplaced := d.overruled || isRelabeled || mayReturn && stored.Replaced.By != c.cfg.Version
	if !isReplaced && !stored.DiffersOnlyInRelease(&ch.Reminder) {
		return false
	}
	ch.Again, ch.Due = !d.overruled, firstTimeAhead(&ch.Reminder, time.Now())
	_, err = c.tryRemind(ctx, ch) // the next look shows the result
	return isReplaced || err != nil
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
