package retry

import (
	"strings"
	"testing"
)

// holds requires that a model has no violation, and that each mutant has the one that is named.
func holds[S Model[S]](t *testing.T, start S, mutants map[Mutant]string) {
	t.Helper()
	states, err := Explore(start, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d states", states)
	for m, want := range mutants {
		if _, err := Explore(start, m); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", m, err, want)
		}
	}
}

func TestTries(t *testing.T) {
	t.Parallel()
	holds(t, Tries{}, map[Mutant]string{
		CountInMemory: "more tries", GivingUpForgotten: "more tries", TimeInMemory: "a try is early", TriesOverlap: "two tries",
		RestIsRetry: "a refused action", RestCounts: "a wait counts", SleeperIsLost: "a wait counts",
		RestRepeats: "something is repeated", RestBesideAction: "something is repeated", RestIsCaught: "a rest has ended",
	})
}

func TestPermits(t *testing.T) {
	t.Parallel()
	holds(t, Permits{}, map[Mutant]string{KeptForEver: "deadlock", RestsAgain: "an action loses its place", WakesUncounted: "two run"})
	holds(t, Permits{Both: true}, map[Mutant]string{OneByOne: "deadlock"})
}

func TestCallee(t *testing.T) {
	t.Parallel()
	holds(t, Callee{}, map[Mutant]string{CallChangesKey: "two charges", RefusalEndsCall: "two charges", CallUndoStays: "an undo removes"})
	holds(t, Callee{Undo: true}, map[Mutant]string{UndoneKeyStays: "the caller succeeds"})
}
