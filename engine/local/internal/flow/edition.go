package flow

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/edition"
)

// The edition of a run only rises, and outlasts its tail calls. So code of edition 1 cannot guess for a run that edition 2 has
// stopped. Edition 1 is not recorded, so that a program without an edition needs no new kind of record.

// fieldEdition is the field of a row for it.
const fieldEdition = 48

// Edition returns that of a run or of a parked undo function, or zero if it has none above edition 1.
func (p *Pending) Edition() engine.Edition {
	if p.owed == nil {
		return 0
	}
	return p.owed.edition
}

// editionOf returns the edition of a member's code for a type.
func (m *Member) editionOf(typ string) engine.Edition {
	for i := range m.Types {
		if m.Types[i].Name == typ {
			return m.Types[i].Edition
		}
	}
	return 0
}

// EditionInForce returns the edition of p once its component has recorded something.
func (p *Pending) EditionInForce() engine.Edition {
	if p.Component == nil {
		return p.Edition()
	}
	return max(p.Edition(), p.Component.editionOf(p.Request.Actor.Type))
}

// WriteEdition adds the edition of its component to a record of p, if that raises the edition of p.
func WriteEdition(w *record.Encoder, p *Pending) {
	if p.Edition() == engine.NewestEdition || !p.choosesRelease() {
		return
	}
	if e := p.EditionInForce(); e.Has(edition.Recorded) && e > p.Edition() {
		w.GuardEditions()
		w.Progress(record.OpWorkflow, &record.ProgressOp{Invocation: p.Request.ID, Attempt: uint32(e), Workflow: record.RaisesEdition})
	}
}
