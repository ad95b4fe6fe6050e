package local

import (
	"context"

	"github.com/pawl-go/pawl/engine"
)

// purgeBacklog ends the tells of an actor that are in the backlog, and loads its reminders. mu is held, and released meanwhile.
func (e *Engine) purgeBacklog(ctx context.Context, a engine.Actor) error {
	if b := &e.mu.f.backlog; b.atMost(a)+b.count[scheduled]+b.reminders == 0 {
		return nil
	}
	return e.unlocked(func() error {
		for _, cell := range []string{mapQueued, mapDelayed, mapReminders} {
			for c, err := range e.allBooked(cell, actorPrefix(a)) {
				switch {
				case err != nil:
				case ctx.Err() != nil:
					err = context.Cause(ctx)
				case cell == mapReminders:
					err = e.loadReminder(c.Entry)
				case cell == mapDelayed:
					err = e.purgeTell(keyID(string(c.Value)))
				default:
					var p *pending
					if p, err = decodeStored(c.Value); err == nil {
						err = e.purgeTell(p.req.ID)
					}
				}
				if err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// purgeTell ends a tell of the backlog, unless it has been loaded meanwhile: then the purge finds it in memory.
func (e *Engine) purgeTell(id engine.ID) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	p, err := e.find(id)
	if p == nil || e.mu.f.reqs[id] != nil {
		return err
	}
	if p, err = e.fetch(id, engine.ID{}); p == nil || err != nil {
		return err
	}
	return e.purgeOne(p)
}
