package ledger

import (
	"context"
	"fmt"
	"iter"
	"math"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// QueuedTell is a queued tell of the backlog.
type QueuedTell struct {
	Place uint64 // orders the tells of an actor
	Row   []byte
}

// QueuedRange is a range of queued tells, which are sorted by actor and place.
type QueuedRange struct{ prefix, from string }

// QueuedFor returns the range of an actor's queued tells from a place on.
func QueuedFor(a engine.Actor, from uint64) *QueuedRange {
	return &QueuedRange{actorKey(a), queuedKey(a, from)}
}

// QueuedForType returns the range of a type's queued tells from the actor with an id on.
func QueuedForType(typ, fromID string) *QueuedRange {
	return &QueuedRange{partsKey(typ), actorKey(engine.Actor{Type: typ, ID: fromID})}
}

// Queued returns the first tells of a range, up to limit, and takes them out of the range.
func (r Reader) Queued(in *QueuedRange, limit int) ([]QueuedTell, error) {
	fields, err := r.scan(mapQueued, in.prefix, in.from, limit)
	tells := make([]QueuedTell, len(fields))
	for i, c := range fields {
		tells[i], in.from = QueuedTell{lastNumber(c.Entry), c.Value}, c.Entry+"\x00"
	}
	return tells, err
}

// QueuedRows yields the rows of all queued tells of an actor.
func (r Reader) QueuedRows(ctx context.Context, a engine.Actor) iter.Seq2[[]byte, error] {
	return each(ctx, r, mapQueued, actorKey(a), "", largePage, valueBytes)
}

// Delayed yields the delayed tells of an actor. An empty id selects all actors of the type, and an empty type all actors.
func (r Reader) Delayed(ctx context.Context, a engine.Actor) iter.Seq2[engine.ID, error] {
	return each(ctx, r, mapDelayed, partsKey(a.Type, a.ID), "", largePage, valueID)
}

// Reminder is a reminder of the backlog.
type Reminder struct {
	Key ReminderKey
	Row []byte
}

// Reminders is Delayed for reminders.
func (r Reader) Reminders(ctx context.Context, a engine.Actor) iter.Seq2[Reminder, error] {
	return r.RemindersFrom(ctx, a, "")
}

// RemindersFrom is Reminders from a key on, in the order of the keys.
func (r Reader) RemindersFrom(ctx context.Context, a engine.Actor, from ReminderKey) iter.Seq2[Reminder, error] {
	return each(ctx, r, mapReminders, partsKey(a.Type, a.ID), string(from), largePage, func(c engine.Field) (Reminder, error) {
		return Reminder{ReminderKey(c.Entry), c.Value}, nil
	})
}

// ReminderRow returns the row of a reminder, or nil if the reminder is not in the backlog.
func (r Reader) ReminderRow(k ReminderKey) ([]byte, error) {
	return r.state.Lookup(mapReminders, string(k))
}

// Timer is a delayed tell or a reminder of the backlog.
type Timer struct {
	Due      int64       // is in Unix nanoseconds
	Tell     engine.ID   // is zero for a reminder
	Reminder ReminderKey // is empty for a tell
}

// Timers yields the timers that are due from a time in Unix nanoseconds on, the earliest first.
func (r Reader) Timers(from int64) iter.Seq2[Timer, error] {
	return each(context.Background(), r, mapTimers, "", numberKey(uint64(from)), largePage+1, func(c engine.Field) (Timer, error) {
		t, key := Timer{Due: int64(firstNumber(c.Entry))}, c.Entry[numberSize:]
		if string(c.Value) == mapReminders {
			t.Reminder = ReminderKey(key)
		} else {
			t.Tell = firstID(key)
		}
		return t, nil
	})
}

// BacklogTypes returns the types of the actors that have tells or reminders in the backlog. It may name a type twice.
func (r Reader) BacklogTypes() (types []string, _ error) {
	for _, field := range []string{mapQueued, mapDelayed, mapReminders} {
		more, err := r.parts(field, "", "", math.MaxInt)
		if err != nil {
			return nil, err
		}
		types = append(types, more...)
	}
	return types, nil
}

// QueuedActors returns up to limit ids of the actors of a type that have queued tells, from an id on.
func (r Reader) QueuedActors(typ, from string, limit int) ([]string, error) {
	return r.parts(mapQueued, partsKey(typ), from, limit)
}

// parts lists the different parts that follow a prefix in the keys of a map, from one part on.
func (r Reader) parts(field, prefix, from string, limit int) (parts []string, err error) {
	for next := keys.AppendPart(nil, from); len(parts) < limit; next = keys.After(keys.AppendPart(nil, parts[len(parts)-1])) {
		page, err := r.scan(field, prefix, prefix+string(next), smallPage)
		if len(page) == 0 {
			return parts, err
		}
		for _, c := range page {
			part, _, whole := keys.CutPart([]byte(c.Entry[len(prefix):]))
			if !whole {
				return nil, fmt.Errorf("read state: %w", record.ErrBad)
			}
			if n := len(parts); n == 0 || parts[n-1] != part {
				parts = append(parts, part)
			}
		}
	}
	return parts[:limit], nil
}
