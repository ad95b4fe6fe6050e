package program

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file pauses, lists, labels, triggers and backfills the schedules, as a tenant does. turnfirings.go checks the resulting runs.

// tending records the acts on schedules. Only the client of the claims writes it.
type tending struct {
	byHand map[engine.Actor]handFiring
	pauses []schedulePause
	labels []scheduleLabel
}

// scheduleLabel is a label that a schedule has had since a time.
type scheduleLabel struct {
	schedule *engine.Reminder
	key      string
	since    time.Time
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
	s, key := &p.Schedules[o.IntN(len(p.Schedules))], fmt.Sprint("round ", round)
	if round%2 == 1 {
		o.relabel(s, key)
	}
	switch o.IntN(4) {
	case 0:
		o.pauseSchedule(s)
	case 1:
		o.trigger(s, key)
	default:
		until := time.Now()
		if started := o.backfill(s, key, until); len(started) > 0 && o.IntN(3) == 0 {
			o.cancelBackfill(started)
			o.backfill(s, key+" again", until)
		}
	}
}

// cancelBackfill cancels some runs, the last first, and looks at their ends.
func (o *claimOperator) cancelBackfill(ids []string) {
	for _, id := range slices.Backward(ids) {
		run := engine.Actor{Type: claimTickType, ID: id}
		o.w.turns.each(run, func(t *turn) { t.stopped = true })
		o.insist(func(ctx context.Context, c *dispatch.Worker) error {
			o.w.note("a tenant cancels %v: %v", run, c.Session().Operator().Cancel(ctx, c.Session().Origin().RunID(run), "", false))
			return nil
		})
	}
	o.w.delay(time.Second)
	o.attendClaims()
}

// insistOnShards is insist for an act that fails while a shard is away.
func (o *claimOperator) insistOnShards(act func(context.Context, *dispatch.Worker) error) bool {
	return o.insist(func(ctx context.Context, c *dispatch.Worker) error {
		err := act(ctx, c)
		for attempts := 0; attempts < 30 && o.w.p.Shards > 0 && engine.CodeOf(err) == engine.ErrUnavailable && o.w.delay(time.Second); attempts++ {
			err = act(ctx, c)
		}
		return err
	})
}

func (o *claimOperator) pauseSchedule(s *engine.Reminder) {
	set := func(on bool) (before, after time.Time) {
		before = time.Now()
		o.insistOnShards(func(ctx context.Context, c *dispatch.Worker) error {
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

// relabel sets a schedule again with the same declaration, a new label, and none of its former labels. Only a release that does not lead is ignored.
func (o *claimOperator) relabel(s *engine.Reminder, key string) {
	change := engine.ReminderChange{Reminder: o.declared[s.Name]}
	change.Labels = engine.Labels("").With(key, "yes")
	o.remind(change)
	o.insistOnShards(func(ctx context.Context, c *dispatch.Worker) error {
		r, err := c.Reminder(ctx, s.Actor, s.Name)
		switch {
		case err != nil:
		case r.Labels.Get(key) != "":
			o.w.note("a tenant has added the label %q to %s", key, s.Name)
			o.w.turns.labels = append(o.w.turns.labels, scheduleLabel{s, key, time.Now()})
		case r.RelabeledBy == "":
			o.w.fail("turns: %s ignores the label %q", s.Name, key)
		}
		return err
	})
}

// checkLabels checks that the run of a firing has its tenant, and the labels that were added before it was due.
func (o *claimOperator) checkLabels(r *engine.Request) {
	schedule, due := o.w.p.firing(&turn{actor: r.Actor})
	for _, l := range o.w.turns.labels {
		if l.schedule == schedule && due.After(l.since) && (r.Labels.Get(l.key) == "" || r.Labels.Get(tenantLabel) == "") {
			o.w.fail("turns: %v has the labels %q, and lacks %q or its tenant", r.Actor, r.Labels, l.key)
		}
	}
}

// trigger sends one trigger twice. Only its first run counts as made by hand, so checkFiringTime finds a second run.
func (o *claimOperator) trigger(s *engine.Reminder, key string) {
	hand := handFiring{made: time.Now()}
	for attempt := range 2 {
		o.insistOnShards(func(ctx context.Context, c *dispatch.Worker) error {
			fired, err := c.Trigger(ctx, s.Actor, s.Name, key)
			if o.w.note("a tenant triggers %s: %s %v", s.Name, fired.Run, err); err == nil && attempt == 0 {
				o.noteHandFiring(fired.Run, hand)
			}
			return err
		})
		o.w.delay(someSeconds(o.Rand, 2))
	}
}

// backfill covers three periods, and returns the runs that it has started. It must start the firings that are known to have ended unbegun, and none that has acted,
// unless it has refused a purged run and is told to repeat that.
func (o *claimOperator) backfill(s *engine.Reminder, key string, until time.Time) []string {
	hand, before := handFiring{time.Now(), key}, o.w.turns.copyFirings()
	order := dispatch.Backfill{Actor: s.Actor, Name: s.Name, From: until.Add(-3 * s.Every), Until: until, Key: key}
	mayRefuse := o.checkPlan(order, before)
	var done dispatch.Backfilled
	alive := o.insistOnShards(func(ctx context.Context, c *dispatch.Worker) (err error) {
		if done, err = c.Backfill(ctx, order); mayRefuse && engine.CodeOf(err) == engine.ErrBadPayload && len(done.Started) == 0 {
			order.Repeat = true
			done, err = c.Backfill(ctx, order)
		}
		o.w.note("a tenant backfills %s: %+v %v", s.Name, done, err)
		return err
	})
	switch {
	case !alive:
	case len(done.Started)+len(done.Found) != 3:
		o.w.fail("turns: a backfill of three periods has %+v", done)
	case slices.ContainsFunc(done.Found, func(id string) bool { return before[id].unbegun }):
		o.w.fail("turns: a backfill leaves a skipped or canceled firing out: %+v", done)
	case slices.ContainsFunc(done.Started, func(id string) bool { return before[id].acted && (!before[id].purged || !order.Repeat) }):
		o.w.fail("turns: a backfill repeats a firing that has its run: %+v", done)
	}
	for _, id := range done.Started {
		o.noteHandFiring(id, hand)
	}
	return done.Started
}

// checkPlan makes a dry run. Of the firings that would start, the plan must name those that have acted, and none that has never had a run.
func (o *claimOperator) checkPlan(order dispatch.Backfill, before map[string]turn) (namesSome bool) {
	var plan dispatch.Backfilled
	order.DryRun = true
	o.insistOnShards(func(ctx context.Context, c *dispatch.Worker) (err error) {
		plan, err = c.Backfill(ctx, order)
		return err
	})
	for _, id := range plan.Started {
		t, isNamed := before[id], slices.Contains(plan.Unknown, id)
		_, wasBackfilled := o.w.turns.byHand[t.actor]
		if t.acted && !isNamed || isNamed && !t.purged && !wasBackfilled {
			o.w.fail("turns: the plan of a backfill is wrong about %s: %+v", id, plan)
		}
	}
	if slices.ContainsFunc(plan.Found, func(id string) bool { return before[id].unbegun }) {
		o.w.fail("turns: the plan of a backfill leaves a skipped or canceled firing out: %+v", plan)
	}
	return plan.Unknown != nil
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
	t.wasSkipped, t.wasCanceled = t.skipped, t.unbegun && !t.skipped
	x.byHand[t.actor], t.skipped, t.unbegun, t.closedAt = hand, false, false, time.Time{}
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
