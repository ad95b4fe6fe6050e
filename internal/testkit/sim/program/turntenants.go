package program

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// This file pauses, lists, triggers and backfills the schedules, as a tenant does. turnfirings.go checks the resulting runs.

// tending records the acts on schedules. Only the client of the claims writes it.
type tending struct {
	byHand map[engine.Actor]handFiring
	pauses []schedulePause
}

// handFiring is a run that a trigger or a backfill has started.
type handFiring struct {
	made     time.Time // just before the call
	backfill string    // its key; empty for a trigger
}

// schedulePause has held at least from since to until, and at most from asked to ended.
type schedulePause struct {
	schedule                   *engine.Reminder
	asked, since, until, ended time.Time
}

// withTending lets the client of half of the programs act on the schedules, and gives some of those a deadline.
func (p *Program) withTending() {
	r := rand.New(rand.NewPCG(p.Seed, 0x7e4d))
	p.TendsSchedules = p.Schedules != nil && r.IntN(2) == 0
	for i := range p.Schedules {
		if p.TendsSchedules && r.IntN(3) == 0 {
			p.Schedules[i].Within = 2*time.Second + someSeconds(r, 20)
		}
	}
}

// tendSchedule does one act on one schedule.
func (o *claimOperator) tendSchedule(round int) {
	p, x := o.w.p, &o.w.turns
	if !p.TendsSchedules || len(p.Schedules) == 0 {
		return
	}
	if x.byHand == nil {
		x.byHand = map[engine.Actor]handFiring{}
	}
	switch s, key := &p.Schedules[o.IntN(len(p.Schedules))], fmt.Sprint("round ", round); o.IntN(4) {
	case 0:
		o.pauseSchedule(s)
	case 1:
		o.trigger(s, key)
	default:
		o.backfill(s, key)
	}
}

// insistOnShards is insist for an act that fails while a shard is away.
func (o *claimOperator) insistOnShards(act func(context.Context, *dispatch.Component) error) bool {
	return o.insist(func(ctx context.Context, c *dispatch.Component) error {
		err := act(ctx, c)
		for tries := 0; tries < 30 && o.w.p.Shards > 0 && engine.CodeOf(err) == engine.ErrUnavailable && o.w.delay(time.Second); tries++ {
			err = act(ctx, c)
		}
		return err
	})
}

func (o *claimOperator) pauseSchedule(s *engine.Reminder) {
	set := func(on bool) (before, after time.Time) {
		before = time.Now()
		o.insistOnShards(func(ctx context.Context, c *dispatch.Component) error {
			if err := c.Session().Operator().PauseReminder(ctx, s.Actor, s.Name, on); err != nil {
				return err
			}
			list, _, err := c.PageOfReminders(ctx, s.Actor.Type, "", dispatch.RemindersPerPage)
			isShown := func(r engine.Reminder) bool { return r.Name == s.Name && r.Paused == on && r.Within == s.Within }
			if err == nil && (len(list) != len(o.w.p.Schedules) || !slices.ContainsFunc(list, isShown)) {
				o.w.fail("turns: the pause of %s is %v, and the list has %+v", s.Name, on, list)
			}
			return err
		})
		o.w.note("a tenant sets the pause of %s to %v", s.Name, on)
		return before, time.Now()
	}
	pause := schedulePause{schedule: s}
	pause.asked, pause.since = set(true)
	o.w.delay(someSeconds(o.Rand, 12))
	pause.until, pause.ended = set(false)
	o.w.turns.pauses = append(o.w.turns.pauses, pause)
}

// trigger sends one trigger twice. Only its first run counts as made by hand, so checkFiringTime finds a second run.
func (o *claimOperator) trigger(s *engine.Reminder, key string) {
	hand := handFiring{made: time.Now()}
	for try := range 2 {
		o.insistOnShards(func(ctx context.Context, c *dispatch.Component) error {
			fired, err := c.Trigger(ctx, s.Actor, s.Name, key)
			if o.w.note("a tenant triggers %s: %s %v", s.Name, fired.Run, err); err == nil && try == 0 {
				o.noteHandFiring(fired.Run, hand)
			}
			return err
		})
		o.w.delay(someSeconds(o.Rand, 2))
	}
}

// backfill covers the last three periods. It must start the firings that are known as skipped, and none that has acted.
func (o *claimOperator) backfill(s *engine.Reminder, key string) {
	hand, before := handFiring{time.Now(), key}, o.w.turns.copyFirings()
	var done dispatch.Backfilled
	alive := o.insistOnShards(func(ctx context.Context, c *dispatch.Component) (err error) {
		done, err = c.Backfill(ctx, dispatch.Backfill{Actor: s.Actor, Name: s.Name, From: hand.made.Add(-3 * s.Every), Until: hand.made, Key: key})
		o.w.note("a tenant backfills %s: %+v %v", s.Name, done, err)
		return err
	})
	switch {
	case !alive:
	case len(done.Started)+len(done.Found) != 3:
		o.w.fail("turns: a backfill of three periods has %+v", done)
	case slices.ContainsFunc(done.Found, func(id string) bool { return before[id].skipped }):
		o.w.fail("turns: a backfill leaves a skipped firing out: %+v", done)
	case slices.ContainsFunc(done.Started, func(id string) bool { return before[id].acted && !before[id].purged }):
		o.w.fail("turns: a backfill repeats a firing that has its run: %+v", done)
	}
	for _, id := range done.Started {
		o.noteHandFiring(id, hand)
	}
}

// copyFirings returns the present state of the firings, by the ids of their runs.
func (x *turnWorld) copyFirings() map[string]turn {
	x.Lock()
	defer x.Unlock()
	all := map[string]turn{}
	for _, t := range x.runs {
		if t.actor.Type == claimTickType {
			all[t.actor.ID] = *t
		}
	}
	return all
}

func (o *claimOperator) noteHandFiring(id string, hand handFiring) {
	x := &o.w.turns
	t := x.ofClaim(engine.Actor{Type: claimTickType, ID: id}, claimInput{Tenant: "a"})
	x.Lock()
	defer x.Unlock()
	x.byHand[t.actor], t.wasSkipped, t.skipped, t.closedAt = hand, t.skipped, false, time.Time{}
}

// noteDeadline checks the deadline of a firing, which is its tell or its run, and tells the world if that deadline has cancelled the firing.
func (o *claimOperator) noteDeadline(in *engine.Info) {
	r, run := in.Request, in.Request.Actor
	if r.Reminder != "" {
		run = engine.RunOfFiring(run, r.Reminder, r.NotBefore)
	}
	schedule, _ := o.w.p.firing(&turn{actor: run})
	if schedule == nil || schedule.Within == 0 {
		return
	}
	expired := in.Status == engine.StatusCanceled && !in.Ended.Before(r.Created.Add(schedule.Within))
	if expired {
		o.w.turns.ofClaim(run, claimInput{Tenant: "a"})
	}
	isLost := false
	o.w.turns.each(run, func(t *turn) {
		t.expired, isLost = t.expired || expired, r.Within < schedule.Within && !t.redone && !in.Status.Over() && in.Status != engine.StatusParked
	})
	if isLost {
		o.w.fail("turns: %v lacks the deadline of its schedule", run)
	}
}
