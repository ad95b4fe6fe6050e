package local

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// The result of a run outlives its id while the step that has started the run is open (workflow_lapse.go). The step of a failed run
// counts as open until that run's Keep is over, since an operator can redo the run. The step may be in another shard.

// Asker asks another shard for the result of its IsOpen.
type Asker func(shard int, run engine.ID, step uint32) (bool, error)

// AskWith lets the engine ask the other shards. Call it once.
func (e *Engine) AskWith(ask Asker) { e.border.asker <- ask }

// IsOpen reports whether a run of this shard is at a step or has failed there, once no crash can change the answer no.
func (e *Engine) IsOpen(ctx context.Context, run engine.ID, step uint32) (open bool, err error) {
	e.mu.read(func() { open, _, err = e.mayRunStep(run, step) })
	if err != nil || open {
		return open, err
	}
	return false, e.wait(ctx, engine.Position(e.last.Load()))
}

// isStarterOpen reports whether the step of a starter may still run in any shard. mu is held, and released meanwhile.
func (e *Engine) isStarterOpen(s ledger.Starter) (bool, error) {
	open, isHere, err := e.mayRunStep(s.Run, s.Step)
	if isHere || err != nil {
		return open, err
	}
	return e.isOpenElsewhere(s), nil
}

// mayRunStep reports whether a run is at a step, or has failed there and can be redone. isHere is false if this shard does not
// know the run. mu is held, and released meanwhile.
func (e *Engine) mayRunStep(run engine.ID, step uint32) (may, isHere bool, _ error) {
	for f := e.mu.flow; ; {
		if p, err := e.find(run); p != nil || err != nil {
			return p != nil && p.Request.Step == step, p != nil, err
		}
		moves := f.Ledger.Stored.Moves(run)
		var ended *ledger.EndedRun
		var err error
		e.mu.without(func() { ended, err = e.ledger.EndedRunHead(run) })
		if err != nil || f.Requests[run] == nil && moves == f.Ledger.Stored.Moves(run) {
			return ended != nil && ended.Outcome.Failure != nil && ended.Request.Step == step, ended != nil, err
		}
	}
}

// isOpenElsewhere reports whether another shard may have a starter. A shard that does not answer counts as a yes, and is asked
// again a day later. mu is held, and released meanwhile.
func (e *Engine) isOpenElsewhere(s ledger.Starter) (open bool) {
	if e.border == nil {
		return false
	}
	own := e.set.Shard
	for shard := range own.Count {
		if shard == own.Index || s.Group != "" && shard != (engine.Actor{ID: s.Group}).Shard(own.Count) {
			continue
		}
		err := e.unlocked(func() (err error) {
			select {
			case ask := <-e.border.asker:
				open, err = ask(shard, s.Run, s.Step)
				e.border.asker <- ask
				return err
			case <-e.quit:
				return errClosed
			}
		})
		if open || err != nil {
			return true
		}
	}
	return false
}
