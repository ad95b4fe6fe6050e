package gosdk

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// deployNamed starts a release whose runs return the versions that have made their first and their last step.
func deployNamed(w *pawltest.World, version string) *pawltest.Component {
	name := func(context.Context) (string, error) { return version, nil }
	return deploy(w, version, func(app *pawl.App) {
		pawl.RegisterWorkflow(app, aFlow, func(ctx context.Context, _ int) (string, error) {
			first, err := pawl.Act(ctx, "first", name)
			if err != nil {
				return "", err
			}
			return first + " " + version, pawl.Sleep(ctx, "nap", time.Hour)
		})
	})
}

// resultsOfTenRuns counts the results of runs that follow each other, as under light traffic.
func resultsOfTenRuns(w *pawltest.World, prefix string) map[string]int {
	counts := map[string]int{}
	for n := range 10 {
		got, err := aFlow.Start(w.Context(), fmt.Sprint(prefix, n), 0).Wait(w.Context())
		wantNoError(w, err)
		counts[got]++
	}
	return counts
}

func TestANewRunHasNotRunOnTheNewestRelease(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		deployNamed(w, "v1").Drain()
		deployNamed(w, "v2")
		deployNamed(w, "v1")
		if got := resultsOfTenRuns(w, "a"); got["v1 v1"]+got["v1 v2"] < 4 || got["v2 v1"] > 0 {
			w.Errorf("the runs have been on %v; want v1 to begin its share, and no run to leave v2", got)
		}
	})
}

func TestAPurgeNeedsNoUnbarredRelease(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		deployNamed(w, "bad")
		aFlow.Start(w.Context(), "a", 0)
		w.Advance(time.Minute)
		wantNoError(w, w.Admin().Bar(w.Context(), "bad"))
		aFlow.Start(w.Context(), "b", 0)
		for _, id := range []string{"a", "b"} {
			wantNoError(w, w.Admin().Purge(w.Context(), string(aFlow), id))
		}
	})
}
