package untidy

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestStoredRuns finishes the runs in testdata under the code with which they were left. They began under the first release of the shop,
// got the event "packed" under the second, and then waited or were parked. testdata/write_test.go has written them.
//
// A run must end, or park until an operator accepts its plan. It then ships, and repeats no effect but the one that the operator lets run.
func TestStoredRuns(t *testing.T) {
	rig.EachGolden(t, "testdata", "", nil, func(t *testing.T, dir string) {
		s := &shop{release: 2, effects: map[string][]string{}}
		app, err := pawl.Open(t.Context(), "local:"+dir, pawl.Config{App: "shop"})
		succeeds(t, err)
		defer app.Close()
		s.register(app)
		succeeds(t, app.Start(t.Context()))
		for _, habit := range habits {
			t.Run(habit, func(t *testing.T) {
				accepted, want := finish(t, app, s, habit), []string{"ship"}
				if accepted == pawl.AcceptNew && habit == "renamed-effect" {
					want = []string{"letter", "ship"}
				}
				if got := s.effectsOf(habit); !slices.Equal(got, want) {
					t.Errorf("with the acceptance %q the run has had the effects %q, want %q", accepted, got, want)
				}
				if mayPark := habit != "same" && habit != "added-effect"; accepted != "" && !mayPark {
					t.Error("the run was parked, although its code fits")
				}
			})
		}
	})
}

// finish returns the acceptance that the run has needed, or "".
func finish(t *testing.T, app *pawl.App, s *shop, habit string) (accepted pawl.Acceptance) {
	ctx := app.Context(t.Context())
	succeeds(t, pawl.Offer(ctx, order.Ref(habit), "collected", true))
	for {
		run := order.Attach(ctx, habit)
		if _, err := run.Wait(ctx); !errors.Is(err, pawl.ErrParked) {
			succeeds(t, err)
			return accepted
		} else if accepted != "" || s.effectsOf(habit) != nil {
			t.Fatalf("the run is parked after the acceptance %q and the effects %q: %v", accepted, s.effectsOf(habit), err)
		}
		// A run that was left parked tries this release by itself, and takes no resume meanwhile.
		choice := pawl.AcceptRecorded
		err := app.Admin().ResumeAccepting(ctx, run.ID(), choice)
		if err != nil && strings.Contains(err.Error(), "resume with --accept new") {
			choice = pawl.AcceptNew
			err = app.Admin().ResumeAccepting(ctx, run.ID(), choice)
		}
		if err == nil {
			accepted = choice
		}
	}
}

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
