package pawl

import (
	"errors"

	"github.com/pawl-go/pawl/internal/edition"
)

// DefaultPolicy sets the retry policy for all actions of the app, including database transactions and undo functions.
// Use it at least for a Timeout, or a hanging request blocks its run forever. Call it right after [Edition], which must
// be 2 or later:
//
//	pawl.Edition(app, 3)
//	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
//
// The nonzero fields of an action's own [Backoff] override the default, so give a long action a larger Timeout. An
// action with its own ProgressTimeout does not get the default Timeout.
//
// In edition 3, [Backoff.Patient] is always on. With it, Pawl also retries a run that a panic has parked, once on each
// new release, unless the run has cleaned up ([CleanUp]).
func DefaultPolicy(app *App, b Backoff) {
	g, place := &app.reg, callerPlace()
	switch {
	case g.closed:
		panic(misuse(ErrNoApp, errors.New("declare the default policy: the app has started. Call pawl.DefaultPolicy before app.Start")))
	case g.policy != Backoff{} && g.policy != b:
		g.errs = append(g.errs, at(place, errors.New("the app has another default policy already: call pawl.DefaultPolicy only once")))
	case min(b.First, b.Max, b.Timeout, b.ProgressTimeout, b.KeyLife) < 0 || b.Attempts < 0 || b.Max > 0 && b.Max < b.First:
		g.errs = append(g.errs, at(place, errors.New("the default policy has a negative field, or a Max below its First")))
	default:
		g.policy = b
		for _, t := range g.list {
			t.rt.Patient = g.defaultPolicy().Patient
		}
	}
}

// defaultPolicy returns the declared policy with the patience of the edition.
func (g *registry) defaultPolicy() Backoff {
	b := g.policy
	b.Patient = b.Patient || g.edition.Has(edition.Patient)
	return b
}
