package gosdk

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// A release adds a fee before the frontier, and an operator accepts that. Its first attempt has no answer, and the next replay comes to it with another sum.
func TestAnAddedActionInDoubtKeepsItsInput(t *testing.T) {
	const flow pawl.Workflow[int, int] = "flow"
	pawltest.Run(t, func(w *pawltest.World) {
		var fee atomic.Int64
		sums := map[string]int64{} // by their keys
		charge := func(ctx context.Context, cents int64) (int, error) {
			if first, known := sums[pawl.StepID(ctx)]; known && first != cents {
				w.Errorf("the key of a charge of %d is sent for %d", first, cents)
			}
			if sums[pawl.StepID(ctx)] = cents; cents == 1 {
				return 0, pawl.RetryAfter(errors.New("no answer"), day)
			}
			return 0, nil
		}
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, flow, func(ctx context.Context, _ int) (int, error) {
				if cents := fee.Load(); cents > 0 {
					if _, err := pawl.ActOn(ctx, "fee", charge, cents); err != nil {
						return 0, err
					}
				}
				if _, err := pawl.ActOn(ctx, "charge", charge, 100); err != nil {
					return 0, err
				}
				return 0, pawl.Sleep(ctx, "nap", day)
			})
		})
		run := flow.Start(w.Context(), "a", 0)
		w.Advance(time.Hour)
		fee.Store(1)
		w.Advance(day)
		wantNoError(w, w.Admin().ResumeAccepting(w.Context(), run.ID(), pawl.AcceptNew))
		w.Advance(time.Hour)
		fee.Store(2)
		w.Advance(2 * day)
		pending := w.Pending()
		if len(sums) != 2 || len(pending) != 1 || !strings.Contains(pending[0].Why, `"fee" has the input 2`) {
			w.Fatalf("the charges are %v; pending: %v", sums, pending)
		}
		_ = w.Admin().Skip(w.Context(), pending[0].ID)
	})
}
