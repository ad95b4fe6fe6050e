package flow

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/edition"
	"github.com/pawl-go/pawl/internal/replay"
	"github.com/pawl-go/pawl/internal/rewind"
)

// A redo runs on the deployed code, so its plan follows the undos and the declarations of that code (replay.Review).

// Reviewer returns the component with the newest release that may get a run, or nil.
func (f *Flow) Reviewer(p *Pending) (newest *Member) {
	for _, o := range f.Placement.Hosts[p.Request.Actor.Type] {
		isPassedOver := f.Releases.standing(o.Member.Version) == Retiring && !f.mayGet(o.Member, p)
		if f.admits(o, p) && !isPassedOver && (newest == nil || !f.Releases.IsNewer(newest.Version, o.Member.Version)) {
			newest = o.Member
		}
	}
	return newest
}

// askCode gets a review if the redo goes back over an effect without an undo, or over a run that has differed.
func (x *Redo) askCode(first int) {
	lacksUndo := func(s Step) bool { return x.undos[s.ID] == nil && x.entryOf(s).Stands() }
	if !slices.ContainsFunc(x.steps[first:], lacksUndo) && !x.hasDifferedAnywhere() {
		return
	}
	if x.review = x.Review(x.Copy); x.review == nil {
		return
	}
	x.strict, x.adopted = x.strict || x.review.Edition.Has(edition.RepairsAsk), map[engine.ID]*engine.Request{}
	for _, s := range slices.Backward(x.steps[first:]) {
		if s.Kind == replay.DropUndos { // it also holds for the undos that the run did not have then
			return
		}
		if u := x.review.Steps[s.Number()].Undo.For(s.Step); u != nil && u.Undo.Of == s.ID && s.Kind != replay.Delegate && x.LacksUndo(s.ID) {
			x.adopted[s.ID] = x.WithResult(u)
		}
	}
}

// reviewed is Pending.entryOf with the undo and the declaration of the deployed code.
func (x *Redo) reviewed(s Step) rewind.Entry {
	e := x.entryOf(s)
	if x.review == nil {
		return e
	}
	if present, isReached := x.review.Steps[s.Number()]; isReached {
		e.Declared, e.HasUndo = present.Declared, e.HasUndo || x.adopted[s.ID] != nil
	}
	return e
}

// isMissing returns engine.RedoStep.Missing. A corrected run does not come to the clean-up behind its error, and may still have it.
func (x *Redo) isMissing(s Step) bool {
	if x.review == nil || !x.review.Complete || s.Entry().CleanUp {
		return false
	}
	_, isReached := x.review.Steps[s.Number()]
	return !isReached
}
