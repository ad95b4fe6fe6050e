package dispatch

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// An action in doubt is undone however its step ends, since the code has not got its value. An error sends all undos anyway. This file
// lists such actions for a success and a tail call, and tells a caller of the doubts that an error leaves.

// isUndoneInDoubt reports whether the action has an undo that a doubt sends. That of an unconfirmed action has no key to find the effect by.
func (a *Action) isUndoneInDoubt() bool {
	return a.undo != nil && a.Declared != KeepStep && a.Declared != ReadStep
}

// noteUndoable remembers such an action of a method. A run has its trail.
func (a *Action) noteUndoable() {
	if attempt := a.attempt; attempt.run == nil && a.isUndoneInDoubt() {
		attempt.c.mu.Lock()
		defer attempt.c.mu.Unlock()
		g := attempt.progress.Load()
		g.undoable = append(g.undoable, a.id)
	}
}

// actionsInDoubt returns the actions that a step leaves in doubt if it succeeds, and those of them whose undos the engine sends.
// It reports the others.
func (attempt *Attempt) actionsInDoubt() (all, unwanted []engine.ID) {
	g := attempt.progress.Load()
	if g == nil {
		return nil, nil
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	add := func(id engine.ID, isUnwanted bool) {
		if id, is := attempt.endsInDoubt(id); is {
			if all = append(all, id); isUnwanted && !mutant.Is(mutant.DoubtForgotten) {
				unwanted = append(unwanted, id)
			}
		}
	}
	if r := attempt.run; r != nil {
		r.eachActionWithoutValue(add)
		return all, unwanted
	}
	for _, id := range g.undoable {
		add(id, true)
	}
	for _, d := range g.doubts {
		if d.acceptance.IsZero() && !d.isTested.Load() {
			add(d.step, true)
		}
	}
	return all, unwanted
}

// endsInDoubt reports whether an action is in doubt, and returns its newest key. The engine handles the actions that a cancel has cut
// off, and code that continues behind an unconfirmed action knows all that a report would say. Worker.mu is held.
func (attempt *Attempt) endsInDoubt(id engine.ID) (engine.ID, bool) {
	m := attempt.e.history.find(id)
	if m != nil {
		id = m.ID
	}
	if attempt.e.canceled() != nil && (m == nil || m.Result == nil) {
		return id, false
	}
	_, isOpen := attempt.progress.Load().open[id]
	return id, isOpen || m != nil && !m.unreached && m.mayHaveHappened() && !m.hasError(engine.FlagUnconfirmed)
}

// withUnsettled returns the error with which a step ends, which may be nil, with engine.FlagUnsettled if it leaves a doubt to a caller.
// A test of that doubt counts only if the code has then made an error of its own.
func (attempt *Attempt) withUnsettled(f *engine.Failure) *engine.Failure {
	if f == nil {
		return nil
	}
	leaves := false
	if attempt.hasDoubts.Load() && (attempt.req.Nested() || attempt.req.Delegation != nil) {
		attempt.c.mu.Lock()
		leaves = slices.ContainsFunc(attempt.progress.Load().doubts, func(d *doubt) bool { return !d.isTested.Load() || f.IsFrom(d.step) })
		attempt.c.mu.Unlock()
	}
	if leaves != (f.Flags&engine.FlagUnsettled != 0) {
		f = new(*f)
		f.Flags ^= engine.FlagUnsettled
	}
	return f
}
