package dispatch

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// A replay adopts the undos of the present code, so that a release can add or correct the undo of a step that has happened. The engine
// gets them once the replay has come to its frontier, so a replay that differs changes no undo.

// adoptions has the undos of a replay that are not those on record. Worker.mu guards it.
type adoptions struct {
	recordedUndos map[engine.ID]engine.UndoDigest // nil until the first recorded step with an undo
	adopted       []adoption
}

type adoption struct {
	engine.Adoption
	step    *replay.Step
	newCode bool // the undo has another type or method
}

// compareUndo notes the undo of a recorded step, unless the engine has the same. The run and the undo may be nil.
func (r *Run) compareUndo(id engine.ID, s *replay.Step, undo *Call, input []byte, target string) {
	if r == nil || undo == nil || s.IsNew() {
		return
	}
	if r.c.rehearsal != nil {
		r.reviewUndo(id, s, undo, input, target)
		return
	}
	u, err := r.attempt.undo(r.attempt, id, *undo, input)
	if err != nil || r.attempt.leavesGroup(u.Actor) { // a new step with that undo gets the error
		return
	}
	recorded, has := r.recordedUndo(id)
	isSame := has && recorded.IsOf(u) // which takes long for a large argument
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	hasSameCode := recorded.Code == engine.CodeOfUndo(u)
	if isSame || !has && !s.HasNewUndo() && !r.replay.MayCorrectUndo(s) {
		return
	}
	if has && hasSameCode && r.attempt.e.history.find(engine.SettlementOf(id)) != nil { // it has happened with the recorded input
		return
	}
	r.adopted = append(r.adopted, adoption{engine.Adoption{Undo: u, IsNew: s.HasNewUndo()}, s, has && !hasSameCode})
}

func (r *Run) recordedUndo(of engine.ID) (engine.UndoDigest, bool) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if r.recordedUndos == nil {
		r.recordedUndos = map[engine.ID]engine.UndoDigest{}
		for _, d := range r.attempt.e.d.UndoDigests {
			r.recordedUndos[d.Of] = d
		}
	}
	d, has := r.recordedUndos[of]
	return d, has
}

// forgetAdoptions is called for a recorded DropUndos, which also holds for the undos that the run did not have then.
func (r *Run) forgetAdoptions() {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.adopted = slices.DeleteFunc(r.adopted, func(a adoption) bool {
		return a.step.Succeeded() || a.step.Kind == replay.Delegate && a.step.HasRecordedEnd()
	})
}

// takeAdoptions returns engine.Progress.Adoptions for the next record of a run, which may be nil.
func (r *Run) takeAdoptions() (list []engine.Adoption) {
	if r == nil {
		return nil
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if r.adopted == nil || !r.replay.IsSettled() || r.unproven || r.lacksOwners || r.attempt.progress.Load().fault != nil {
		return nil
	}
	for _, a := range r.adopted {
		if a.IsNew || a.newCode && !a.step.KeepsUndo() || r.replay.MayCorrectUndo(a.step) {
			list = append(list, a.Adoption)
		}
	}
	r.adopted = nil
	return list
}

// recordAdoptions records the adoptions that no record has taken along.
func (r *Run) recordAdoptions() error {
	if list := r.takeAdoptions(); list != nil {
		return r.attempt.note(engine.Progress{Adoptions: list})
	}
	return nil
}
