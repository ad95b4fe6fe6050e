package gosdk

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// The run is in an action, so it holds its actor when the reminder with its id is due.
func TestAFiringIsJudgedByTheStateOfItsRunWhenItIsDue(t *testing.T) {
	for name, c := range map[string]struct {
		cancelsBefore, cancelsAfter bool
		input, reports              int
	}{
		"the run is open":           {},
		"the run has another input": {input: 1, reports: 1},
		"the run is canceled":       {cancelsBefore: true, reports: 1},
		"the run is canceled later": {cancelsAfter: true},
	} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outside{}
			startAsTaught(w, o, func(ctx context.Context, _ int) (string, error) {
				return pawl.Act(ctx, "charge", o.slowly("charge"), slowRefund.Undo())
			})
			cancelIf := func(cancels bool) {
				if cancels {
					_, err := aFlow.Cancel(w.Context(), "a", "withdrawn")
					wantNoError(w, err)
				}
			}
			cancelIf(c.cancelsBefore)
			wantNoError(w, pawl.Schedule(w.Context(), aFlow.Ref("a"), "again", aFlow.Run, c.input, pawl.After(100*time.Millisecond)))
			w.Advance(200 * time.Millisecond)
			cancelIf(c.cancelsAfter)
			if w.Advance(time.Hour); len(parkedNow(w)) != c.reports {
				w.Errorf("%s: parked: %+v", name, parkedNow(w))
			}
		})
	}
}
