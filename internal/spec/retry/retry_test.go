package retry

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// holds requires that a model has no violation, and that each mutant has the one that is named.
func holds[S model.Model[S]](t *testing.T, start S, mutants map[model.Mutant]string) {
	t.Helper()
	states, err := model.Explore(start, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d states", states)
	for m, want := range mutants {
		if _, err := model.Explore(start, m); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", m, err, want)
		}
	}
}

func TestAttempts(t *testing.T) {
	t.Parallel()
	holds(t, Attempts{}, map[model.Mutant]string{
		CountInMemory: "more tries", GivingUpForgotten: "more tries", TimeInMemory: "a try is early", AttemptsOverlap: "two tries",
		RestIsRetry: "a refused action", RestCounts: "a wait counts", SleeperIsLost: "a wait counts",
		RestRepeats: "something is repeated", RestBesideAction: "something is repeated", RestIsCaught: "a rest has ended",
	})
}

func TestPermits(t *testing.T) {
	t.Parallel()
	holds(t, Permits{}, map[model.Mutant]string{KeptForEver: "deadlock", RestsAgain: "an action loses its place", WakesUncounted: "two run"})
	holds(t, Permits{Both: true}, map[model.Mutant]string{OneByOne: "deadlock"})
}

func TestCallee(t *testing.T) {
	t.Parallel()
	holds(t, Callee{}, map[model.Mutant]string{CallChangesKey: "two charges", RefusalEndsCall: "two charges", CallUndoStays: "an undo removes"})
	holds(t, Callee{Undo: true}, map[model.Mutant]string{UndoneKeyStays: "the caller succeeds"})
}
