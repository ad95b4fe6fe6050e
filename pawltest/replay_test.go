package pawltest_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// The run is parked. The exploration fails, and names the step.
func TestExploreFindsAnInputThatDiffers(t *testing.T) {
	t.Parallel()
	const flow pawl.Workflow[pawl.None, int] = "flow"
	var chance atomic.Int32
	report, _ := pawltest.Summary(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) {
			pawl.Register[Cell](app)
			pawl.RegisterWorkflow(app, flow, func(ctx context.Context, _ pawl.None) (int, error) {
				return pawl.Call(ctx, pawl.Actor[*Cell]("a"), (*Cell).Set, int(chance.Add(1)))
			})
		})
		_, _ = flow.Start(w.Context(), "a", pawl.None{}).Wait(w.Context()) // the scenario checks nothing itself
	})
	if !strings.Contains(report, `the call "Cell/a.Set" has a different input`) {
		t.Errorf("the report is %q", report)
	}
}
