package workflow

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// explored requires that a model has no violation, and that each mutant has the one that is named.
func explored[S model.Model[S]](t *testing.T, start S, mutants map[model.Mutant]string) {
	t.Helper()
	states, err := model.Explore(start, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d states", states)
	for m, want := range mutants {
		if _, err := model.Explore(start, m); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", m, err, want)
		}
	}
}

func TestSuspension(t *testing.T) {
	t.Parallel()
	explored(t, suspension{}, map[model.Mutant]string{
		answerCrosses: "after its answer", answerSleepsOn: "after its answer", cancelCrosses: "after its cancel", cancelSleepsOn: "after its cancel",
		offerUnseen: "wait for each other", wakeInMemory: "never ends",
	})
}

func TestReplay(t *testing.T) {
	t.Parallel()
	explored(t, replay{}, map[model.Mutant]string{
		noteAfterTell: "twice", noteBeforeTell: "is lost", delegateRepeated: "twice",
		winnerForgotten: "different ways", noSecondLook: unusedSuccess, lateSuccessStays: unusedSuccess,
	})
}

func TestStarts(t *testing.T) {
	t.Parallel()
	explored(t, starts{}, map[model.Mutant]string{
		lookIsTrusted: "two runs", storedUnseen: "two runs", endedUnseen: "two runs", lapseIsBlind: "before its time",
	})
}
