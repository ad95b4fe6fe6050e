package flow

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The history and the op that restates a run leave large results of actions out, since the last row of the run has those. Only
// views read such entries: see Kept.omitted.

// RestatingOp returns an op loaded with the whole row of p, or nil if the journal has the row since p.Asked. The row lacks the
// results of actions that are longer than a limit. It has references, which give the size and the beginning.
func (p *Pending) RestatingOp(limit int) *record.ProgressOp {
	if p.savedParts() == nil {
		return nil
	}
	row := p.Taken()
	for i := range row.Keeps {
		if k := &row.Keeps[i]; k.kind == keptAction && k.succeeded() && len(k.Outcome.Value) > limit && !large.Is(k.Outcome.Value) {
			k.Outcome, k.omitted = &engine.Outcome{}, uint32(len(k.Outcome.Value))
		}
	}
	return &record.ProgressOp{Invocation: p.Request.ID, Body: row.Encode(), Workflow: record.Restates}
}

// ResultOfSize returns the value of an action of p, if that has a size. p may be nil.
func (p *Pending) ResultOfSize(action engine.ID, size int) []byte {
	if p == nil {
		return nil
	}
	if k := p.KeptOf(action); k != nil && k.succeeded() && len(k.Outcome.Value) == size {
		return k.Outcome.Value
	}
	return nil
}

// CompleteFrom gives a recollected run the omitted results that its last row has. Both may be nil.
func (p *Pending) CompleteFrom(last *Pending) {
	if p == nil || last == nil {
		return
	}
	last.indexKeeps()
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.omitted > 0 {
			k.Outcome = &engine.Outcome{Value: last.ResultOfSize(k.ID, int(k.omitted))}
		}
	}
}
