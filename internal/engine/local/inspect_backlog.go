package local

import (
	"context"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// backlogNow returns the counts of the backlog.
func (e *Engine) backlogNow() (queued, delayed, reminders int) {
	e.mu.Lock()
	defer e.mu.endRead()
	b := &e.mu.flow.Ledger.Backlog
	return b.Queued.Count, b.Delayed.Count, b.Reminders
}

// storedReminders yields the reminders of the backlog that belong to an actor, as ledger.Reader.Reminders selects them.
func (e *Engine) storedReminders(a engine.Actor) iter.Seq2[flow.DueItem, error] {
	return func(yield func(flow.DueItem, error) bool) {
		for c, err := range e.ledger.Reminders(context.Background(), a) {
			var it flow.DueItem
			if err == nil {
				it, err = flow.DecodeTimer(c.Row)
			}
			if !yield(it, err) {
				return
			}
		}
	}
}

// storedTimers calls give for the timers of the backlog that q selects. If it selects all, they come in the
// order of their times, and only its limit of them: the others are counted in the results.
func (e *Engine) storedTimers(q *engine.Query, onlyReminders bool, give func(flow.DueItem)) (tells, reminders int, err error) {
	_, tells, reminders = e.backlogNow()
	if onlyReminders {
		tells = 0
	}
	if tells+reminders == 0 {
		return 0, 0, nil
	}
	if q.Type != "" || q.ID != "" || q.Prefix != "" {
		return 0, 0, e.storedTimersOf(q, onlyReminders, give)
	}
	left := max(1, q.Limit)
	for c, err := range e.ledger.Timers(0) {
		if err == nil && onlyReminders && c.Reminder == "" {
			continue
		}
		if err != nil || left == 0 {
			return tells, reminders, err
		}
		it, ok, err := e.readTimer(c)
		switch {
		case err != nil:
			return 0, 0, err
		case !ok:
			continue
		case it.Reminder != nil:
			reminders--
		default:
			tells--
		}
		give(it)
		left--
	}
	return 0, 0, nil
}

func (e *Engine) storedTimersOf(q *engine.Query, onlyReminders bool, give func(flow.DueItem)) error {
	a := engine.Actor{Type: q.Type, ID: q.ID}
	for it, err := range e.storedReminders(a) {
		if err != nil {
			return err
		}
		give(it)
	}
	if onlyReminders {
		return nil
	}
	for id, err := range e.ledger.Delayed(context.Background(), a) {
		if err != nil {
			return err
		}
		it, ok, err := e.readDelayed(id)
		if err != nil {
			return err
		}
		if ok {
			give(it)
		}
	}
	return nil
}

// relateToBacklog completes the description of a request whose actor may have tells on disk. It may be one of them.
// mu is held, and released meanwhile.
func (e *Engine) relateToBacklog(p *flow.Pending, in *engine.Info, now time.Time) error {
	f, id, place := e.mu.flow, p.Request.Actor, p.Place
	if a := f.Actors.Get(id); f.Requests[p.Request.ID] != p && a != nil && a.Line.Len() > 0 {
		p.Actor = a
		f.Relate(p, in, now)
	}
	if in.Status != engine.StatusQueued {
		return nil
	}
	hosted := len(f.Placement.Hosts[id.Type]) > 0
	return e.unlocked(func() error {
		stored, err := e.ledger.Queued(ledger.QueuedFor(id, 0), flow.MostRelated-in.Before)
		for _, c := range stored {
			if c.Place < place {
				in.Before++
			}
		}
		if !hosted && in.Before == 0 {
			in.Missing = id.Type
		}
		in.Why = in.Explain(now)
		return err
	})
}
