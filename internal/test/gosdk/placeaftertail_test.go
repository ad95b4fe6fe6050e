package gosdk

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func TestAPlaceAwaitsTheUndoOfAChildFromBeforeATailCall(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		deploy(w, "v1", func(app *pawl.App) {
			pawl.RegisterWorkflow(app, closeCase, func(ctx context.Context, _ string) (pawl.None, error) {
				return pawl.None{}, pawl.Sleep(ctx, "closing", day)
			})
			pawl.RegisterWorkflow(app, aChild, func(ctx context.Context, _ int) (string, error) {
				_, _ = pawl.Act(ctx, "open", func(context.Context) (int, error) { return 0, nil }, pawl.Undo(closeCase.Ref("c"), closeCase.Run, ""))
				return "", errCaseRejected
			})
			pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, rounds int) (string, error) {
				switch rounds {
				case 0:
					return "over", nil
				case 2:
					_, _ = aChild.Delegate(ctx, "c", 0).Wait(ctx) // the run continues without the child
				}
				return pawl.TailSelf(ctx, aFlow.Run, rounds-1)
			}, pawl.LimitRuns(pawl.Limit{Name: "one", AtOnce: 1}))
		})
		first := aFlow.Start(w.Context(), "first", 2)
		w.Advance(time.Minute)
		second := aFlow.Start(w.Context(), "second", 0)
		wantResult(w, first, 0, "over")
		wantEnd(w, second, pawl.StatusQueued)
		wantResult(w, second, 1, "over")
	})
}
