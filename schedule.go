package pawl

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/rules/cron"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// When is the time or schedule of a reminder: the result of [After], [At], [Every], [Months] or [Cron].
type When interface {
	schedule(*engine.Reminder) error
}

// Misfire selects what happens to firings that were due while the engine was down.
type Misfire int

// The values of Misfire.
const (
	FireOnce Misfire = iota // fire once, at once; the default
	FireAll                 // fire once for each missed firing
	FireNone                // skip missed firings
)

// Overlap selects what a schedule does if a firing is due while the run of an earlier firing, or an undo of that run,
// is still open.
type Overlap int

// The values of Overlap. A skipped firing is a run that ends as canceled, before its code begins.
const (
	// OverlapInOrder is the default. The firing waits while an earlier run, or one of its calls, children or undos, executes or retries.
	// It does not wait for a run that is parked, or waits for an event or a timer. No firing is skipped, and they begin in order.
	OverlapInOrder = Overlap(engine.OverlapUnset)
	OverlapAllow   = Overlap(engine.OverlapAllow) // begin the run at once
	OverlapSkip    = Overlap(engine.OverlapSkip)  // skip the firing
	OverlapWait    = Overlap(engine.OverlapWait)  // wait for the end of that run; except with FireAll, further firings are skipped meanwhile
)

// Periodic is the schedule of a reminder that repeats.
type Periodic struct {
	every            time.Duration
	byCron, byMonths bool
	months           int
	cron, zone       string
	from             time.Time
	misfire          Misfire
	overlap          Overlap
	within           time.Duration
}

// Every returns a schedule with the period d, which must be positive. The first firing is after
// d.
func Every(d time.Duration) Periodic { return Periodic{every: d} }

// Cron returns a schedule by a cron expression, in a time zone such as "Europe/Vienna"; "" is UTC.
// The expression has the fields minute, hour, day, month and weekday, as in "0 8 * * MON-FRI", or
// is @hourly, @daily, @weekly, @monthly or @yearly. A time that the clock skips in spring fires
// when the clock jumps, and one that comes twice in autumn fires the first time. An expression
// whose hour is * keeps its pace through both.
func Cron(expression, zone string) Periodic {
	return Periodic{byCron: true, cron: expression, zone: zone}
}

// Months returns a schedule with a period of n calendar months in a time zone; "" is UTC. The first
// firing is after n months, or at [Periodic.From]. All are on the day and at the time of day of that
// beginning, or on the last day of a shorter month: January 31, February 28, March 31. A change of
// the clock counts as for [Cron].
func Months(n int, zone string) Periodic { return Periodic{byMonths: true, months: n, zone: zone} }

// Due returns the time for which the invocation of ctx was scheduled: that of a reminder's firing,
// or of a [Delay]. It stays the same however late the invocation runs, and over its tail calls. For
// other invocations, and outside of methods, it is the zero time.
//
// The time is in UTC. For the day in the zone of a schedule, convert it with [time.Time.In].
func Due(ctx context.Context) time.Time {
	attempt := dispatch.From(ctx)
	if attempt == nil || attempt.Request().NotBefore.IsZero() {
		return time.Time{}
	}
	due := attempt.Request().NotBefore
	if run := runOf(ctx); run != nil && !run.Adopts(dueInUTC) {
		return due.Round(0)
	}
	return due.UTC()
}

// dueInUTC is stored in a run. Pawl 0.10 gave the time in the worker's zone, and a replay must give what its steps have recorded.
const dueInUTC = "the due time in UTC"

// From sets the time of the first firing of [Every] and [Months], or the earliest one of [Cron]. If t is in the
// past, the firings since then count as missed.
func (p Periodic) From(t time.Time) Periodic { p.from = t; return p }

// Misfire sets what happens to missed firings. The default is [FireOnce].
func (p Periodic) Misfire(m Misfire) Periodic { p.misfire = m; return p }

// Overlap sets what happens to a firing of a workflow while an earlier run of the schedule is open. The default is [OverlapInOrder].
func (p Periodic) Overlap(o Overlap) Periodic { p.overlap = o; return p }

