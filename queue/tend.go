package queue

import (
	"errors"
	"fmt"
	"time"
)

// tendEvery is the time between two checks of the retention without a new seal:
// cycles age, and positions that hold back entries move on.
const tendEvery = 10 * time.Second

// period returns the start, in UTC, of the period that contains t.
func period(t time.Time, every time.Duration) time.Time { return t.UTC().Truncate(every) }

// rollDue reports whether a cycle that was begun in one period should end,
// because a later one has begun. A clock that is set back ends no cycle.
func rollDue(begun, now time.Time, every time.Duration) bool {
	return period(now, every).After(period(begun, every))
}

// nextTend returns how long to wait: until the end of the period, but at most
// tendEvery, because the clock may be set meanwhile.
func nextTend(now time.Time, every time.Duration) time.Duration {
	if every == 0 {
		return tendEvery
	}
	return min(period(now, every).Add(every).Sub(now), tendEvery)
}

// tend rolls by time and applies the retention.
func (q *Queue) tend() {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-q.quit:
			return
		case <-timer.C:
		case <-q.tending:
		}
		now := q.cfg.Now()
		q.tendAt(now)
		timer.Reset(nextTend(q.cfg.Now(), q.cfg.RollEvery))
	}
}

func (q *Queue) tendAt(now time.Time) {
	if every := q.cfg.RollEvery; every > 0 {
		err := q.rollIf(func(w *writer) bool { return rollDue(w.begun, now, every) })
		if _, barred := errors.AsType[*BarredError](err); !barred { // a copy rolls when its source does
			q.warn("roll by time", "", err)
		}
	}
	if q.cfg.Retain != (Retention{}) {
		q.warn("retain", "", q.retain(now))
	}
}

// Roll ends the current cycle and begins the next one; it does nothing if the
// cycle has no entry. Errors are those of Append.
func (q *Queue) Roll() error { return q.rollIf(func(*writer) bool { return true }) }

// rollIf rolls if due returns true; the writer is locked during the call of due.
func (q *Queue) rollIf(due func(*writer) bool) error {
	fail := func(err error) error { return fmt.Errorf("roll queue %s: %w", q.path, err) }
	if q.readOnly {
		return fail(ErrReadOnly)
	}
	w := &q.w
	for {
		w.Lock()
		if err := q.refusal(); err != nil {
			w.Unlock()
			return fail(err)
		}
		if !due(w) {
			w.Unlock()
			return nil
		}
		if w.off == w.fresh { // there is nothing to end; the period begins with the first entry
			w.begun = q.cfg.Now()
			w.Unlock()
			return nil
		}
		if w.next != nil {
			q.roll()
			w.Unlock()
			return nil
		}
		w.Unlock()
		if err := q.prep.make(q); err != nil {
			return fail(err)
		}
	}
}
