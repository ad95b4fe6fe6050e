package pawltest_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const (
	oneAction pawl.Workflow[int, int]       = "job"
	takeBack  pawl.UndoFunc[pawl.None, int] = "take-back"
)

// hostAction hosts a workflow that returns the ending of its only action.
func hostAction(w *pawltest.World, edition int, code func(context.Context) (int, error), opts ...pawl.ActOption) *pawltest.Component {
	return w.Host(func(app *pawl.App) {
		pawl.Edition(app, edition)
		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
		pawl.RegisterWorkflow(app, oneAction, func(ctx context.Context, _ int) (int, error) { return pawl.Act(ctx, "post", code, opts...) })
		pawl.RegisterUndo(app, takeBack, func(context.Context, pawl.None, string, *int) error { return nil })
	})
}

func TestADeathEndsTheContextOfAnAction(t *testing.T) {
	for edition, want := range map[int]int32{2: 2, 3: 1} {
		for _, opts := range [][]pawl.ActOption{nil, {takeBack.Undo()}} {
			pawltest.Run(t, func(w *pawltest.World) {
				var posts atomic.Int32
				hostAction(w, edition, func(ctx context.Context) (int, error) {
					select {
					case <-ctx.Done():
						return 0, ctx.Err()
					case <-time.After(2 * time.Second):
						return int(posts.Add(1)), nil
					}
				}, opts...)
				oneAction.Start(w.Context(), "ann", 0)
				w.Advance(time.Second)
				w.Crash()
				w.Advance(time.Minute)
				if n := posts.Load(); n != want {
					w.Errorf("edition %d: %d posts, want %d", edition, n, want)
				}
			})
		}
	}
}
