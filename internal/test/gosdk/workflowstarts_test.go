package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

func TestUndosThatNameAWorkflow(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		var o outside
		var charges [3]string
		refund := func(ctx context.Context, n int) (string, error) {
			err := pawl.Sleep(ctx, "wait", time.Duration(3-n)*time.Hour) // the undos of a method run side by side
			return "", errors.Join(err, o.act(ctx, fmt.Sprint(n, pawl.UndoneID(ctx) == charges[n], pawl.Label(ctx, "shop"))))
		}
		hostFlow(w, &refund)
		hostJob(w, func(ctx context.Context) (string, error) {
			for n := range charges {
				charges[n], _ = pawl.Act(ctx, fmt.Sprint(n), func(ctx context.Context) (string, error) { return pawl.StepID(ctx), nil }, pawl.Undo(aFlow.Ref("a"), aFlow.Run, n))
			}
			return "", errors.New("sold out")
		})
		_, _ = pawl.Call(pawl.WithLabel(w.Context(), "shop", "/x"), aJob, (*job).Run, pawl.None{})
		w.Advance(day)
		o.want(w, "2 true/x", "1 true/x", "0 true/x")
	}, pawltest.Failures(1))
}

func TestEachFiringStartsARun(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		code := func(ctx context.Context, _ int) (string, error) {
			return pawl.Due(ctx).UTC().Format(time.RFC3339), pawl.Sleep(ctx, "longer than the period", 2*day)
		}
		hostFlow(w, &code)
		if err := pawl.Schedule(w.Context(), aFlow.Ref("a"), "daily", aFlow.Run, 0, pawl.Cron("0 9 * * *", "UTC")); err != nil {
			w.Fatal(err)
		}
		first := time.Now().UTC().Truncate(day).Add(day + 9*time.Hour) //nolint:forbidigo // virtual time
		w.Advance(5 * day)
		for _, due := range []string{first.Format(time.RFC3339), first.Add(day).Format(time.RFC3339)} {
			wantResult(w, aFlow.Attach(w.Context(), "a@daily@"+due), 0, due)
		}
	}, pawltest.Failures(1))
}

func TestACorrectedStartReplacesARunWhoseInputDoesNotFit(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		code := func(_ context.Context, n int) (string, error) { return fmt.Sprint(n), nil }
		hostFlow(w, &code)
		_, misfit := pawl.Workflow[string, string](aFlow).Start(w.Context(), "a", "seven").Wait(w.Context())
		if !errors.Is(misfit, pawl.ErrBadPayload) || !strings.Contains(misfit.Error(), "until a start with a different input replaces it") {
			w.Errorf("the error is %v", misfit)
		}
		wantResult(w, aFlow.Start(w.Context(), "a", 7), 0, "7")
	})
}
