package pawltest_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// Auction takes bids until its end.
type Auction struct {
	best  pawl.Value[int]
	end   time.Time
	clock func(context.Context) time.Time
}

func (a *Auction) Bid(ctx context.Context, amount int) (bool, error) {
	if a.clock(ctx).After(a.end) {
		return false, nil
	}
	a.best.Set(ctx, max(amount, a.best.Get(ctx)))
	return true, nil
}

// bidding makes a bid just before the end of an auction that reads a clock.
func bidding(clock func(context.Context) time.Time) func(*pawltest.World) {
	return func(w *pawltest.World) {
		end := time.Now().Add(time.Hour) //nolint:forbidigo // virtual time
		w.Host(func(app *pawl.App) {
			pawl.RegisterFunc(app, func(string) *Auction { return &Auction{end: end, clock: clock} })
		})
		w.Advance(time.Hour - 500*time.Millisecond)
		if counts, err := pawl.Call(w.Context(), pawl.Actor[*Auction]("vase"), (*Auction).Bid, 30); !counts || err != nil {
			w.Errorf("the bid came in time, and does not count: %v", err)
		}
	}
}

func TestExploreFindsACrashJustBeforeTheEndOfAnAuction(t *testing.T) {
	report, _, _ := pawltest.Find(t, bidding(func(context.Context) time.Time { return time.Now() })) //nolint:forbidigo // virtual time
	if !strings.Contains(report, "the bid came in time") {
		t.Errorf("the report:\n%s", report)
	}
	pawltest.Explore(t, bidding(pawl.Arrived))
}