// Within gives each firing a deadline, at which Pawl cancels it as with [Within]. The time counts from when the firing
// is actually made, however late that is, and includes any wait for an earlier run or a limit. The default is 0, for no
// deadline.
func (p Periodic) Within(d time.Duration) Periodic { p.within = d; return p }

// Reminder is a durable timer of an actor, as returned by [Schedules] and [Admin.Schedules].
type Reminder struct {
	Type, ID     string // of the actor
	Name, Method string
	Next, Last   time.Time     // when the next and the last firing are due; zero for none
	Every        time.Duration // the period, or
	Cron, Zone   string        // the expression; with neither, it fires once
	Paused       bool
	Edited       bool // an operator has set it
	Overlap      Overlap
	Within       time.Duration // from each firing to its deadline; 0 for none
}

// Schedule sets a reminder: a durable timer that calls m on an actor, or starts a run of a workflow, once or
// periodically. Reminders survive every failure, never fire early, and each firing runs once.
//
//	err := pawl.Schedule(ctx, Report.Ref("sales"), "nightly", Report.Run, "EUR", pawl.Cron("@daily", ""))
//
// In a client, Schedule returns once the reminder is committed. In a method, the reminder is recorded when the method
// succeeds. If a firing is due while the last one has not started, the two are merged, except with [FireAll].
//
// # Setting a reminder again
//
// The name has at most 128 bytes. A new reminder replaces the actor's earlier reminder with that name, and does not
// fire again for times that the old one covered.
//
// You can safely call Schedule at each start of your program. If a repeating reminder has the same method, input and
// times as before, its next firing and any change by an operator stay, and only the labels of ctx ([WithLabel]) are
// updated. Setting a one-time reminder again postpones it.
//
// If a method of the same actor replaces the reminder, a due firing that has not started is removed. So the method can
// postpone a timeout that has just come due. If both reminders repeat, or if the change comes from elsewhere, due
// firings are still sent.
//
// # During deployments
//
// If a newer release changed the reminder before this process started, Schedule takes effect only once no such release
// is up. If you roll back a release that changed a reminder, Pawl restores the version that this process set in its
// first ten seconds.
func Schedule[A, In, Out any](
	ctx context.Context, to Ref[A], name string, m func(A, context.Context, In) (Out, error), in In, w When,
) error {
	r, err := prepare(ctx, to, m)
	if err != nil {
		return err
	}
	if err := r.inFlow(); err != nil {
		return err
	}
	if err := r.encode(in); err != nil {
		return err
	}
	ch := engine.ReminderChange{Reminder: engine.Reminder{Actor: r.call.To, Name: name, Method: r.call.Method, Payload: r.call.Payload}}
	if err := w.schedule(&ch.Reminder); err != nil {
		return r.about(misuse.New(ErrBadMethod, fmt.Errorf("set reminder %q: %w", name, err)))
	}
	_, err = hooked(ctx, r, OpSend, func(r *request, ctx context.Context) (None, error) { return None{}, changeReminder(ctx, r.origin, ch) })
	return err
}

// Unschedule removes a reminder, and its firings that have not begun. It does nothing if there is
// none. The change is recorded as described for [Schedule].
func Unschedule[A any](ctx context.Context, to Ref[A], name string) error {
	o, err := originOf(ctx)
	if err != nil {
		return err
	}
	return changeReminder(ctx, o, engine.ReminderChange{
		Reminder: engine.Reminder{Actor: to.actor(), Name: name}, Remove: true,
	})
}

// Schedules returns the reminders of an actor, sorted by name. In a method, they include the method's own changes.
// Inside a workflow, call Schedules in an action.
func Schedules[A any](ctx context.Context, of Ref[A]) ([]Reminder, error) {
	o, err := originOfSchedules(ctx)
	if err != nil {
		return nil, err
	}
	var rs []engine.Reminder
	if o.attempt != nil {
		rs, err = o.attempt.Reminders(ctx, of.actor())
	} else {
		rs, err = o.comp.Session().Reminders(ctx, of.actor())
	}
	if err != nil {
		return nil, fmt.Errorf("list reminders of %v: %w", of, err)
	}
	out := make([]Reminder, len(rs))
	for i, r := range rs {
		out[i] = reminderOf(&r)
	}
	return out, nil
}

