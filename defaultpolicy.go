package pawl

import (
	"errors"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// DefaultPolicy sets the retry policy for all actions of the app, including database transactions and undo functions.
// Use it at least for a Timeout, or a hanging request blocks its run forever. Call it in the function that registers
// your workflows and actors, so that tests, [App.Check] and production have the same policy:
//
//	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
//
// The nonzero fields of an action's own [Backoff] override the default, so give a long action a larger Timeout. An
// action with its own ProgressTimeout does not get the default Timeout.
//
// Without Attempts, Pawl retries an action until it returns a value or a declared error, and treats any other error or
// a panic like a network error. If the provider takes no idempotency key, mark the action [AtMostOnce].
func DefaultPolicy(app *App, b Backoff) {
	g, place := &app.reg, misuse.CallerPlace()
	switch {
	case g.closed:
		panic(misuse.New(ErrNoApp, errors.New("declare the default policy: the app has started. Call pawl.DefaultPolicy before app.Start")))
	case g.policy != Backoff{} && g.policy != b:
		g.errs = append(g.errs, misuse.At(place, errors.New("the app has another default policy already: call pawl.DefaultPolicy only once")))
	case min(b.First, b.Max, b.Timeout, b.ProgressTimeout, b.KeyLife) < 0 || b.Attempts < 0 || b.Max > 0 && b.Max < b.First:
		g.errs = append(g.errs, misuse.At(place, errors.New("the default policy has a negative field, or a Max below its First")))
	default:
		g.policy = b
	}
}

// actionPolicy returns the policy of an action that has none of its own.
func (g *registry) actionPolicy() dispatch.Backoff {
	p := g.policy.policy()
	p.Patient = true
	return p
}
