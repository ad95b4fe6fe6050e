package local

import (
	"context"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
)

// The result of a run outlives its id while the step that has started the run is open (workflow_lapse.go). That step may be in
// another shard.

// Asker asks another shard for the result of its IsOpen.
type Asker func(shard int, run engine.ID, step uint32) (bool, error)

// AskWith lets the engine ask the other shards. Call it once.
func (e *Engine) AskWith(ask Asker) { e.border.asker <- ask }

// IsOpen reports whether a run of this shard is at a step, once no crash can change the answer no.
func (e *Engine) IsOpen(ctx context.Context, run engine.ID, step uint32) (bool, error) {
	var p *flow.Pending
	var open bool
	var err error
	e.mu.read(func() {
		p, err = e.find(run)
		open = p != nil && p.Request.Step == step
	})
	if err != nil || open {
		return open, err
	}
	return false, e.wait(ctx, engine.Position(e.last.Load()))
}

// isStarterOpen reports whether the step of a starter is open in any shard. mu is held, and released meanwhile.
func (e *Engine) isStarterOpen(s ledger.Starter) (bool, error) {
	p, err := e.find(s.Run)
	if p == nil {
		return err == nil && e.isOpenElsewhere(s), err
	}
	return p.Request.Step == s.Step, nil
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