// Schedules returns up to limit reminders of all actors of a type, or of any type for "". The next
// to fire is first, and the paused are last. For a complete list, use [Admin.AllSchedules].
func (a *Admin) Schedules(ctx context.Context, typ string, limit int) (list []Reminder, err error) {
	op, err := a.operator()
	if err = cmp.Or(err, refuseSchedulesInRun(ctx)); err != nil || limit <= 0 {
		return nil, err
	}
	all, err := engine.Inquire[report.Schedules](ctx, op, engine.Inquiry{Subject: engine.SubjectSchedules, Query: engine.Query{Type: typ, Limit: limit}, Reminders: true})
	for _, s := range all.Items {
		every, _ := time.ParseDuration(s.Every)      // 0 for none
		within, _ := time.ParseDuration(s.Within)    // likewise
		overlap, _ := engine.ParseOverlap(s.Overlap) // the engine has written the name
		list = append(list, Reminder{s.Type, s.Actor, s.Reminder, s.Method, s.Due, s.Last, every, s.Cron, s.Zone, s.Paused, s.Edited, Overlap(overlap), within})
	}
	return list, err
}

// AllSchedules iterates over the reminders of a workflow or an actor type, or of any type for "", sorted by type, id and name. A
// reminder that exists throughout comes exactly once, even if it fires or changes meanwhile. An error ends the iteration.
func (a *Admin) AllSchedules(ctx context.Context, typ string) iter.Seq2[Reminder, error] {
	return func(yield func(Reminder, error) bool) {
		comp, err := a.workerForSchedules(ctx)
		for cursor, more := "", true; more && err == nil; more = cursor != "" {
			var page []engine.Reminder
			page, cursor, err = comp.PageOfReminders(ctx, typ, cursor, dispatch.RemindersPerPage)
			for i := 0; i < len(page) && err == nil; i++ {
				if !yield(reminderOf(&page[i]), nil) {
					return
				}
			}
		}
		if err != nil {
			yield(Reminder{}, fmt.Errorf("list reminders: %w", err))
		}
	}
}

// PauseSchedule stops a reminder from firing until you call [Admin.UnpauseSchedule], even if the reminder is set again
// in between. Inside a workflow, call this and the other methods for schedules in an action.
func (a *Admin) PauseSchedule(ctx context.Context, typ, id, name string) error {
	if err := refuseSchedulesInRun(ctx); err != nil {
		return err
	}
	return a.onActor(typ, id, "pause a reminder of", func(op engine.Operator, a engine.Actor) error { return op.PauseReminder(ctx, a, name, true) })
}

// UnpauseSchedule ends the pause of a reminder. One that repeats continues with its next time.
func (a *Admin) UnpauseSchedule(ctx context.Context, typ, id, name string) error {
	if err := refuseSchedulesInRun(ctx); err != nil {
		return err
	}
	return a.onActor(typ, id, "unpause a reminder of", func(op engine.Operator, a engine.Actor) error { return op.PauseReminder(ctx, a, name, false) })
}

// TriggerSchedule fires a reminder now, in addition to its regular times, even if it is paused. The firing obeys
// [Overlap] and limits. For a workflow, it returns the id of the run.
//
// Calls with the same key fire only once, for as long as Pawl keeps that run. With the key "", every call fires. So
// pass a key in code that can be retried, such as [StepID] in an action.
func (a *Admin) TriggerSchedule(ctx context.Context, typ, id, name, key string) (run string, _ error) {
	comp, err := a.workerForSchedules(ctx)
	if err != nil {
		return "", err
	}
	fired, err := comp.Trigger(ctx, engine.Actor{Type: typ, ID: id}, name, cmp.Or(key, comp.Session().NewID().String()))
	return fired.Run, err
}

