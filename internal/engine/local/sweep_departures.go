package local

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
)

// This file has the keys of the invocations that a restore has put into another shard: see ledger.Departure.

// lookDeparted completes what lookKeyed knows of a key that the journal does not have. mu is not held.
func (e *Engine) lookDeparted(id engine.ID, l *found) error {
	d, err := e.ledger.Departure(id)
	if d != nil {
		l.EndedRecord = views.EndedRecord{At: engine.Position(e.last.Load()), Ending: d.Ending}
	}
	return err
}

// lapseDeparture does the work for an entry of ledger.Due of the kind DepartureLapses.
func (s sweeper) lapseDeparture(due *ledger.DueEntry) error {
	d, err := s.e.ledger.Departure(due.ID)
	if err != nil {
		return err
	}
	x := &ledger.Changes{}
	switch x.RemoveDue(due); {
	case d == nil || d.Ended.IsZero():
	case d.Ended.Add(s.e.set.keyLife()).After(s.e.set.Now()):
		x.LookAtDeparture(d.Ended.Add(s.e.set.keyLife()), due.ID)
	default:
		x.RemoveDeparture(due.ID)
	}
	return s.book(x)
}

// eraseDepartures removes the names of actors and the outcomes from the departures that an erasure covers. Their keys stay.
func (e *Engine) eraseDepartures(ctx context.Context, covers func(engine.Actor, engine.ID) bool) error {
	return forEach(e.ledger.Departures(ctx), func(d *ledger.Departure) error {
		if !covers(d.Actor, d.ID) {
			return nil
		}
		x := &ledger.Changes{}
		d.Actor, d.Outcome = engine.Actor{}, &engine.Outcome{Failure: flow.ErasedFailure}
		x.SetDeparture(d)
		return sweeper{operator{e: e}}.book(x)
	})
}
