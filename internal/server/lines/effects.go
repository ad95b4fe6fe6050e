package lines

import (
	"cmp"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/cron"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/topics"
)

// hold takes an effect that leaves with the outcome of a run.
func (r *run) hold(m *Message) error {
	switch m.Op {
	case "put", "remove", "clear":
		return r.inst.writeEntry(m)
	case "offer":
		o, err := m.offer()
		if err != nil {
			return err
		}
		return r.attempt.Offer(m.labelled(r.attempt), o)
	case "delegate":
		return r.delegate(m)
	case "schedule", "unschedule":
		change, err := m.reminder()
		if err != nil {
			return err
		}
		return r.attempt.Remind(m.labelled(r.attempt), change)
	case "subscribe", "unsubscribe":
		s, err := m.subscription()
		switch {
		case err != nil:
			return err
		case m.Op == "subscribe":
			return topics.SubscribeIn(r.attempt, s)
		}
		return topics.UnsubscribeIn(r.attempt, s)
	}
	call, err := m.request()
	if err == nil {
		_, err = r.attempt.Tell(m.labelled(r.attempt), call)
	}
	return err
}

// reminder returns the change that a schedule or an unschedule asks for.
func (m *Message) reminder() (engine.ReminderChange, error) {
	change := engine.ReminderChange{Remove: m.Op == "unschedule", Reminder: engine.Reminder{Actor: m.actor(), Name: m.Name}}
	if err := checkName("schedule", m.Name); err != nil || change.Remove {
		return change, err
	}
	change.Method, change.Payload, change.Due, change.Every = m.Method, m.Input, m.due(), m.Every.Duration()
	if change.Within = m.EachWithin.Duration(); m.EachWithin < 0 {
		return change, errorf(engine.ErrBadMethod, "the option within of the schedule %q is negative", m.Name)
	}
	var err error
	if change.Misfire, err = engine.ParseMisfire(m.Misfire); err != nil {
		return change, errorf(engine.ErrBadMethod, "the schedule %q: %w", m.Name, err)
	}
	if change.Overlap, err = engine.ParseOverlap(m.Overlap); err != nil {
		return change, errorf(engine.ErrBadMethod, "the schedule %q: %w", m.Name, err)
	}
	switch {
	case m.Months != 0:
		change.Zone = m.Zone
		if err = dispatch.SetMonths(&change.Reminder, m.Months, m.At); err != nil {
			return change, errorf(engine.ErrBadMethod, "the schedule %q: %w", m.Name, err)
		}
		_, err = m.call()
		return change, err
	case m.Cron != "":
		change.Cron, change.Zone, change.Every = m.Cron, m.Zone, 0
		if change.Due, err = cron.Next(m.Cron, m.Zone, time.Now()); err != nil {
			return change, errorf(engine.ErrBadMethod, "the schedule %q: %w", m.Name, err)
		}
	case !change.Due.IsZero():
	case change.Every > 0:
		change.Due = time.Now().Add(change.Every)
	default:
		return change, errorf(engine.ErrBadMethod, "the schedule %q needs a time or a positive period", m.Name)
	}
	if change.Declare(m.At); m.After != nil { // the delay counts, not the time at which it ends
		change.Declare(time.Time{}.Add(m.After.Duration()))
	}
	_, err = m.call()
	return change, err
}

// subscription returns the subject of a subscribe or an unsubscribe.
func (m *Message) subscription() (s topics.Subscription, err error) {
	if m.Op == "subscribe" {
		_, err = m.call()
	}
	s = topics.Subscription{Actor: m.actor(), Name: m.Topic, Topic: m.Topic, Method: m.Method, ContentType: "application/json"}
	return s, cmp.Or(err, checkName("topic", m.Topic))
}

func checkName(of, name string) error {
	if name == "" {
		return errorf(engine.ErrBadMethod, "the name of the %s is empty", of)
	}
	return engine.CheckName(of, name, engine.NameLimit)
}
