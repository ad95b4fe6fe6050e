package local

import (
	"iter"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/keys"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// scanBooked reads entries of a map of the ledger that have a prefix, from the rest of a key on. It
// does not pass the removed entries of other prefixes.
func (e *Engine) scanBooked(cell, prefix, from string, limit int) ([]engine.Cell, error) {
	g := glance{e: e, actor: ledger, part: engine.Key{Cell: cell, InMap: true}}
	if prefix != "" {
		g.end = string(keys.After([]byte(prefix)))
	}
	return g.scan(prefix+from, limit)
}

// allBooked yields the entries of a map of the ledger that have a prefix. An error ends them.
func (e *Engine) allBooked(cell, prefix string) iter.Seq2[engine.Cell, error] {
	return inPages(prefix, largestPage, func(from string, limit int) ([]engine.Cell, error) {
		return e.scanBooked(cell, prefix, from[len(prefix):], limit)
	})
}

// partsBooked lists the parts that follow a prefix in the keys of a map of the ledger, from one on: types, or ids.
func (e *Engine) partsBooked(cell, prefix, from string, limit int) (parts []string, err error) {
	for next := keys.AppendPart(nil, from); len(parts) < limit; next = keys.After(keys.AppendPart(nil, parts[len(parts)-1])) {
		page, err := e.scanBooked(cell, prefix, string(next), ledgerPage)
		if len(page) == 0 {
			return parts, err
		}
		for _, c := range page {
			part, _, whole := keys.CutPart([]byte(c.Entry[len(prefix):]))
			if !whole {
				return nil, readFailed(record.ErrBad)
			}
			if n := len(parts); n == 0 || parts[n-1] != part {
				parts = append(parts, part)
			}
		}
	}
	return parts[:limit], nil
}

// backlogNow returns the counts of the backlog.
func (e *Engine) backlogNow() (queued, delayed, reminders int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	b := &e.mu.f.backlog
	return b.count[inFlow], b.count[scheduled], b.reminders
}

// storedReminders yields the reminders of the backlog whose keys have a prefix.
func (e *Engine) storedReminders(prefix string) iter.Seq2[dueItem, error] {
	return func(yield func(dueItem, error) bool) {
		for c, err := range e.allBooked(mapReminders, prefix) {
			var it dueItem
			if err == nil {
				it, err = decodeTimer(c.Value)
			}
			if !yield(it, err) {
				return
			}
		}
	}
}

// storedTimers calls give for the timers of the backlog that q selects. If it selects all, they come in the
// order of their times, and only its limit of them: the others are counted in the results.
func (e *Engine) storedTimers(q *engine.Query, onlyReminders bool, give func(dueItem)) (tells, reminders int, err error) {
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
	for c, err := range e.allBooked(mapTimers, "") {
		if err == nil && onlyReminders && string(c.Value) != mapReminders {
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
		case it.r != nil:
			reminders--
		default:
			tells--
		}
		give(it)
		left--
	}
	return 0, 0, nil
}

func (e *Engine) storedTimersOf(q *engine.Query, onlyReminders bool, give func(dueItem)) error {
	prefix := partsKey(q.Type, q.ID)
	for it, err := range e.storedReminders(prefix) {
		if err != nil {
			return err
		}
		give(it)
	}
	if onlyReminders {
		return nil
	}
	for c, err := range e.allBooked(mapDelayed, prefix) {
		if err != nil {
			return err
		}
		it, ok, err := e.readDelayed(string(c.Value))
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
func (e *Engine) relateToBacklog(p *pending, in *engine.Info, now time.Time) error {
	f, id, place := e.mu.f, p.req.Actor, p.place
	if a := f.actors.Get(id); f.reqs[p.req.ID] != p && a != nil && a.line.Len() > 0 {
		p.actor = a
		f.relate(p, in, now)
	}
	if in.Status != engine.StatusQueued {
		return nil
	}
	hosted := len(f.placement.hosts[id.Type]) > 0
	return e.unlocked(func() error {
		stored, err := e.scanBooked(mapQueued, actorPrefix(id), "", mostRelated-in.Before)
		for _, c := range stored {
			if keyNumber(c.Entry[len(c.Entry)-8:]) < place {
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
