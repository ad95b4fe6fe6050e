package ledger

import (
	"context"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A run may ask for the result of a run that it has started, however late. So that result outlives the id of its run, as a held
// result, while the step that has started the run is open.

// Starter is a step of a run that has started another run, or has found that run by its id.
type Starter struct {
	Of, Run engine.ID
	Step    uint32
	// Group is that of Run with a colon behind it, so that it is never empty. It is empty if one log has recorded the start.
	Group string
}

func (s Starter) key() string { return idKey(s.Of) + idKey(s.Run) }

// AddStarter stores a starter until the sweep finds its step ended. It counts as a move of the started run, so that a lapse which
// is reading the starters reads them again.
func (s *Workflows) AddStarter(x Starter) {
	s.set(mapStarters, x.key(), []byte(numberKey(uint64(x.Step))+x.Group))
	s.stored.Touch(x.Of)
}

// DropStarter undoes AddStarter for a run of another shard.
func (s *Workflows) DropStarter(x Starter) { s.set(mapStarters, x.key(), nil) }

// Starters yields the starters of a run.
func (r Reader) Starters(ctx context.Context, of engine.ID) iter.Seq2[Starter, error] {
	return each(ctx, r, mapStarters, idKey(of), "", smallPage, func(c engine.Field) (Starter, error) {
		return Starter{Of: of, Run: firstID(c.Entry[idSize:]), Step: uint32(firstNumber(string(c.Value))), Group: string(c.Value[numberSize:])}, nil
	})
}

// RemoveStarter undoes AddStarter.
func (x *Changes) RemoveStarter(s Starter) { x.Set(mapStarters, s.key(), nil) }

// HoldResult keeps an ended run without its id, in place of an earlier one.
func (x *Changes) HoldResult(run *EndedRun) { x.Set(mapHeldResults, idKey(run.ID), run.encode()) }

// DropResult undoes HoldResult.
func (x *Changes) DropResult(run engine.ID) { x.Set(mapHeldResults, idKey(run), nil) }

// LookAtStarters has the sweep look at the starters of a run again at a time, as if the run lapsed then.
func (x *Changes) LookAtStarters(t time.Time, run engine.ID) {
	x.Set(mapDue, dueKey(t, lapseID(run)), []byte(dueLapse))
}

// HeldResult returns the run that HoldResult has kept, or nil.
func (r Reader) HeldResult(id engine.ID) (*EndedRun, error) {
	b, err := r.state.Lookup(mapHeldResults, idKey(id))
	if b == nil {
		return nil, err
	}
	return decodeEndedRun(id, b)
}
