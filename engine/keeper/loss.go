package keeper

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/tape"
)

func lossError(k tape.Keeper, accepted bool) error {
	next := "the engine stops; start a process with lost=accept to continue without them, or fill an empty engine with pawl restore"
	if accepted {
		next = "the engine continues without them"
	}
	return fmt.Errorf("%w, in at least %d frames: %s", tape.ErrLost, k.Lost, next)
}

// succeed returns the home for a claim behind a keeper. It records the loss that this claim accepts.
func (e *Engine) succeed(k tape.Keeper, own home) home {
	last, _ := decodeHome(k.Home) // there may be none
	own.Lease, own.Outwaits, own.Losses = e.cfg.Log.Lease, last.Lease, e.losses(last)
	own.Before = append(last.Before[max(0, len(last.Before)+1-tenuresKept):], newestOf(k))
	var cause string
	switch {
	case k.Damaged:
		cause = fmt.Sprintf("%s was damaged at place %d, and an operator gave up the records from there on", e.sys, *e.cfg.Log.Damaged)
	case k.Lost > 0:
		cause = fmt.Sprintf("%s lost at least %d commits, as in a fail-over to a replica that was behind", e.sys, k.Lost)
	default:
		return own
	}
	own.Losses = append(last.Losses, engine.Loss{At: e.opts.Now(), Cause: cause})
	return own
}

// witnessed is a loss that this process has noticed. Usually the next claim records it. If a process that knew
// nothing of it has claimed first, this one reports it until it is the keeper and can record it.
type witnessed struct {
	engine.Loss
	recorded int // losses that the log recorded before
}

// witness is called when the log lacks frames that this process knows of.
func (e *Engine) witness(recorded int) {
	cause := fmt.Sprintf("%s lost its newest commits, as in a fail-over to a replica that was behind", e.sys)
	e.witnessed.Store(&witnessed{engine.Loss{At: e.opts.Now(), Cause: cause}, recorded})
}

// losses returns those that a home records, and one that only this process knows of.
func (e *Engine) losses(h home) []engine.Loss {
	if w := e.witnessed.Load(); w != nil && len(h.Losses) <= w.recorded {
		return append(slices.Clip(h.Losses), w.Loss)
	}
	return h.Losses
}
