package local

import (
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/edition"
)

// writeEnding settles the ending x of p, and adds it to a record, in place of an outcome that the record has already. mu is held.
func (e *Engine) writeEnding(w *record.Encoder, p *flow.Pending, x *record.Ending, by flow.Ender) {
	given := x.Outcome
	leftovers := e.withoutLoggedReports(p, e.mu.flow.Settle(p, x, by))
	var bug *record.ProgressOp
	if x.Flags&record.FlagKept != 0 {
		bug = e.mu.flow.BugOfFiring(p, x.Outcome.Failure)
	}
	if w.Asked == 0 || leftovers != nil || bug != nil || x.Undos != nil || x.Finger != 0 || x.Lost != 0 || x.Outcome != given {
		if w.Asked != 0 {
			w.DropOutcome()
		}
		if bug != nil {
			w.Progress(record.OpWorkflow, bug)
		}
		for _, u := range leftovers {
			if w.Books = true; !u.IsReport() {
				w.Progress(record.OpUndo, record.UndoOp(p.Request.ID, u))
			}
		}
		x.Undos = append(x.Undos, e.sendable(leftovers, x.Ended)...)
		w.Outcome(record.OpOutcome, x)
	}
	e.flagEvents(w, p, x, by.Attempt)
	e.settleRequests(p, x, by)
	e.restate(p, x)
	w.Patch(p.Asked, x.Flags)
}

// withoutLoggedReports logs and leaves out the reports about a method whose edition does not have them. mu is held.
func (e *Engine) withoutLoggedReports(p *flow.Pending, leftovers []*engine.Request) (rest []*engine.Request) {
	for _, r := range leftovers {
		if !r.IsReport() || r.After.Failure.Code != engine.CodePartlyDone || e.mu.flow.EditionOfMethod(p).Has(edition.PartlyDone) {
			rest = append(rest, r)
			continue
		}
		f := r.After.Failure
		e.set.Logger.Warn("a method is partly done. In edition 3, pawl problems would list this as a report",
			"invocation", f.Invocation, "actor", f.Actor, "method", f.Method, "effect", f.Message)
	}
	return rest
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
		f, text := r.After.Failure, "an effect is neither used nor undone"
		if f.Code == engine.CodePartlyDone {
			text = "a method is partly done"
		}
		e.set.Logger.Warn(text, "invocation", f.Invocation, "actor", f.Actor, "method", f.Method,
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
	var above []engine.ID
	var deadline time.Time
	var ofRun bool
	var err error
	e.mu.read(func() {
		if p := e.mu.flow.Requests[by.ID]; p != nil {
			above, deadline = p.Above()
			ofRun = p.Request.IsRun() && e.mayWrite(record.OpRuns)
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
