package local

import (
	"context"
	"sync"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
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
	f, p := e.mu.f, &e.pager
	p.wake, p.busy, p.loading = make(chan struct{}, 1), make(chan struct{}, 1), make(chan struct{}, 1)
	p.pins.actors, p.pins.stored = map[engine.Actor]int{}, f.backlog.reminders > 0
	for typ := range f.backlog.types {
		f.pages.unswept[typ] = &sweep{}
	}
	f.pages.limit, _ = e.inMemory()
	f.pages.wake = func() {
		select {
		case p.wake <- struct{}{}:
		default:
		}
	}
	e.owned.Go(e.keepPaging)
}

// pin keeps the reminders of an actor from leaving memory (by = 1), or ends that (by = -1). It
// reports whether any reminders may be in the backlog.
func (p *pager) pin(a engine.Actor, by int) (stored bool) {
	p.pins.Lock()
	defer p.pins.Unlock()
	if p.pins.actors[a] += by; p.pins.actors[a] == 0 {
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
			err = e.loadReminder(actorPrefix(c.Actor) + c.Name)
		}
	}
	return func() {
		for i := range changes {
			e.pager.pin(changes[i].Actor, -1)
		}
	}, err
}

// loadReminder loads a reminder if it is in the backlog. mu is not held.
func (e *Engine) loadReminder(key string) error {
	row, err := e.booked(mapReminders, key)
	if row == nil {
		return err
	}
	e.pager.loading <- struct{}{}
	defer func() { <-e.pager.loading }()
	if row, err = e.booked(mapReminders, key); row == nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.usable(); err != nil {
		return err
	}
	return e.recordPaged([]record.PagedOp{{In: row}})
}

// waitsTooLong reports whether a timer has to be brought forward, since the clock was set back: see followClock.
func (it dueItem) waitsTooLong(now time.Time) bool {
	if it.r != nil {
		return !it.r.soonest(now.Round(0)).Equal(it.r.Due)
	}
	r := it.tell.req
	return r.Relative && (r.Created.After(now) || !it.when.Equal(r.NotBefore))
}

// storeTimers moves far timers to the backlog while memory has too many. It takes them from the end of the heap,
// where the latest are. mu is held.
func (e *Engine) storeTimers(now time.Time) (time.Duration, error) {
	f := e.mu.f
	for range 16 {
		items, over := f.due.items, len(f.due.items)-f.pages.limit
		if over <= 0 {
			return never, nil
		}
		var out []record.PagedOp
		for i, near := len(items)-1, 0; i >= 0 && near < perHold/4 && len(out) < min(over, pagedAtOnce); i-- {
			switch it := items[i]; {
			case it.when.Sub(now) <= nearTimer || f.purging[it.actor()] > 0 || it.waitsTooLong(now) || it.tell != nil && !f.mayLeave(it.tell):
				near++
			case it.tell != nil:
				out = append(out, record.PagedOp{Tell: it.tell.req.ID, Now: record.Nanos(now)})
			case e.pager.mayStore(it.r.Actor): // the newest are mostly held by their senders
				out = append(out, record.PagedOp{Out: it.r.encode(), Now: record.Nanos(now)})
			}
		}
		if f.pages.allNear = len(out) == 0; f.pages.allNear {
			return nearTimer, nil
		}
		if err := e.usable(); err != nil {
			return 0, err
		}
		if err := e.recordPaged(out); err != nil {
			return 0, err
		}
		e.rest()
	}
	return 0, nil
}

// loadTimers loads the timers that are near. While memory is full of earlier ones, it waits for these. mu is held.
func (e *Engine) loadTimers(now time.Time) (time.Duration, error) {
	f, b := e.mu.f, &e.mu.f.backlog
	if f.pages.setBack {
		return 0, e.loadTooLate(now)
	}
	if b.due == 0 {
		return never, nil
	}
	if wait := time.Duration(b.due-record.Nanos(now)) - nearTimer/2; wait > 0 {
		return wait, nil
	}
	if first, ok := f.due.first(); ok && len(f.due.items) > 2*f.pages.limit && record.Nanos(first.when) <= b.due {
		return max(firePause, first.when.Sub(now)), nil
	}
	from, next := b.due, int64(0)
	f.pages.added = 0
	err := e.unlocked(func() error {
		index, err := e.scanBooked(mapTimers, "", numberKey(uint64(from)), largestPage+1)
		for i := 0; i < len(index) && err == nil; i++ {
			if due := int64(keyNumber(index[i].Entry)); i == largestPage || due > record.Nanos(now.Add(nearTimer)) {
				next = due
				break
			}
			err = e.loadTimer(index[i])
		}
		return err
	})
	if err == nil {
		b.due = sooner(next, f.pages.added)
		f.alarm()
	}
	return 0, err
}

// loadTimer loads the timer of an entry of mapTimers. mu is not held.
func (e *Engine) loadTimer(c engine.Cell) error {
	key := c.Entry[8:]
	if string(c.Value) == mapReminders {
		return e.loadReminder(key)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	_, err := e.fetch(keyID(key), engine.ID{})
	return err
}

// readTimer reads the timer of an entry of mapTimers; ok is false if it has been loaded meanwhile.
func (e *Engine) readTimer(c engine.Cell) (it dueItem, ok bool, err error) {
	if string(c.Value) == mapDelayed {
		return e.readDelayed(c.Entry[8:])
	}
	row, err := e.booked(mapReminders, c.Entry[8:])
	if row == nil {
		return it, false, err
	}
	it, err = decodeTimer(row)
	return it, err == nil, err
}

func (e *Engine) readDelayed(key string) (it dueItem, ok bool, err error) {
	p, err := e.readStored(key)
	if p == nil || p.status != scheduled {
		return it, false, err
	}
	return dueItem{when: p.req.NotBefore, tell: p}, true, nil
}

func decodeTimer(row []byte) (dueItem, error) {
	r := &reminder{}
	err := r.decodeRow(row)
	return dueItem{when: r.when(), r: r}, err
}

// loadTooLate loads the timers that wait too long after the clock was set back, and has the clock look at them. mu is held.
func (e *Engine) loadTooLate(now time.Time) error {
	f := e.mu.f
	err := e.unlocked(func() error {
		for c, err := range e.entries(context.Background(), mapTimers, "") {
			if err != nil {
				return err
			}
			it, ok, err := e.readTimer(c)
			if ok && it.waitsTooLong(now) {
				err = e.loadTimer(c)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil {
		f.pages.setBack, f.backlog.clock, e.mu.seen = false, record.Nanos(now), time.Time{}
		f.alarm()
	}
	return err
}
