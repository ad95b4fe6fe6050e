package rehearsal

import (
	"cmp"
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Outlook replays a stopped run once. It returns nil if the code does not fit the record, or needs something that the record lacks.
// A survey would not do, since it turns patches off, and a correction may stand under a patch.
func (x *Rehearser) Outlook(ctx context.Context, saved *engine.SavedRun, stallAfter time.Duration) (*replay.Outlook, error) {
	p, err := x.pass(ctx, &Pass{saved: saved, stallAfter: stallAfter, owned: map[int]bool{}})
	if err != nil {
		return nil, err
	}
	switch kind := p.result().Kind; {
	case p.placeholders > 0, p.restarts > 0: // the code has seen other results than a replay would
	case p.lastError != nil:
		return replay.OutlookOfFailure(p.lastError, p.hasMetNewStep), nil
	case kind == GoesOn:
		return &replay.Outlook{}, nil
	}
	return nil, nil
}

// noteLastError keeps the error of code that has come to all recorded steps. The host's mutex is held.
func (p *Pass) noteLastError(end Ending) {
	isAtFrontier := p.trail.Unreached() == nil && !p.run.Inherits()
	if p.forecast.Kind == "" && isAtFrontier {
		p.lastError = cmp.Or(end.Fault, end.Failure)
	}
}
