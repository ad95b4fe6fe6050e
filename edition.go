package pawl

import (
	"fmt"

	"github.com/pawl-go/pawl/engine"
)

// Edition selects the rules that Pawl applies to your program, much like the go line of a module. Use edition 3 for new
// programs. Call it in the function that registers your workflows and actors, so that tests, [App.Check] and production
// have the same rules:
//
//	func register(app *pawl.App) {
//		pawl.Edition(app, 3)
//		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
//		pawl.RegisterWorkflow(app, Order, order)
//	}
//
// In edition 3, Pawl parks (pauses) an invocation whenever it cannot verify that continuing is safe:
//
//   - A run fails and runs its undos after a declared error ([RegisterError], [Final]). Any other error of your own
//     parks the run.
//   - A replay must reach every recorded step and every open wait before it takes a new step or ends. Otherwise the run
//     is parked; see [Patched]. So is any invocation that panics after a step with an undo.
//   - An action is retried with the same key until it returns a value or a declared error. See [Act].
//   - [SaveProgress] returns an error once the attempt is canceled or has timed out.
//
// Without this call a program has edition 1. docs/reference/editions.md describes the older editions, and how to move.
// Call Edition before [App.Start]. It applies to all types of the app, whether you register them before or after.
func Edition(app *App, number int) {
	g, place := &app.reg, callerPlace()
	switch {
	case g.closed:
		panic(misuse(ErrNoApp, fmt.Errorf("declare edition %d: the app has started. Call pawl.Edition before app.Start", number)))
	case number < 1 || number > int(engine.NewestEdition):
		g.errs = append(g.errs, at(place, fmt.Errorf("this release of Pawl has the editions 1 to %d, and not %d. "+
			"An edition is a set of rules and defaults: for the newest, write pawl.Edition(app, %[1]d)", engine.NewestEdition, number)))
	case g.edition != 0 && g.edition != engine.Edition(number):
		g.errs = append(g.errs, at(place, fmt.Errorf("the app is declared as edition %d and as edition %d: a program has one edition", g.edition, number)))
	default:
		g.edition = engine.Edition(number)
		for _, t := range g.list {
			t.rt.Edition, t.rt.Patient = g.edition, g.defaultPolicy().Patient
		}
	}
}
