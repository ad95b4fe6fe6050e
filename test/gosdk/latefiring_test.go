package gosdk

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// The firing waits for its turn while the run with its id is in an action.
func TestAFiringBehindItsRunIsReportedOnlyIfThatRunIsCanceled(t *testing.T) {
	for cancels, reports := range map[bool]int{false: 0, true: 1} {
		pawltest.Run(t, func(w *pawltest.World) {
			o := &outside{}
			startAsTaught(w, 3, o, func(ctx context.Context, _ int) (string, error) {
				return pawl.Act(ctx, "charge", o.slowly("charge"), slowRefund.Undo())
			})
			if cancels {
				_, err := aFlow.Cancel(w.Context(), "a", "withdrawn")
				wantNoError(w, err)
			}
			wantNoError(w, pawl.Schedule(w.Context(), aFlow.Ref("a"), "again", aFlow.Run, 0, pawl.After(100*time.Millisecond)))
			if w.Advance(time.Hour); len(parkedNow(w)) != reports {
				w.Errorf("canceled: %v; parked: %+v", cancels, parkedNow(w))
			}
		})
	}
}
