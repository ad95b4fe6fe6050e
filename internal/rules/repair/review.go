package repair

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// A redo runs on the deployed code, so its plan follows the undos and the declarations of that code (replay.Review).

// askCode gets a review if the redo goes back over an effect without an undo, or over a run that has differed.
func (x *redo) askCode() {
	lacksUndo := func(s Step) bool {
		e := x.EntryOf(s)
		return e.Stands() && !e.HasUndo
	}
	if !slices.ContainsFunc(x.steps[x.first:], lacksUndo) && !x.HasDiffered {
		return
	}
	if x.review = x.Others.Review(x.Record); x.review == nil {
		return
	}
	x.adopted = map[engine.ID]*engine.Request{}
	for _, s := range slices.Backward(x.steps[x.first:]) {
		if s.Kind == replay.DropUndos { // it also holds for the undos that the run did not have then
			return
		}
		if u := x.review.Steps[s.Number()].Undo.For(s.Step); u != nil && u.Undo.Of == s.ID && x.mayAdoptUndo(s) {
			x.adopted[s.ID] = u
		}
	}
}

func (r *Record) mayAdoptUndo(s Step) bool {
	needsNone := s.Result != nil && (s.Result.failed() || s.Result.UndoDropped)
	return s.Kind != replay.Delegate && !needsNone && r.undoOf(s.ID).Request == nil
}

// reviewed is Record.EntryOf with the undo and the declaration of the deployed code.
func (x *redo) reviewed(s Step) rewind.Entry {
	e := x.EntryOf(s)
	if x.review == nil {
		return e
	}
	if present, isReached := x.review.Steps[s.Number()]; isReached {
		e.Declared, e.HasUndo = present.Declared, e.HasUndo || x.adopted[s.ID] != nil
	}
	return e
}

// isMissing returns engine.RedoStep.Missing. A corrected run does not come to the clean-up behind its error, and may still have it.
func (x *redo) isMissing(s Step) bool {
	if x.review == nil || !x.review.Complete || s.Entry().CleanUp {
		return false
	}
	_, isReached := x.review.Steps[s.Number()]
	return !isReached
}
