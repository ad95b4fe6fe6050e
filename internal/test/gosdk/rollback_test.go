package gosdk

import (
	"context"
	"fmt"
	"strings"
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

func TestTheCurrentReleaseGetsAllRuns(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		wantAllOn := func(prefix, version string) {
			w.Helper()
			if got := resultsOfTenRuns(w, prefix); got[version+" "+version] != 10 {
				w.Errorf("the runs have been on %v; want all on %s", got, version)
			}
		}
		deployNamed(w, "v1").Drain()
		deployNamed(w, "v2")
		aFlow.Start(w.Context(), "open", 0)
		w.Advance(time.Minute)
		wantNoError(w, w.Admin().Bar(w.Context(), "v1"))
		wantNoError(w, w.Admin().UseRelease(w.Context(), "v1"))
		early := aFlow.Start(w.Context(), "early", 0)
		w.Advance(day)
		if in, _ := early.Status(w.Context()); !strings.Contains(in.Why, "not rolled back") {
			w.Errorf("while v1 is down, a run is %s: %s", in.Status, in.Why)
		}
		v1, unnamed := deployNamed(w, "v1"), deployNamed(w, "")
		wantResult(w, early, 1, "v1 v1")
		wantResult(w, aFlow.Attach(w.Context(), "open"), 1, "v2 v1")
		wantAllOn("a", "v1")
		unnamed.Drain()
		w.Crash()
		wantAllOn("b", "v1")

		deployClerks(w, "another service")
		wantNoError(w, w.Admin().UseRelease(w.Context(), "another service"))
		wantAllOn("c", "v1")

		v3 := deployNamed(w, "v3") // a correction needs no command
		if got := resultsOfTenRuns(w, "d"); got["v3 v3"] == 0 || strings.Contains(fmt.Sprint(got), "v2") {
			w.Errorf("the runs have been on %v; want some on v3, and none on v2", got)
		}
		v1.Drain()
		wantAllOn("e", "v3")

		v3.Drain()
		late := aFlow.Start(w.Context(), "late", 0)
		w.Advance(time.Minute)
		wantNoError(w, w.Admin().UseRelease(w.Context(), "v3")) // an older release stands in
		wantResult(w, late, 1, "v2 v2")
	})
}

func TestARetiringReleaseGetsTheRunsThatNeedIt(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		o := &outside{}
		deploy(w, "v1", releaseOf(o, "charge:old ?go"))
		deploy(w, "v2", releaseOf(o, "collect:new ?go"))
		for _, version := range []string{"v2", "v1"} {
			wantNoError(w, w.Admin().UseRelease(w.Context(), version))
			aFlow.Start(w.Context(), version, 0)
			w.Advance(time.Hour)
		}
		for _, id := range []string{"v2", "v1"} {
			offerTo(w, id, "go")
			wantResult(w, aFlow.Attach(w.Context(), id), 1, "done")
		}
		o.want(w, "new", "old")
	}, pawltest.Failures(0), pawltest.Schedules(3))
}

func TestActorsAndSchedulesFollowTheCurrentRelease(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		clerk := pawl.Actor[*releaseClerk]("a")
		want := func(m func(*releaseClerk, context.Context, int) (clerkReceipt, error), want clerkReceipt) {
			w.Helper()
			if got, err := pawl.Call(w.Context(), clerk, m, 0); got != want || err != nil {
				w.Errorf("the clerk gives %v, %v; want %v", got, err, want)
			}
		}
		start := func(version string, every time.Duration) *pawltest.Component {
			c := deployClerks(w, version)
			wantNoError(w, pawl.Schedule(c.App().Context(w.Context()), clerk, "report", (*releaseClerk).Serve, 0, pawl.Every(every)))
			return c
		}
		start("v1", day).Drain()
		start("v2", 2*day)
		want((*releaseClerk).Serve, clerkReceipt{"v2", 1})
		v1 := start("v1", day)
		wantNoError(w, w.Admin().UseRelease(w.Context(), "v1"))
		want((*releaseClerk).Look, clerkReceipt{"v1", 1})
		want((*releaseClerk).Serve, clerkReceipt{"v1", 2})
		w.Advance(time.Hour)
		start("v2", 2*day)
		if list, err := pawl.Schedules(w.Context(), clerk); len(list) != 1 || list[0].Every != day {
			w.Errorf("the reminders are %+v, %v; want that of v1", list, err)
		}
		v1.Drain()
		want((*releaseClerk).Serve, clerkReceipt{"v2", 3})
		v1.Restart()
		want((*releaseClerk).Serve, clerkReceipt{"v1", 4})
	})
}

// Older code may not know how to take back what the newer release has done.
func TestAnUndoStaysWithTheReleaseOfItsStep(t *testing.T) {
	t.Parallel()
	pawltest.Run(t, func(w *pawltest.World) {
		o := &outside{}
		deployLocks(w, o, "v1")
		deployLocks(w, o, "v2")
		for i, version := range []string{"v2", "v1", "v1"} {
			wantNoError(w, w.Admin().UseRelease(w.Context(), version))
			aFlow.Start(w.Context(), fmt.Sprint(i), 0)
			w.Advance(time.Hour)
		}
		w.Advance(day)
		o.want(w, "v2", "v1", "v1")
	})
}
