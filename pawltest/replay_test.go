package pawltest_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// A run that is not checked continues with the recorded result, and is reported. The exploration fails, and names the step.
func TestExploreFindsAnInputThatDiffers(t *testing.T) {
	t.Parallel()
	const flow pawl.Workflow[pawl.None, int] = "flow"
	var chance atomic.Int32
	report, _, _ := pawltest.Find(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) {
			pawl.Register[Cell](app)
			pawl.RegisterWorkflow(app, flow, func(ctx context.Context, _ pawl.None) (int, error) {
				return pawl.Call(ctx, pawl.Actor[*Cell]("a"), (*Cell).Set, int(chance.Add(1)))
			})
		})
		if _, err := flow.Start(w.Context(), "a", pawl.None{}).Wait(w.Context()); err != nil {
			t.Error(err)
		}
		if left := w.Pending(); w.Failed() && (len(left) != 1 || !strings.Contains(left[0].Why, "is recorded with the input")) {
			t.Errorf("%+v is left, want the report", left)
		}
	})
	if !strings.Contains(report, `the call "Cell/a.Set" has the input`) {
		t.Errorf("the report is %q", report)
	}
}
