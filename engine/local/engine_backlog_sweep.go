package local

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine/local/internal/keys"
)

// sweptPerSecond tells are loaded also while the window of their type is full, since its actors may be stuck.
const sweptPerSecond = 100

// sweep is a pass over the actors of a type that have queued tells. It gives each its first page.
type sweep struct {
	from string    // the id of the next actor
	last time.Time // of the last step
}

// sweepTypes takes a step in the sweep of each type that is hosted. mu is held.
func (e *Engine) sweepTypes(now time.Time) (time.Duration, error) {
	f, pg, next := e.mu.f, &e.mu.f.pages, never
	for typ, s := range pg.unswept {
		size, wait := min(largestPage, pg.window()/2), s.last.Add(time.Second).Sub(now)
		switch {
		case len(f.placement.hosts[typ]) == 0:
			continue
		case pg.open[typ] <= pg.window()/2:
		case wait > 0 && wait <= time.Second:
			next = min(next, wait)
			continue
		default:
			size = min(size, sweptPerSecond)
		}
		if err := e.sweepOn(typ, s, size); err != nil {
			return 0, err
		}
		s.last, next = now, 0
	}
	return next, nil
}

// sweepOn loads the next tells of a type. It leaves out those of actors that have gates, which ask for their own pages:
// for any other actor, nothing can have been set aside during the read. mu is held, and released meanwhile.
func (e *Engine) sweepOn(typ string, s *sweep, size int) error {
	f, pg := e.mu.f, &e.mu.f.pages
	fetched := pg.fetched
	var rows []storedTell
	err := e.unlocked(func() (err error) {
		rows, err = e.readQueued(partsKey(typ), string(keys.AppendPart(nil, s.from)), size)
		return err
	})
	if err == nil && len(rows) == 0 && pg.unswept[typ] == s {
		delete(pg.unswept, typ)
	}
	for len(rows) > 0 && err == nil && pg.unswept[typ] == s && pg.fetched == fetched {
		if id := rows[0].p.req.Actor; pg.gates[id] != nil {
			s.from, rows = id.ID+"\x00", rows[1:]
			continue
		}
		free := rows
		if i := slices.IndexFunc(rows, func(x storedTell) bool { return pg.gates[x.p.req.Actor] != nil }); i >= 0 {
			free = rows[:i]
		}
		var n int
		n, err = e.recordLoaded(free, func(loaded int) { f.openGates(free[:loaded]) })
		if err == nil {
			s.from, rows = rows[n-1].p.req.Actor.ID+"\x00", rows[n:]
			e.rest()
			err = e.usable()
		}
	}
	return err
}
