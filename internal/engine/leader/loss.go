package leader

import (
	"context"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

const shardsCannotAccept = "the other shards may have acted on the lost records, so none can continue: bring the records back, or restore a backup into all shards"

// lossError says that the log has lost records, and how the engine continues.
func lossError(k tape.Leader, cfg *Config, shards int) error {
	var next string
	switch {
	case cfg.AcceptLoss:
		next = "the engine continues without them"
	case shards > 1:
		next = "the engine stops; " + shardsCannotAccept
	case k.Tenure == 0:
		next = "the engine stops, since the log is empty; start the server on its data, or fill the log with pawl restore"
	default:
		next = "the engine stops; to continue without them, run pawl accept-loss --engine URL"
	}
	return fmt.Errorf("%w, in at least %d frames: %s", tape.ErrLost, max(k.Lost, 1), next)
}

// succeed returns the home for a claim behind a leader. It records the loss that this claim accepts.
func (e *Engine) succeed(k tape.Leader, own home) home {
	last, _ := decodeHome(k.Home) // there may be none
	own.Lease, own.Outwaits, own.Losses = e.cfg.Log.Lease, last.Lease, e.losses(last)
	own.Format = e.formatBehind(k, last)
	own.Before = append(last.Before[max(0, len(last.Before)+1-tenuresKept):], newestOf(k))
	var cause string
	switch {
	case k.Damaged:
		cause = fmt.Sprintf("%s was damaged at place %d, and an operator gave up the records from there on", e.sys, *e.cfg.Log.Damaged)
	case k.Lost > 0:
		cause = fmt.Sprintf("%s lost at least %d commits, for example in a failover to a replica that was behind", e.sys, k.Lost)
	default:
		return own
	}
	own.Losses = append(last.Losses, engine.Loss{At: e.opts.Now(), Cause: cause})
	return own
}

// witnessed is a loss that this process has noticed, and that no claim has recorded yet.
type witnessed struct {
	engine.Loss
	recorded int // losses that the log recorded before
	shown    int // times that this process has written it into the log; used by run only
}

// mostShown bounds witnessed.shown. A claim can overtake the frame, and a leader of an early release records nothing.
const mostShown = 3

// witness is called when the log lacks frames that this process knows of.
func (e *Engine) witness(recorded int) {
	cause := fmt.Sprintf("%s lost its newest commits, for example in a failover to a replica that was behind", e.sys)
	e.witnessed.Store(&witnessed{Loss: engine.Loss{At: e.opts.Now(), Cause: cause}, recorded: recorded})
}

// unrecorded returns the loss that this process has noticed, unless a home records it.
func (e *Engine) unrecorded(h home) *witnessed {
	if w := e.witnessed.Load(); w != nil && len(h.Losses) <= w.recorded {
		return w
	}
	return nil
}

// showWitnessed writes the loss into the log if a process that knew nothing of it has claimed the log. That ends its
// tenure. The next claim then records the loss, and only an operator or a process that accepts losses makes that claim.
func (e *Engine) showWitnessed(ctx context.Context, log *tape.Log) error {
	if e.witnessed.Load() == nil {
		return nil
	}
	k := log.Leader()
	h, _ := decodeHome(k.Home) // there may be none
	w := e.unrecorded(h)
	if w == nil || k.Tenure == 0 || k.Lost > 0 || k.Damaged || w.shown == mostShown {
		return nil
	}
	if err := log.ShowEarlierLoss(ctx); err != nil {
		return err
	}
	w.shown++
	return nil
}

// losses returns those that a home records, and one that only this process knows of.
func (e *Engine) losses(h home) []engine.Loss {
	if w := e.unrecorded(h); w != nil {
		return append(slices.Clip(h.Losses), w.Loss)
	}
	return h.Losses
}
