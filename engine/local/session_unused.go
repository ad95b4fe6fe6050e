package local

import (
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// writeUnused adds the undos and reports of the effects that a step of p leaves behind to its ending x, and
// the ops that go with them to w. It reports whether there are any. mu is held.
func (e *Engine) writeUnused(w *record.Encoder, p *flow.Pending, unreached []engine.ID, x *record.Ending) bool {
	imposed := x.Ran == 0 && x.Outcome.Failure != nil // the component has ended p between two attempts
	if !imposed && unreached == nil && p.Request.KeyScope == 0 || x.Flags&record.FlagKept != 0 || mutant.Is(mutant.UnreachedStays) {
		return false // a failed tell may still reach them, after a resume
	}
	undos, reports := p.Unused(unreached, x.Outcome)
	if imposed {
		undos, reports = nil, p.UnusedWithoutAttempt(x.Outcome)
	}
	if undos == nil && reports == nil {
		return false
	}
	w.DropOutcome()
	for _, u := range undos {
		w.Progress(record.OpUndo, record.UndoOp(p.Request.ID, u))
	}
	w.Effected, w.Books = len(w.Buf), true
	x.Undos = append(x.Undos, e.sendable(append(undos, reports...), x.Ended)...)
	return true
}

// writeImposed writes an ending of p that the engine or an operator imposes, with the reports of its unused effects. mu is held.
func (e *Engine) writeImposed(w *record.Encoder, p *flow.Pending, x *record.Ending) {
	if reports := p.UnusedWithoutAttempt(x.Outcome); reports != nil {
		w.Books, x.Undos = true, append(x.Undos, e.sendable(reports, x.Ended)...)
	}
	w.Outcome(record.OpOutcome, x)
	e.flagEvents(w, p, x, nil)
	e.restate(p)
	w.Patch(p.Asked, x.Flags)
}

// sendable logs the undos and reports of unused effects, and returns those that may be recorded now. A host of
// format 40 would run a report, so the log alone has it until all hosts are upgraded. mu is held.
func (e *Engine) sendable(requests []*engine.Request, now time.Time) (list []*engine.Request) {
	for _, r := range requests {
		r.Created = now
		if !r.IsReport() {
			e.set.Logger.Info("an effect is not used, and is undone", "key", r.Undo.Of.String(), "undo", r.ID.String())
			list = append(list, r)
			continue
		}
		f := r.After.Failure
		e.set.Logger.Warn("an effect is neither used nor undone", "invocation", f.Invocation, "actor", f.Actor, "method", f.Method,
			"report", r.ID.String(), "effect", f.Message)
		if e.mayWrite(record.OpBooks) {
			list = append(list, r)
		}
	}
	return list
}

// placeDelegates tells the delegates among the effects of an attempt where they stand in the tree of
// cancels. It returns ErrTooLarge if the invocation has no room for their undos. mu is not held.
func (e *Engine) placeDelegates(by engine.Attempt, ef *engine.Effects) error {
	var undos []*engine.Request
	for _, r := range ef.Requests {
		if g := r.Delegation; g != nil && g.Undo != nil {
			undos = append(undos, g.Undo)
		}
	}
	e.mu.Lock()
	var above []engine.ID
	var deadline time.Time
	var ofRun bool
	var err error
	if p := e.mu.flow.Requests[by.ID]; p != nil {
		above, deadline = p.Above()
		ofRun = p.Request.IsRun() && e.mayWrite(record.OpRuns)
		err = p.RoomForUndos(undos...)
	}
	e.mu.Unlock()
	for _, r := range ef.Requests {
		if g := r.Delegation; g != nil {
			if g.OfRun = ofRun; !r.Shielded {
				g.Above, g.Deadline = above, deadline
			}
		}
	}
	return err
}
