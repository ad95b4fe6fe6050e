package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file lists and triggers the schedules of an application, for all languages and for HTTP.

// RemindersPerPage is the largest page of [Worker.PageOfReminders].
const RemindersPerPage = 1000

// ErrScheduleInWorkflow is the cause of the error for an act on a schedule that a run does not record.
var ErrScheduleInWorkflow = errors.New("each replay of a workflow would repeat this call on schedules: make it in an action")

// PageOfReminders returns reminders of a type, or of all types for "", by type, id and name, without payloads and labels. Next is the
// cursor of the following page, or empty. A reminder that exists from the first page to the last is on exactly one page.
func (c *Worker) PageOfReminders(ctx context.Context, typ, cursor string, limit int) (page []engine.Reminder, next string, _ error) {
	s := c.Session()
	q := engine.Inquiry{Subject: engine.SubjectReminders, Query: engine.Query{Type: typ, Limit: limit + 1}, From: cursor}
	items, err := engine.Inquire[[]engine.ListedReminder](ctx, s.Operator(), q)
	if err != nil {
		return nil, "", err
	}
	if len(items) > limit {
		items, next = items[:limit], items[limit-1].Cursor
	}
	for i := range items {
		page = append(page, items[i].Reminder)
	}
	return page, next, s.Wait(ctx, s.Last())
}

// Reminder returns one reminder of an actor, or ErrNotFound. Its payload may be a reference.
func (c *Worker) Reminder(ctx context.Context, a engine.Actor, name string) (*engine.Reminder, error) {
	list, err := c.Session().Reminders(ctx, a)
	if i := slices.IndexFunc(list, func(r engine.Reminder) bool { return r.Name == name }); i >= 0 {
		return &list[i], nil
	}
	return nil, cmp.Or(err, engine.NoReminder(a, name))
}

// Triggered is the result of [Worker.Trigger].
type Triggered struct {
	Started
	Run string // the id of the workflow's run; empty for the method of an actor
}

// Trigger fires a reminder now, also during a pause. Triggers with the same key fire once, since the id of the run has a digest of the
// key. With an empty key that id has the time, like the id of any firing.
func (c *Worker) Trigger(ctx context.Context, a engine.Actor, name, key string) (t Triggered, _ error) {
	r, err := c.Reminder(ctx, a, name)
	if err = cmp.Or(engine.CheckName("key", key, engine.KeyLimit), err); err != nil {
		return t, err
	}
	call := firingOf(ctx, r, time.Now())
	if key != "" {
		call.Key = fmt.Sprintf("trigger-%016x", engine.Derive("trigger", name, key).Lo)
		if firesRuns(r) {
			call.To.ID = a.ID + "@" + name + "@" + call.Key
		}
	}
	if t.Started, err = c.fire(ctx, call); err == nil && r.Method == engine.WorkflowMethod {
		t.Run = call.To.ID
	}
	return t, err
}

// firesRuns reports whether each firing of a reminder has its own run.
func firesRuns(r *engine.Reminder) bool { return r.Method == engine.WorkflowMethod && r.Repeats() }

// firingOf returns the call that makes a firing by hand. For a workflow, To is the actor of the run.
func firingOf(ctx context.Context, r *engine.Reminder, due time.Time) Call {
	call := Call{To: r.Actor, Method: r.Method, Payload: r.Payload, NotBefore: due, Person: engine.PersonOf(ctx), fires: r}
	if firesRuns(r) {
		call.To = engine.RunOfFiring(r.Actor, r.Name, due)
	}
	return call
}

// isNamedFiring reports whether the call is a firing by hand whose run has the id To, whatever its due time.
func (call *Call) isNamedFiring() bool { return call.fires != nil && firesRuns(call.fires) }

func (c *Worker) fire(ctx context.Context, call Call) (Started, error) {
	if err := engine.CheckNames(call.To, call.Method); err != nil {
		return Started{}, err
	}
	run, err := c.Start(ctx, call)
	if call.isNamedFiring() && errors.Is(err, engine.ErrKeyReused) { // the run has a former input of the schedule
		return Started{ID: c.Session().Origin().RunID(call.To), Answer: engine.StartFound}, nil
	}
	return run, err
}

// checkFiringDeadline rejects a Within that is out of range.
func checkFiringDeadline(r *engine.Reminder) error {
	if r.Within < 0 || r.Within > longestWait {
		return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf(
			"the option within of the reminder %q is %v: use a positive duration of at most %v", r.Name, r.Within, longestWait)}
	}
	return nil
}
