package local

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// writeEnding settles the ending x of p, and adds it to a record, in place of an outcome that the record has already. mu is held.
func (e *Engine) writeEnding(w *record.Encoder, p *flow.Pending, x *record.Ending, by flow.Ender) {
	given := x.Outcome
	leftovers := e.mu.flow.Settle(p, x, by)
	var note *record.ProgressOp // it precedes the outcome, after which a replay may no longer have p in memory
	switch {
	case x.Outcome.Tail != nil && by.Attempt != nil:
		note = p.LinkOp(by.Attempt)
	case x.Flags&record.FlagKept != 0:
		note = e.mu.flow.BugOfFiring(p, x.Outcome.Failure)
	}
	if w.Asked == 0 || leftovers != nil || note != nil || x.Undos != nil || x.Finger != 0 || x.Lost != 0 || x.Outcome != given || x.Flags&record.FlagHarmless != 0 {
		if w.Asked != 0 {
			w.DropOutcome()
		}
		if note != nil {
			w.Progress(record.OpWorkflow, note)
		}
		for _, u := range leftovers {
			if !u.IsReport() {
				w.Progress(record.OpUndo, record.UndoOp(p.Request.ID, u))
			}
		}
		x.Undos = append(x.Undos, e.sendable(leftovers, x.Ended)...)
		w.Outcome(record.OpOutcome, x)
	}
	if e.mu.flow.LeavesEvents(p, x) {
		x.Flags |= record.FlagEvents
	}
	e.settleRequests(p, x, by)
	e.restate(p, x)
	w.Patch(p.Asked, x.Flags)
}

// sendable logs the undos and reports of unused effects, and returns them with the time of their creation. mu is held.
func (e *Engine) sendable(requests []*engine.Request, now time.Time) []*engine.Request {
	for _, r := range requests {
		r.Created = now
		if !r.IsReport() {
			e.set.Logger.Info("an effect is not used, and is undone", "key", r.Undo.Of.String(), "undo", r.ID.String())
			continue
		}
		f, text := r.After.Failure, "an effect is neither used nor undone"
		if f.Code == engine.CodePartlyDone {
			text = "a method is partly done"
		}
		e.set.Logger.Warn(text, "invocation", f.Invocation, "actor", f.Actor, "method", f.Method,
			"report", r.ID.String(), "effect", f.Message)
	}
	return requests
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
	var above []engine.ID
	var deadline time.Time
	var ofRun bool
	var err error
	e.mu.read(func() {
		if p := e.mu.flow.Requests[by.ID]; p != nil {
			above, deadline = p.Above()
			ofRun = p.Request.IsRun()
			err = p.RoomForUndos(undos...)
		}
	})
	for _, r := range ef.Requests {
		if g := r.Delegation; g != nil {
			if g.OfRun = ofRun; !r.Shielded {
				g.Above, g.Deadline = above, deadline
			}
		}
	}
	return err
}
