package pawltest

import (
	"errors"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Check tests whether a next release is compatible with the data in this world. It calls register on a new app, and
// returns the result of [pawl.App.Check].
func (w *World) Check(register func(app *pawl.App), ignore ...string) error {
	app, err := pawl.Open(background, "pawltest:"+w.id+"/check", w.cfg.app)
	if err != nil {
		return err
	}
	register(app)
	return errors.Join(app.Check(background, ignore...), app.Close())
}

// Rehearse tests what the open runs of this world, or the run in a file, would do on a next release. It calls register
// on a new app, and returns the result of [pawl.App.Rehearse]. An error fails the test.
func (w *World) Rehearse(register func(app *pawl.App), o pawl.RehearseOptions) *pawl.Rehearsal {
	w.Helper()
	app, err := pawl.Open(background, "pawltest:"+w.id+"/check", w.cfg.app)
	if err != nil {
		w.Fatal(err)
	}
	register(app)
	found, err := app.Rehearse(background, o)
	if err := errors.Join(err, app.Close()); err != nil {
		w.Fatal(err)
	}
	return found
}

// borrowed is the engine of the world without failures, for an app that must not close it.
type borrowed struct{ engine.Engine }

// Close implements engine.Engine.
func (borrowed) Close() error { return nil }
