package gosdk

import (
	"context"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

type Bid struct{ Cents int }

// auction is the loop of the guide on workflows.
func auction(ctx context.Context, best Bid) (Bid, error) {
	closes := pawl.Timer(ctx, "auction", pawl.After(7*day))
	for {
		bid := pawl.Ask[Bid](ctx, "bid", nil)
		if first, err := pawl.Any(ctx, bid, closes); err != nil || first == closes {
			return best, err
		}
		if b, err := bid.Wait(ctx); err == nil && b.Cents > best.Cents {
			best = b
		}
	}
}

func TestATimerBeforeALoopIsAFixedDeadline(t *testing.T) {
	const flow pawl.Workflow[Bid, Bid] = "auction"
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host(func(app *pawl.App) { pawl.RegisterWorkflow(app, flow, auction) })
		run := flow.Start(w.Context(), "a", Bid{})
		for cents := 1; cents <= 5; cents++ {
			w.Advance(2 * day)
			if err := pawl.Offer(w.Context(), flow.Ref("a"), "bid", Bid{cents}, pawl.UnlessEnded()); (err == nil) != (cents <= 3) {
				w.Errorf("the bid on day %d gives %v", 2*cents, err)
			}
		}
		if best, err := run.Wait(w.Context()); best.Cents != 3 || err != nil {
			w.Errorf("the auction ends with %v, %v", best, err)
		}
	})
}
