package pawltest_test

import (
	"context"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func TestADroppedStartExplainsAFailureAtOnce(t *testing.T) {
	const order, parcel pawl.Workflow[bool, bool] = "order", "parcel"
	register := func(app *pawl.App) {
		pawl.RegisterWorkflow(app, parcel, func(context.Context, bool) (bool, error) { return true, nil })
		pawl.RegisterWorkflow(app, order, func(ctx context.Context, asks bool) (bool, error) {
			started := parcel.Start(ctx, "p", true)
			if asks {
				return started.Began()
			}
			return false, started.Err()
		})
	}
	for _, asks := range []bool{false, true} {
		text, _ := pawltest.Summary(t, func(w *pawltest.World) {
			w.Host(register)
			for _, id := range []string{"first", "second"} {
				order.Start(w.Context(), id, asks)
				w.Settle()
			}
			w.Error("a parcel is missing")
		})
		isReported := strings.Contains(text, "hint: Pawl has left a report: ") && strings.Contains(text, "but created no run")
		if isReported == asks || strings.Contains(text, "@start") {
			t.Errorf("asks: %v\n%s", asks, text)
		}
	}
}
