package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A replay adopts the undos of the present code, so that a release can add or correct the undo of a step that has happened.

// undoDigests returns engine.Delivery.UndoDigests.
func (p *Pending) undoDigests() (list []engine.UndoDigest) {
	if !p.Request.IsRun() {
		return nil
	}
	for _, u := range p.Undos() {
		list = append(list, engine.DigestOfUndo(u))
	}
	return list
}

// writeAdoptions adds the ops for engine.Progress.Adoptions to a record.
func writeAdoptions(w *record.Encoder, p *Pending, adoptions []engine.Adoption) error {
	var added []*engine.Request
	for _, a := range adoptions {
		u, old := a.Undo, p.undoOf(a.Undo.Undo.Of)
		switch {
		case old == nil && a.IsNew && p.LacksUndo(u.Undo.Of):
			added = append(added, u)
		case old == nil || engine.DigestOfUndo(old) == engine.DigestOfUndo(u):
			continue
		default:
			u = SentAs(u, old.Undo.When)
		}
		x := record.UndoOp(p.Request.ID, u)
		x.Workflow = record.AdoptsUndo
		w.Progress(record.OpWorkflow, x)
	}
	if added == nil {
		return nil
	}
	return p.RoomForUndos(added...)
}

// adoptUndo applies that op. A new undo gets the place of its step among the others. The row is touched already.
func (p *Pending) adoptUndo(x *record.ProgressOp, names *record.Names) error {
	u, err := x.Undo(names)
	if err != nil {
		return err
	}
	undos := slices.Clone(p.Undos())
	if i := slices.IndexFunc(undos, undoing(x.ID)); i >= 0 {
		undos[i] = u
		p.replaceUndos(undos)
		return nil
	}
	p.replaceUndos(slices.Insert(undos, p.PlaceOfUndo(x.ID), u))
	return nil
}

// PlaceOfUndo returns the position in Undos for a new undo of a step: before the undos of later actions and calls.
func (p *Pending) PlaceOfUndo(of engine.ID) int {
	own := p.positionOf(of)
	if i := slices.IndexFunc(p.Undos(), func(u *engine.Request) bool { return own >= 0 && p.positionOf(u.Undo.Of) > own }); i >= 0 {
		return i
	}
	return len(p.Undos())
}

// newerReleases returns engine.Delivery.NewerReleases.
func (f *Flow) newerReleases(p *Pending) []string {
	if !p.Request.IsRun() || len(p.Undos()) == 0 {
		return nil
	}
	all := f.Releases.Hosting(p.Request.Actor.Type)
	if own := slices.Index(all, p.Worker.Version); own >= 0 && own < len(all)-1 {
		return all[own+1:]
	}
	return nil
}
