package gosdk

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// The plan of the redo says that the action keeps its key. Under another name it would get a new one.
func TestARedoRepeatsNoRenamedActionInDoubt(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		release := func(name string, answer error) func(*pawl.App) {
			return func(app *pawl.App) {
				pawl.Edition(app, 2)
				pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
					return pawl.ActOn(ctx, name, func(ctx context.Context, what string) (string, error) {
						_, _ = o.pay(ctx, what)
						return "done", answer
					}, "x", pawl.Backoff{Attempts: 1})
				})
			}
		}
		v1 := deploy(w, "v1", release("charge", errPlain503))
		run := aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		v1.Drain()
		v2 := deploy(w, "v2", release("collect", nil))
		wantNoError(w, w.Admin().Redo(w.Context(), run.ID(), "charge", nil))
		w.Advance(time.Hour)
		wantParked(w, run, `"charge" may have run before a redo`)
		v2.Drain()
		deploy(w, "v3", release("charge", nil))
		wantResult(w, aFlow.Attach(w.Context(), "a"), 1, "done")
		o.want(w, "x")
	})
}
