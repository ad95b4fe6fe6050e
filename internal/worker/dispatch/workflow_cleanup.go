package dispatch

import (
	"context"
	"slices"
)

// The actions, calls, sleeps, questions and delegates that begin in a scope for clean-up are shielded: no cancel and no
// deadline of their invocation reaches them.

type shieldKey struct{}

// Shield returns the context of a scope for clean-up.
func Shield(ctx context.Context) context.Context { return context.WithValue(ctx, shieldKey{}, true) }

// InCleanUp reports whether ctx is that of such a scope.
func InCleanUp(ctx context.Context) bool { return shielded(ctx) }

func shielded(ctx context.Context) bool { return ctx.Value(shieldKey{}) != nil }

// CleansUpCanceledBranch is replay.Run.CleansUpCanceledBranch.
func (r *Run) CleansUpCanceledBranch() bool {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	return r.replay.CleansUpCanceledBranch()
}

// cancelHolds reports whether a cancel holds for the action.
func (a *Action) cancelHolds() bool {
	return !a.shielded && !a.settles && a.attempt.e.canceled() != nil
}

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

// onlyCleansUp reports whether all waits of a run, which may be nil, are shielded. Worker.mu is held.
func (r *Run) onlyCleansUp() bool {
	if r == nil {
		return false
	}
	for w := range r.blocked {
		if !w.of.shielded {
			return false
		}
	}
	return !slices.ContainsFunc(r.attempt.progress.Load().waiters, func(a *Action) bool { return !a.shielded && (a.awaits == nil || !a.awaits.isWithdrawn()) })
}

// logRefused logs the first action of an attempt that a cancel keeps from beginning. Code that cleans up mostly drops that error.
func (a *Action) logRefused() {
	attempt := a.attempt
	if !a.doubt && a.cancelHolds() && !attempt.progress.Load().refusalLogged.Swap(true) {
		attempt.c.log.Warn("an action does not run, since its invocation is canceled: if it cleans up, put it, or the call that leads to it, into "+attempt.spelling().CleanUp,
			"actor", attempt.req.Actor, "method", attempt.req.Method, "action", a.name, "invocation", attempt.req.ID)
	}
}
