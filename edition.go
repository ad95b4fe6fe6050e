package pawl

import (
	"fmt"

	"github.com/pawl-go/pawl/engine"
)

// Edition declares the rules for which the program is written. Call it in the function that registers the workflows and actors, so
// that tests, [App.Check] and production have the same rules:
//
//	func register(app *pawl.App) {
//		pawl.Edition(app, 3)
//		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
//		pawl.RegisterWorkflow(app, Order, order)
//	}
//
// Use edition 3 for new programs. If Pawl cannot verify that a step is safe, it parks the invocation:
//
//   - A run is parked, with its results and undos, unless its replay reaches every recorded step and every open wait before it takes
//     a new step or ends. See [Patched]. So is any invocation that panics after a step with an undo.
//   - The error of an action is a refusal only if it is marked [Final] or registered ([RegisterError]). After any other error the
//     action is tried again with the same key, since the [DefaultPolicy] is patient. See [Act].
//   - [SaveProgress] returns an error once the try is canceled or has timed out.
//
// A program without this call has edition 1. docs/reference/editions.md describes the older editions, with the steps to move.
// The edition holds for all types of the app, whether they are registered before or after the call. Call it as [Register].
func Edition(app *App, number int) {
	g, place := &app.reg, callerPlace()
	switch {
	case g.closed:
		panic(misuse(ErrNoApp, fmt.Errorf("declare edition %d: the app has started. Call pawl.Edition before app.Start", number)))
	case number < 1 || number > int(engine.NewestEdition):
		g.errs = append(g.errs, at(place, fmt.Errorf("this release of Pawl has the editions 1 to %d, and not %d", engine.NewestEdition, number)))
	case g.edition != 0 && g.edition != engine.Edition(number):
		g.errs = append(g.errs, at(place, fmt.Errorf("the app is declared as edition %d and as edition %d: a program has one edition", g.edition, number)))
	default:
		g.edition = engine.Edition(number)
		for _, t := range g.list {
			t.rt.Edition, t.rt.Patient = g.edition, g.defaultPolicy().Patient
		}
	}
}
