package local

import (
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// nearTimer is how long before its time a timer is in memory, if there is room.
const nearTimer = 10 * time.Second

// pager holds the means by which other goroutines work with the one that pages.
type pager struct {
	wake chan struct{} // one slot
	busy chan struct{} // one slot, filled during a round of the pager
	// loading has one slot, which is filled from reading the row of a reminder until it is loaded.
	loading chan struct{}

	pins struct {
		sync.Mutex                      // no other mutex is locked while it is held
		actors     map[engine.Actor]int // their reminders do not leave memory
		stored     bool                 // reminders may be in the backlog
	}
}

// startPager begins to page. No other goroutine uses the flow yet.
func (e *Engine) startPager() {
	f, p := e.mu.flow, &e.pager
	p.wake, p.busy, p.loading = make(chan struct{}, 1), make(chan struct{}, 1), make(chan struct{}, 1)
	p.pins.actors, p.pins.stored = map[engine.Actor]int{}, f.Ledger.Backlog.Reminders > 0
	for typ := range f.Ledger.Backlog.Types() {
		f.Pages.Passes[typ] = &flow.TypePass{}
	}
	f.Pages.Limit = e.set.inMemory
	f.Pages.Wake = func() {
		signal(p.wake)
	}
	e.spawnWriter(e.keepPaging)
}

// pin keeps the reminders of an actor from leaving memory (by = 1), or ends that (by = -1). It
// reports whether any reminders may be in the backlog.
func (p *pager) pin(a engine.Actor, by int) (stored bool) {
	p.pins.Lock()
	defer p.pins.Unlock()
	p.pins.actors[a] += by
	if p.pins.actors[a] == 0 {
		delete(p.pins.actors, a)
	}
	return p.pins.stored
}

// mayStore reports whether a reminder of an actor may leave memory in this hold of the engine's mutex.
func (p *pager) mayStore(a engine.Actor) bool {
	p.pins.Lock()
	defer p.pins.Unlock()
	p.pins.stored = true
	return p.pins.actors[a] == 0
}

// holdReminders brings the reminders that are about to change into memory. They stay there until release is
// called, which is necessary after an error too. mu is not held.
func (e *Engine) holdReminders(changes []engine.ReminderChange) (release func(), err error) {
	for i := range changes {
		if c := &changes[i]; e.pager.pin(c.Actor, 1) && err == nil {
			err = e.loadReminder(ledger.KeyOfReminder(c.Actor, c.Name))
		}
	}
	return func() {
		for i := range changes {
			e.pager.pin(changes[i].Actor, -1)
		}
	}, err
}

// loadReminder loads a reminder if it is in the backlog. mu is not held.
func (e *Engine) loadReminder(key ledger.ReminderKey) error {
	row, err := e.ledger.ReminderRow(key)
	if row == nil {
		return err
	}
	e.pager.loading <- struct{}{}
	defer func() { <-e.pager.loading }()
	if row, err = e.ledger.ReminderRow(key); row == nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.usable(); err != nil {
		return err
	}
	return e.recordPaged([]record.PagedOp{{In: row}})
}

// storeTimers moves far timers to the backlog while memory has too many. It takes them from the end of the heap,
// where the latest are. mu is held.
func (e *Engine) storeTimers(now time.Time) (time.Duration, error) {
	f := e.mu.flow
	for range 16 {
		items, over := f.Due.Items, len(f.Due.Items)-f.Pages.Limit
		if over <= 0 {
			return never, nil
		}
		var out []record.PagedOp
		for i, near := len(items)-1, 0; i >= 0 && near < flow.PerHold/4 && len(out) < min(over, pagedAtOnce); i-- {
			switch it := items[i]; {
			case it.When.Sub(now) <= nearTimer || f.Purging[it.Actor()] > 0 || it.WaitsTooLong(now) || it.Tell != nil && !f.MayLeave(it.Tell):
				near++
			case it.Tell != nil:
				out = append(out, record.PagedOp{Tell: it.Tell.Request.ID, Now: record.Nanos(now)})
			case e.pager.mayStore(it.Reminder.Actor): // the newest are mostly held by their senders
				out = append(out, record.PagedOp{Out: it.Reminder.Encode(), Now: record.Nanos(now)})
			}
		}
		f.Pages.AllNear = len(out) == 0
		if f.Pages.AllNear {
			return nearTimer, nil
		}
		if err := e.usable(); err != nil {
			return 0, err
		}
		if err := e.recordPaged(out); err != nil {
			return 0, err
		}
		e.shareMutex()
	}
	return 0, nil
}

// loadTimers loads the timers that are near. While memory is full of earlier ones, it waits for these. mu is held.
func (e *Engine) loadTimers(now time.Time) (time.Duration, error) {
	f, b := e.mu.flow, &e.mu.flow.Ledger.Backlog
	if f.Pages.SetBack {
		return 0, e.loadTooLate(now)
	}
	if b.NextTimer == 0 {
		return never, nil
	}
	if wait := time.Duration(b.NextTimer-record.Nanos(now)) - nearTimer/2; wait > 0 {
		return wait, nil
	}
	if first, ok := f.Due.First(); ok && len(f.Due.Items) > 2*f.Pages.Limit && record.Nanos(first.When) <= b.NextTimer {
		return max(firePause, first.When.Sub(now)), nil
	}
	from, next := b.NextTimer, int64(0)
	f.Pages.Added = 0
	err := e.unlocked(func() error {
		loaded := 0
		for t, err := range e.ledger.Timers(from) {
			if err == nil && (loaded == flow.LargestPage || t.Due > record.Nanos(now.Add(nearTimer))) {
				next = t.Due
				break
			}
			if err == nil {
				err = e.loadTimer(t)
			}
			if err != nil {
				return err
			}
			loaded++
		}
		return nil
	})
	if err == nil {
		b.NextTimer = ledger.Sooner(next, f.Pages.Added)
		f.Alarm()
	}
	return 0, err
}

// loadTimer loads a timer of the backlog. mu is not held.
func (e *Engine) loadTimer(t ledger.Timer) error {
	if t.Reminder != "" {
		return e.loadReminder(t.Reminder)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	_, err := e.fetch(t.Tell, engine.ID{})
	return err
}

// readTimer reads a timer of the backlog; ok is false if it has been loaded meanwhile.
func (e *Engine) readTimer(t ledger.Timer) (it flow.DueItem, ok bool, err error) {
	if t.Reminder == "" {
		return e.readDelayed(t.Tell)
	}
	row, err := e.ledger.ReminderRow(t.Reminder)
	if row == nil {
		return it, false, err
	}
	it, err = flow.DecodeTimer(row)
	return it, err == nil, err
}

func (e *Engine) readDelayed(id engine.ID) (it flow.DueItem, ok bool, err error) {
	p, err := e.readStored(id)
	if p == nil || p.Status != flow.Scheduled {
		return it, false, err
	}
	return flow.DueItem{When: p.Request.NotBefore, Tell: p}, true, nil
}

// loadTooLate loads the timers that wait too long after the clock was set back, and has the clock look at them. mu is held.
func (e *Engine) loadTooLate(now time.Time) error {
	f := e.mu.flow
	err := e.unlocked(func() error {
		for c, err := range e.ledger.Timers(0) {
			if err != nil {
				return err
			}
			it, ok, err := e.readTimer(c)
			if ok && it.WaitsTooLong(now) {
				err = e.loadTimer(c)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil {
		f.Pages.SetBack, f.Ledger.Backlog.Clock, e.mu.seen = false, record.Nanos(now), time.Time{}
		f.Alarm()
	}
	return err
}
