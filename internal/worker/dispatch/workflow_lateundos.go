package dispatch

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// A step can run after a DropUndos that stands behind it in the code, since a release has added the step or a repair has repeated it.
// The engine then has an undo that the recorded DropUndos has not dropped, so the replay drops that undo when it passes the DropUndos.

// dropLateUndos is called for a recorded DropUndos. Like an added DropUndos, it sends no Finally.
func (r *Run) dropLateUndos(drop *replay.Step) error {
	r.c.mu.Lock()
	var g engine.Progress
	if late := r.takeLateUndos(drop); late != "" && r.passes == 0 && !r.inherits() && r.c.rehearsal == nil {
		if id := r.idOf("late undos", late); r.attempt.e.history.find(id) == nil { // the note spares later replays the record
			g.Results = []engine.Result{{ID: id, Name: drop.Unique, Note: engine.NoteRead}}
			g.DropUndos = &engine.DropUndos{Except: append(r.openUndos(), r.undosInUse()...)}
		}
	}
	r.c.mu.Unlock()
	if g.DropUndos == nil {
		return nil
	}
	return r.sendNoted(engine.Effects{}, g)
}

// takeLateUndos removes the steps that have succeeded from Run.undropped. It returns the joined ids of those that have begun after a
// DropUndos was recorded. Worker.mu is held.
func (r *Run) takeLateUndos(drop *replay.Step) string {
	var ids []byte
	r.undropped = slices.DeleteFunc(r.undropped, func(u heldUndo) bool {
		if u.succeeded() && u.step.RanLateBefore(drop) {
			ids = append(ids, u.of.String()...)
		}
		return u.succeeded()
	})
	return string(ids)
}
