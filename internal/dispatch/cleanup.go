package dispatch

import (
	"context"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// The actions, calls, sleeps, questions and delegates that begin in a scope for clean-up are shielded: no cancel and no
// deadline of their invocation reaches them. This file also lets a run drop its undos.

type shieldKey struct{}

// Shield returns the context of a scope for clean-up.
func Shield(ctx context.Context) context.Context { return context.WithValue(ctx, shieldKey{}, true) }

func shielded(ctx context.Context) bool { return ctx.Value(shieldKey{}) != nil }

// NeedsReplay returns an error if the engine is of format 42 or older, and so would ignore something.
func (attempt *Attempt) NeedsReplay(what string) error {
	if attempt.c.polls() {
		return nil
	}
	return attempt.errorf(engine.ErrBadMethod, "%s needs a newer release of Pawl at the server: upgrade it first", what)
}

// cancelHolds reports whether a cancel holds for the action.
func (a *Action) cancelHolds() bool { return !a.shielded && a.attempt.e.canceled() != nil }

// Canceled returns ErrCanceled if a cancel holds for the action, and otherwise nil.
func (a *Action) Canceled() error {
	if a.shielded {
		return nil
	}
	return a.attempt.Canceled()
}

// cancelHolds reports whether a cancel holds for the question, sleep or delegate.
func (q *Question) cancelHolds() bool { return !q.ask.Shielded && q.attempt.e.canceled() != nil }

// shielded reports whether all parts of a wait are shielded.
func (j *Join) shielded() bool {
	return !slices.ContainsFunc(j.Parts, func(q *Question) bool { return !q.ask.Shielded })
}

// onlyCleansUp reports whether all waits of a run, which may be nil, are shielded. Component.mu is held.
func (r *Run) onlyCleansUp() bool {
	if r == nil {
		return false
	}
	for w := range r.blocked {
		if !w.of.shielded {
			return false
		}
	}
	return !slices.ContainsFunc(r.attempt.progress.Load().waiters, func(a *Action) bool { return !a.shielded })
}

// logRefused logs the first action of an attempt that a cancel keeps from beginning. Code that cleans up mostly drops that error.
func (a *Action) logRefused() {
	attempt := a.attempt
	if !a.doubt && a.cancelHolds() && !attempt.progress.Load().refusalLogged.Swap(true) {
		attempt.c.log.Warn("an action does not run, since its invocation is canceled: if it cleans up, put it, or the call that leads to it, into CleanUp (cleanUp, clean_up)",
			"actor", attempt.req.Actor, "method", attempt.req.Method, "action", a.name, "invocation", attempt.req.ID)
	}
}

// undoable is an action or a call of a run that has an undo.
type undoable struct {
	id   engine.ID
	step *replay.Step
}

// noteUndo remembers a step of a run, which may be nil, if it has an undo.
func (r *Run) noteUndo(id engine.ID, s *replay.Step, undo *Call) {
	if r == nil || undo == nil {
		return
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.undoable = append(r.undoable, undoable{id, s})
}

// DropUndos drops the undos of the steps whose successes the code has got, and those from before a tail call. Where a release has
// added it before the frontier it drops nothing, since the engine also has the undos of the later steps.
func (r *Run) DropUndos() error {
	if err := r.attempt.NeedsReplay("dropping undos"); err != nil {
		return err
	}
	r.noteGoroutine()
	n, err := r.beginNote(replay.DropUndos, "undos", nil)
	if err != nil || n.Result != nil {
		return err
	}
	g := engine.Progress{Results: []engine.Result{{ID: n.ID, Name: n.step.Unique, Note: engine.NoteRead}}}
	r.c.mu.Lock()
	if !n.step.Added() && !r.inherits() {
		g.DropUndos = &engine.DropUndos{Except: r.openUndos()}
	}
	r.c.mu.Unlock()
	return r.sendNoted(engine.Effects{}, g)
}

// openUndos returns engine.DropUndos.Except. Component.mu is held.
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
		id := s.FirstID(0, r.attempt.req) // only questions depend on the origin
		if m := r.attempt.e.history.find(id); m != nil {
			id = m.ID
		}
		ids = append(ids, id)
	}
	return ids
}
