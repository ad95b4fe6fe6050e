package pawl

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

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
// A firing gets a new run if it was skipped for overlap, or canceled before its code started. It also gets one, with a
// warning in the log, if Pawl no longer keeps its old run ([Keep]); `pawl schedules backfill --dry-run` names those
// beforehand. Unless the schedule has [OverlapAllow], the runs execute one at a time, oldest first.
//
// The error is [ErrBadPayload] if the range has a firing in the future or over 1,000 firings, or if the reminder fires
// only once or calls an actor.
func (a *Admin) BackfillSchedule(ctx context.Context, typ, id, name string, from, until time.Time) (started, found []string, _ error) {
	comp, err := a.workerForSchedules(ctx)
	if err != nil {
		return nil, nil, err
	}
	done, err := comp.Backfill(ctx, dispatch.Backfill{Actor: engine.Actor{Type: typ, ID: id}, Name: name, From: from, Until: until})
	return done.Started, done.Found, err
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
