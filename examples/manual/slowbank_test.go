//nolint:forbidigo // the time of an exploration is virtual
package manual

import (
	"context"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// snippet: slow-request

type slowBank map[string]time.Time // when each charge takes effect, by idempotency key

func (b slowBank) charge(ctx context.Context, _ string) (string, error) {
	b[pawl.StepID(ctx)] = time.Now().Add(time.Second)
	pawltest.MayFail(ctx, "the charge")
	select {
	case <-time.After(time.Second):
		return "paid", nil
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

func (b slowBank) refund(_ context.Context, _, key string, _ *string) error {
	if !b[key].After(time.Now()) { // a refund that arrives before the charge does nothing
		delete(b, key)
	}
	return nil
}

// end of snippet

func TestNoSlowChargeStands(t *testing.T) {
	const soldOut pawl.Workflow[string, string] = "sold-out"
	pawltest.Explore(t, func(w *pawltest.World) {
		bank := slowBank{}
		w.Host(func(app *pawl.App) {
			pawl.RegisterUndo(app, Refund, bank.refund)
			pawl.RegisterWorkflow(app, soldOut, func(ctx context.Context, card string) (string, error) {
				if _, err := pawl.ActOn(ctx, "charge", bank.charge, card, Refund.Undo()); err != nil {
					return "", err
				}
				return "", ErrRejected
			})
		})
		soldOut.Start(w.Context(), "1", "visa")
		w.Advance(time.Hour)
		if len(bank) > 0 {
			w.Errorf("the bank has the charges %v", bank)
		}
	}, pawltest.Failures(1), pawltest.Cancels(1), pawltest.LostAnswers(1))
}
