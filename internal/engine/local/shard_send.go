package local

import (
	"context"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/parcels"
)

// This file has the records of a shard that may send parcels.

// recordInShard is the rest of Send, and of Finish (with o), for effects without cancels.
func (s *session) recordInShard(by engine.Attempt, all *engine.Effects, o *engine.Outcome) (engine.Position, error) {
	here, crossing, err := s.divide(by, all, o, nil)
	switch {
	case err != nil:
		return 0, err
	case crossing != nil:
		return s.recordCrossing(by, new(s.e.effectsOf(by, here)), crossing, o)
	case o != nil:
		return s.finishHere(by, here, o)
	}
	return s.sendHere(by, here)
}

// divide returns the effects that stay in this log, and the part of the record that concerns other shards; nil for none. Asked has
// the stops of which all.Stops has those that are open here. A method sends the others to all shards, and a client does so itself.
func (s *session) divide(by engine.Attempt, all *engine.Effects, o *engine.Outcome, asked []engine.Stop) (*engine.Effects, *flow.Crossing, error) {
	switch {
	case s.e.border == nil:
		return all, nil, nil
	case s.arrival != nil:
		return all, &flow.Crossing{Arrival: s.arrival}, nil
	}
	var elsewhere []engine.Stop
	for _, x := range asked {
		if !by.ID.IsZero() && !slices.Contains(all.Stops, x) {
			elsewhere = append(elsewhere, x)
		}
	}
	if err := s.e.checkTree(all, o); err != nil {
		return nil, nil, err
	}
	here, crossing := flow.Divide(all, elsewhere, s.e.set.Shard)
	if crossing != nil && by.ID.IsZero() {
		return nil, nil, fmt.Errorf("send: a client's message has reached shard %d, and is for another shard", s.e.set.Shard.Index)
	}
	return here, crossing, nil
}

// checkTree returns an error if effects or an outcome, which may be nil, would lead a tree of invocations out of this shard. The
// dispatcher refuses those earlier, and by their groups.
func (e *Engine) checkTree(ef *engine.Effects, o *engine.Outcome) (err error) {
	check := func(r *engine.Request) {
		if s := e.set.Shard; r != nil && r.Actor.Shard(s.Count) != s.Index {
			err = &engine.Error{Code: engine.ErrOtherGroup, Actor: r.Actor.String(), Method: r.Method, Err: fmt.Errorf("the actor is not in shard %d", s.Index)}
		}
	}
	for _, r := range ef.Requests {
		if r.Kind != engine.KindTell || r.Delegation != nil || r.Undo != nil {
			check(r)
		}
		if r.Delegation != nil {
			check(r.Delegation.Undo)
		}
	}
	if g := ef.Progress; g != nil {
		check(g.Undo)
		for _, a := range g.Adoptions {
			check(a.Undo)
		}
	}
	if o != nil {
		check(o.Tail)
	}
	return err
}

// recordCrossing is record for effects with the part that divide has returned. A record with parcels waits while a backup fixes
// its moment.
func (s *session) recordCrossing(by engine.Attempt, ef *flow.Effects, crossing *flow.Crossing, o *engine.Outcome) (engine.Position, error) {
	if ef.Crossing = crossing; crossing == nil || crossing.Arrival != nil {
		return s.record(by, ef, o)
	}
	b := s.e.border
	err := s.e.await(context.Background(), func() bool {
		if b.pausedAt == parcels.Never {
			b.sending++
		}
		return b.pausedAt == parcels.Never
	})
	if err != nil {
		return 0, err
	}
	defer b.update(func() { b.sending-- })
	return s.record(by, ef, o)
}
