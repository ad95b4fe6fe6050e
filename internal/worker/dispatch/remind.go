package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/rules/cron"
)

// Remind sets or removes a reminder from outside of methods, and returns when
// that is committed. If the incarnation ends meanwhile, the next one finds out whether
// it is recorded, and does it again if it is not.
func (c *Worker) Remind(ctx context.Context, ch engine.ReminderChange) error {
	ch.Labels, ch.Release = LabelsOf(ctx), c.releaseOf(&ch.Reminder)
	n, err := c.present(ctx)
	if err != nil {
		return err
	}
	ch.AtStart = n.declaresAtStart(&ch)
	for left := false; ; {
		sent, err := n.tryRemind(ctx, ch)
		if err == nil {
			n.noteDeclaration(ctx, ch)
		}
		if !errors.Is(err, engine.ErrFenced) {
			return err
		}
		left = left || sent
		next, gone := n.after(ctx)
		switch {
		case gone == nil:
		case !left || errors.Is(gone, engine.ErrFenced):
			return err
		default:
			return unknownReminder(&ch, context.Cause(ctx))
		}
		if n = next; !left {
			continue
		}
		done, err := n.reminded(ctx, &ch)
		if done || err != nil && !errors.Is(err, engine.ErrFenced) {
			return err
		}
	}
}

// earliestYear bounds the beginning of a repeating reminder, so that a time.Duration reaches from
// there to its next firing.
const earliestYear = 1900

// SetMonths lets a reminder, whose other fields are set, fire every n calendar months of its zone. The
// first firing is at from, or n months from now if that is zero.
func SetMonths(r *engine.Reminder, n int, from time.Time) (err error) {
	r.Every, r.Cron = 0, fmt.Sprint(n, " months")
	r.Declare(from) // without the present time, so that the same schedule again changes nothing
	now := time.Now()
	if r.Cron, err = cron.Months(n, r.Zone, cmp.Or(from, now)); err != nil {
		return err
	}
	if r.Due = from; from.IsZero() {
		r.Due, err = cron.Next(r.Cron, r.Zone, now.Add(24*time.Hour))
	}
	return err
}

// checkReminder rejects a reminder that no engine should record. One of an earlier version can
// be removed.
func (c *Worker) checkReminder(ch *engine.ReminderChange) error {
	if ch.Remove {
		return nil
	}
	if err := cmp.Or(ch.CheckOverlap(), checkFiringDeadline(&ch.Reminder)); err != nil {
		return err
	}
	if ch.Repeats() && ch.Due.Year() < earliestYear {
		return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf("the reminder %q begins in the year %d: use a time from %d on", ch.Name, ch.Due.Year(), earliestYear)}
	}
	return c.check(&Call{To: ch.Actor, Method: ch.Method, Payload: ch.Payload, labels: ch.Labels})
}

// tryRemind changes a reminder in this incarnation. Sent says that the change may be
// recorded although there is an error.
func (c *Worker) tryRemind(ctx context.Context, ch engine.ReminderChange) (sent bool, err error) {
	if err := cmp.Or(c.open(), c.checkReminder(&ch)); err != nil {
		return false, err
	}
	at, err := c.sendOutside(ctx, &engine.Effects{Reminders: []engine.ReminderChange{ch}, Person: engine.PersonOf(ctx)})
	if err == nil {
		err = c.commit(ctx, at)
	}
	if err == nil && c.trace != nil {
		c.traceRelease("ack", engine.ID{}, at, nil)
	}
	return true, err
}

// reminded reports whether a change that was sent in an incarnation before is recorded.
// A reminder for once that is due by now, and not there, may have fired or may never have
// been set: that is not known, and to set it again could fire it twice.
func (c *Worker) reminded(ctx context.Context, ch *engine.ReminderChange) (bool, error) {
	list, err := c.session.Reminders(ctx, ch.Actor)
	if err == nil {
		err = c.commit(ctx, c.session.Last())
	}
	if err != nil {
		return false, err
	}
	i := slices.IndexFunc(list, func(r engine.Reminder) bool { return r.Name == ch.Name })
	switch {
	case ch.Remove:
		return i < 0, nil
	case i >= 0 && comesFrom(&list[i], &ch.Reminder):
		return true, nil
	case !ch.Repeats() && !ch.Due.After(time.Now()):
		return false, unknownReminder(ch, errors.New("it was due while the engine was away: it may have fired"))
	}
	return false, nil
}

// comesFrom reports whether r is the reminder set, having fired any number of times.
func comesFrom(r, set *engine.Reminder) bool {
	if set.Declared != 0 {
		return r.Declared == set.Declared && !set.Relabels(r)
	}
	late := r.Due.Sub(set.Due)
	return r.Method == set.Method && r.Every == set.Every && r.Cron == set.Cron && r.Zone == set.Zone &&
		r.Misfire == set.Misfire && r.Overlap == set.Overlap && r.Within == set.Within && large.Equal(r.Payload, set.Payload) &&
		(late == 0 || set.Cron != "" || late > 0 && set.Every > 0 && late%set.Every == 0)
}

// unknownReminder says that a change may be recorded.
func unknownReminder(ch *engine.ReminderChange, cause error) error {
	return &engine.Error{Code: engine.ErrOutcomeUnknown, Actor: ch.Actor.String(), Err: fmt.Errorf("change reminder %q: %w", ch.Name, cause)}
}