// BackfillSchedule starts the runs that a workflow's schedule would have started at times t with from <= t < until. It
// returns the ids of the runs that it started, and of those that already existed. After an error, repeat the call to
// start the rest.
//
// A firing gets a new run if it was skipped for overlap, or canceled before its code started. The runs begin oldest
// first, and wait for each other as the schedule's [Overlap] says.
//
// The error is [ErrBadPayload], and nothing starts, if the range has a firing that may have run before (see
// [RepeatFirings]), a firing in the future or over 1,000 firings, or if the reminder fires only once or calls an actor.
func (a *Admin) BackfillSchedule(ctx context.Context, typ, id, name string, from, until time.Time, opts ...BackfillOption) (started, found []string, _ error) {
	comp, err := a.workerForSchedules(ctx)
	if err != nil {
		return nil, nil, err
	}
	b := dispatch.Backfill{Actor: engine.Actor{Type: typ, ID: id}, Name: name, From: from, Until: until}
	for _, o := range opts {
		b.Repeat = b.Repeat || o.repeats
	}
	done, err := comp.Backfill(ctx, b)
	return done.Started, done.Found, err
}

// BackfillOption is an option of [Admin.BackfillSchedule].
type BackfillOption struct{ repeats bool }

// RepeatFirings lets a backfill also start the firings that may have run before: those whose runs were purged or are no
// longer kept ([Keep]), and those from before a change of the schedule's times. The new runs have new idempotency keys,
// so their effects happen again.
func RepeatFirings() BackfillOption { return BackfillOption{repeats: true} }

func (d Delay) schedule(r *engine.Reminder) error { r.Due = d.moment(); return nil } //nolint:unparam // it implements When

func (p Periodic) schedule(r *engine.Reminder) (err error) {
	r.Every, r.Cron, r.Zone, r.Misfire, r.Overlap = p.every, p.cron, p.zone, engine.Misfire(p.misfire), engine.Overlap(p.overlap)
	r.Within = p.within
	r.Declare(p.from)
	switch {
	case p.byMonths:
		err = dispatch.SetMonths(r, p.months, p.from)
	case p.byCron && p.from.IsZero():
		r.Due, err = cron.Next(p.cron, p.zone, time.Now())
	case p.byCron:
		r.Due, err = cron.Next(p.cron, p.zone, p.from.Add(-1))
	case p.every <= 0:
		err = fmt.Errorf("the period %v is not positive", p.every)
	default:
		r.Due = cmp.Or(p.from, time.Now().Add(p.every))
	}
	return err
}

func reminderOf(r *engine.Reminder) Reminder {
	return Reminder{r.Actor.Type, r.Actor.ID, r.Name, r.Method, r.Next().UTC(), r.Last.UTC(), r.Every, r.Cron, r.Zone, r.Paused, r.Edited, Overlap(r.Overlap), r.Within}
}

func changeReminder(ctx context.Context, o origin, ch engine.ReminderChange) error {
	if err := cmp.Or(
		engine.CheckName("reminder name", ch.Name, engine.NameLimit), engine.CheckName("actor id", ch.Actor.ID, engine.KeyLimit),
	); err != nil {
		return err
	}
	return o.caller().Remind(ctx, ch)
}

// workerForSchedules is Admin.worker for a call that the code of a workflow must not make.
func (a *Admin) workerForSchedules(ctx context.Context) (*dispatch.Worker, error) {
	if err := refuseSchedulesInRun(ctx); err != nil {
		return nil, err
	}
	return a.worker()
}

// refuseSchedulesInRun returns an error in the code of a workflow, since each replay would repeat a call that has no record.
func refuseSchedulesInRun(ctx context.Context) error {
	if runOf(ctx) != nil {
		return misuse.New(ErrBadMethod, dispatch.ErrScheduleInWorkflow)
	}
	return nil
}

// originOfSchedules is originOf for [Schedules]. An action reads as a client does.
func originOfSchedules(ctx context.Context) (origin, error) {
	if actionOf(ctx) != nil {
		return originOfView(ctx)
	}
	if err := refuseSchedulesInRun(ctx); err != nil {
		return origin{}, err
	}
	return originOf(ctx)
}
