package dispatch

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// undoable is an action or a call of a run that has an undo.
type undoable struct {
	id   engine.ID
	step *replay.Step
}

// heldUndo is the undo of an action, a call or a delegate to which the code has come.
type heldUndo struct {
	step        *replay.Step
	of          engine.ID
	invocations []engine.ID // that do the work of a Finally
	succeeded   func() bool // reports whether the code has received the value of its step; Worker.mu is held
}

// noteUndo remembers a step of a run, which may be nil, if it has an undo.
func (r *Run) noteUndo(id engine.ID, s *replay.Step, undo *Call) {
	if r == nil || undo == nil {
		return
	}
	r.holdUndo(id, s, undo, s.Succeeded)
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.undoable = append(r.undoable, undoable{id, s})
}

// forgetUndo takes noteUndo back. The run may be nil. Worker.mu is held.
func (r *Run) forgetUndo(of engine.ID) {
	if r != nil {
		r.undoable = slices.DeleteFunc(r.undoable, func(u undoable) bool { return u.id == of })
		r.finallys = slices.DeleteFunc(r.finallys, func(x heldUndo) bool { return x.of == of })
		r.undropped = slices.DeleteFunc(r.undropped, func(x heldUndo) bool { return x.of == of })
	}
}

// holdUndo remembers an undo of a run, which may be nil, for its next DropUndos.
func (r *Run) holdUndo(of engine.ID, s *replay.Step, undo *Call, succeeded func() bool) {
	if r == nil {
		return
	}
	if !undo.Finally {
		r.c.mu.Lock()
		defer r.c.mu.Unlock()
		r.undropped = append(r.undropped, heldUndo{step: s, of: of, succeeded: succeeded})
		return
	}
	ids := []engine.ID{UndoID(of)}
	if undo.Method == engine.WorkflowMethod {
		origin, to := r.c.session.Origin(), r.undoTarget(undo)
		ids = append(ids, origin.RunID(to), origin.RunID(engine.RunOfUndo(to, of)))
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.finallys = append(r.finallys, heldUndo{s, of, ids, succeeded})
}

// takeFinallys returns the invocations of the Finallys that a DropUndos sends, in their order. Worker.mu is held.
func (r *Run) takeFinallys() (ids []engine.ID) {
	for _, x := range slices.Backward(r.finallys) {
		if x.succeeded() {
			ids = append(ids, x.invocations...)
			r.replay.Free(x.step)
		}
	}
	r.forgetFinallys()
	return ids
}

// forgetFinallys removes the Finallys that a DropUndos has sent, in this attempt or an earlier one. Worker.mu is held.
func (r *Run) forgetFinallys() {
	r.finallys = slices.DeleteFunc(r.finallys, func(x heldUndo) bool { return x.succeeded() && x.step.Freed() })
}

// DropUndos drops the undos of the steps whose successes the code has received, and those from before a tail call. It sends the Finallys
// among them, and returns when those have ended. Where a release has added it before the frontier it leaves the Finallys to the next
// DropUndos, since the recorded steps behind it may rely on a lock. It drops nothing once a cancel has passed over a step.
func (r *Run) DropUndos() error {
	r.noteGoroutine()
	if r.attempt.undosNeedResults.Load() {
		r.attempt.RecordResults()
	}
	n, err := r.beginNote(replay.DropUndos, "undos", nil)
	if err == nil && n.Result == nil {
		err = r.recordAdoptions() // the engine drops only the undos that it has
	} else if err == nil {
		err = r.dropLateUndos(n.step)
	}
	if err != nil {
		return err
	}
	g := engine.Progress{Results: []engine.Result{{ID: n.ID, Name: n.step.Unique, Note: engine.NoteRead}}}
	var sent []engine.ID
	r.c.mu.Lock()
	switch {
	case n.Result != nil:
		r.forgetFinallys()
	case r.inherits(), n.step.Added() && r.passes > 0:
	case n.step.Added():
		g.DropUndos = &engine.DropUndos{Except: append(r.openUndos(), r.undosInUse()...)}
	default:
		sent = r.takeFinallys()
		g.DropUndos = &engine.DropUndos{Except: r.openUndos()}
		for _, id := range sent { // an attempt that does not see their ends leaves the wait to the next one
			r.replay.AwaitUndo(id)
		}
	}
	r.c.mu.Unlock()
	if n.Result != nil || g.DropUndos != nil && n.step.Added() {
		r.forgetAdoptions()
	}
	if n.Result != nil {
		return nil
	}
	if err := r.sendNoted(engine.Effects{}, g); err != nil || sent == nil || r.c.rehearsal != nil {
		return err
	}
	return r.awaitEnds(sent)
}

// openUndos returns engine.DropUndos.Except. Worker.mu is held.
func (r *Run) openUndos() (ids []engine.ID) {
	r.undoable = slices.DeleteFunc(r.undoable, func(u undoable) bool {
		m := r.attempt.e.history.find(u.id)
		return u.step.Succeeded() || m != nil && m.Failed && !m.Doubt
	})
	for _, u := range r.undoable {
		ids = append(ids, u.id)
	}
	for _, q := range r.made {
		if q.taken == nil && q.delegate.Delegation.Undo != nil {
			ids = append(ids, q.ID())
		}
	}
	for _, s := range r.replay.Loose() { // a redo has kept these steps, and the code has not come to them again
		ids = append(ids, r.newestAttempt(s.FirstID(0, r.attempt.req))) // only questions depend on the origin
	}
	return ids
}

// undosInUse returns the further exceptions of a DropUndos before the frontier: the Finallys, the recorded steps behind it, and the
// results that going back has replaced. Worker.mu is held, as for newestAttempt.
func (r *Run) undosInUse() (ids []engine.ID) {
	for _, x := range r.finallys {
		ids = append(ids, x.of)
	}
	for _, s := range r.replay.EffectsAhead() {
		ids = append(ids, r.newestAttempt(s.FirstID(0, r.attempt.req)))
	}
	for _, id := range r.replay.Retired(r.attempt.req) {
		ids = append(ids, r.newestAttempt(id))
	}
	return ids
}

func (r *Run) newestAttempt(first engine.ID) engine.ID {
	if m := r.attempt.e.history.find(first); m != nil {
		return m.ID
	}
	return first
}
