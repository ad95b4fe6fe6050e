package gosdk

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// Missed firings each see their own day, also after a tail call.
func TestMonthsAndDue(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		var days []string
		hostJob(w, func(ctx context.Context) (string, error) {
			if pawl.StepID(ctx) == pawl.InvocationID(ctx)+"/1" {
				return pawl.TailSelf(ctx, (*job).Other, pawl.None{})
			}
			days = append(days, pawl.Due(ctx).UTC().Format(time.DateOnly))
			return "", nil
		})
		from := time.Date(1999, 10, 31, 9, 0, 0, 0, time.UTC) // virtual time begins in 2000
		for range 2 {
			if err := pawl.Schedule(w.Context(), aJob, "bill", (*job).Run, pawl.None{}, pawl.Months(1, "").From(from).Misfire(pawl.FireAll)); err != nil {
				t.Fatal(err)
			}
			w.Advance(50 * 24 * time.Hour)
		}
		want := []string{"1999-10-31", "1999-11-30", "1999-12-31", "2000-01-31", "2000-02-29", "2000-03-31"}
		if !slices.Equal(days, want) {
			t.Errorf("the firings were due at %v", days)
		}
		if err := pawl.Schedule(w.Context(), aJob, "bad", (*job).Run, pawl.None{}, pawl.Months(0, "")); err == nil {
			t.Error("a period of no months is accepted")
		}
	})
}

func TestSeveralLimitsAndCosts(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		one, llm := pawl.Limit{Name: "one", AtOnce: 1}, pawl.Limit{Name: "llm", Share: "tenant", RateEach: 600, Per: time.Minute}
		start := time.Now()
		hostJob(w, func(ctx context.Context) (string, error) {
			return pawl.Act(ctx, "ask", func(context.Context) (string, error) {
				return time.Since(start).Round(time.Second).String(), nil
			}, one, llm.Cost(100))
		})
		var calls []*pawl.Future[string]
		for _, id := range []string{"a1", "a2", "a3", "b1"} {
			calls = append(calls, pawl.Go(pawl.WithLabel(w.Context(), "tenant", id[:1]), pawl.Actor[*job](id), (*job).Run, pawl.None{}))
		}
		var got []string
		for _, c := range calls {
			began, _ := c.Wait(w.Context())
			got = append(got, began)
		}
		if slices.Sort(got[:3]); !slices.Equal(got, []string{"0s", "10s", "20s", "0s"}) {
			t.Errorf("the actions began after %v", got)
		}
	}, pawltest.Rests())
}
