package ledger

import (
	"context"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A repeated request with a key goes to the shard of the actor that it names. Before a log was divided, tail calls may have taken the
// first request to an actor of another shard. A copy does not name the first actor, so all other shards get a Departure.

// Departures owns the keys of the invocations that a restore has put into another shard.
type Departures struct{ any bool }

// Any reports whether the ledger has ever had a Departure.
func (s *Departures) Any() bool { return s.any }

// fieldDepartures is the field of EncodeCounts for Departures.Any.
const fieldDepartures = 40

// Departure has the answer to a repeated request. Ended is zero if the invocation was open at the restore. Such a key never lapses,
// since only the other shard learns of the end.
type Departure struct {
	record.Ending
	Actor engine.Actor // of the last step
}

// SetDeparture stores a departure. The sweep looks at it as soon as it has ended, since only the engine knows how long keys last.
func (x *Changes) SetDeparture(d *Departure) {
	var w record.Encoder
	w.Actor(1, d.Actor)
	w.Outcome(record.OpOutcome, &d.Ending)
	if x.Set(mapDeparted, idKey(d.ID), w.Buf); !d.Ended.IsZero() {
		x.LookAtDeparture(d.Ended, d.ID)
	}
}

// LookAtDeparture adds an entry of Due of the kind DepartureLapses.
func (x *Changes) LookAtDeparture(t time.Time, id engine.ID) {
	x.Set(mapDue, dueKey(t, id), []byte(mapDeparted))
}

// RemoveDeparture frees the key of a departure.
func (x *Changes) RemoveDeparture(id engine.ID) { x.Set(mapDeparted, idKey(id), nil) }

// Departure returns the departure of an invocation, or nil.
func (r Reader) Departure(id engine.ID) (*Departure, error) {
	b, err := r.state.Lookup(mapDeparted, idKey(id))
	if b == nil {
		return nil, err
	}
	return decodeDeparture(engine.Field{Value: b})
}

// Departures yields all departures, in no order.
func (r Reader) Departures(ctx context.Context) iter.Seq2[*Departure, error] {
	return each(ctx, r, mapDeparted, "", "", largePage, decodeDeparture)
}

func decodeDeparture(c engine.Field) (*Departure, error) {
	var actor engine.Actor
	var outcome record.OutcomeOp
	d := record.Decoder{Rest: c.Value}
	for d.Next() {
		switch d.Field {
		case 1:
			actor.Type = string(d.Body)
		case 2:
			actor.ID = string(d.Body)
		case record.OpOutcome:
			d.Err = outcome.Decode(d.Body)
		}
	}
	if d.Err != nil || outcome.Outcome == nil {
		return nil, record.ErrBad
	}
	return &Departure{outcome.Ending, actor}, nil
}
