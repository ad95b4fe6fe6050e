package local

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The clock spreads the timers that are due together, so after an outage it is behind for a while. A request must not use that time to
// overtake the timers of its actor, as a bid would the end of its auction. So its sender fires those first.

// fireBefore fires the overdue timers of the actors of some requests, and of a tail call unless that is nil. Now is zero if the caller
// has not read the clock. mu is not held.
func (e *Engine) fireBefore(requests []*engine.Request, tail *engine.Request, now time.Time) {
	first := e.timers.NoneBefore()
	if first == math.MaxInt64 || len(requests) == 0 && tail == nil {
		return
	}
	if now.IsZero() {
		now = e.set.Now()
	}
	if record.Nanos(now) < first {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	var last engine.Actor
	fire := func(r *engine.Request) {
		if r == nil || r.Actor == last || r.IsRun() || r.InPlace || r.NotBefore.After(now) {
			return
		}
		last = r.Actor
		if err := e.fireOverdueOf(r.Actor, now); err != nil && e.usable() == nil { // a damaged timer must not block its actor
			e.again.Warn("local engine: a request may overtake the due reminders and tells of its actor", "actor", r.Actor.String(), "error", err)
		}
	}
	for _, r := range requests {
		fire(r)
		e.shareMutex()
	}
	fire(tail)
}

// fireOverdueOf fires the timers of an actor that are due, in the order of their times. mu is held, and released meanwhile.
func (e *Engine) fireOverdueOf(a engine.Actor, now time.Time) error {
	f := e.mu.flow
	if e.usable() != nil || !f.Live {
		return nil
	}
	var unloaded error
	if stored := f.Ledger.Backlog.NextTimer; stored != 0 && stored <= record.Nanos(now) {
		unloaded = e.unlocked(func() error { return cmp.Or(e.loadDueReminders(a, now), e.loadDueTells(a, now)) })
	}
	w := record.NewEncoder()
	defer w.Free()
	for e.usable() == nil {
		it, ok := f.Due.FirstOf(a)
		if !ok || it.When.After(now) {
			break
		}
		if err := e.fireTimer(w, it, now); err != nil {
			return err
		}
		e.shareMutex()
	}
	return unloaded
}

// loadDueReminders loads the due reminders of an actor from the backlog. mu is not held.
func (e *Engine) loadDueReminders(a engine.Actor, now time.Time) error {
	for it, err := range e.storedReminders(a) {
		if err == nil && !it.When.After(now) {
			err = e.loadReminder(ledger.KeyOfReminder(a, it.Reminder.Name))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// loadDueTells is loadDueReminders for delayed tells.
func (e *Engine) loadDueTells(a engine.Actor, now time.Time) error {
	for id, err := range e.ledger.Delayed(context.Background(), a) {
		if err != nil {
			return err
		}
		it, ok, err := e.readDelayed(id)
		if ok && !it.When.After(now) {
			err = e.loadTimer(ledger.Timer{Tell: id})
		}
		if err != nil {
			return err
		}
	}
	return nil
}
