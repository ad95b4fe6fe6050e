package dispatch

import (
	"fmt"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
	"github.com/pawl-go/pawl/internal/rewind"
)

// InDoubt reports whether an earlier try of the action may have happened.
func (a *Action) InDoubt() bool { return a.doubt }

// RolledBack notes that the present try has certainly had no effect, although it leaves no outcome. A later attempt runs the action again.
func (a *Action) RolledBack() {
	if !a.doubt {
		a.withdraw()
	}
}

// noRefusal returns the error of edition 2 for a refusal of an action in doubt. The error has no code, so the handler of a declined
// card does not try a second card.
func (a *Action) noRefusal(f *engine.Failure) *engine.Failure {
	return &engine.Failure{Message: fmt.Sprintf("the action %q may have had an effect, and was then refused: %s", a.name, f.Shortened(briefFailure).Text())}
}

// actionsInDoubt returns the actions that a run of edition 2, which may be nil, leaves in doubt if its step succeeds. The engine reports them.
func (r *Run) actionsInDoubt() (ids []engine.ID) {
	if r == nil || !r.replay.Strict || r.attempt.e.canceled() != nil {
		return nil
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	for s := range r.replay.WithoutResult {
		if s.Kind > replay.ActionWithInput || s.Entry().Declared == rewind.Read {
			continue
		}
		id := s.FirstID(0, r.attempt.req)
		m := r.attempt.e.history.find(id)
		if m != nil {
			id = m.ID
		}
		if _, open := r.attempt.progress.Load().open[id]; open || m != nil && !m.unreached && m.Doubt {
			ids = append(ids, id)
		}
	}
	return ids
}
