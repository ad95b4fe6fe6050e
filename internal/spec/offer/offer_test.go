package offer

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

func TestOffers(t *testing.T) {
	t.Parallel()
	explored(t, Offers{}, map[model.Mutant]string{
		CountedLate: "wait for each other", WaitsUnseen: "wait for each other", DeletedLater: "twice", KeyGoesWithUse: "twice",
		MatchesAhead: "twice", OpenTakes: "is lost", ReadIsTrusted: "is lost", ExpiryOvertakes: "came in time",
	})
	explored(t, Offers{Any: true}, map[model.Mutant]string{AnyKeepsAsking: "is lost"})
}

func TestJoin(t *testing.T) {
	t.Parallel()
	explored(t, Join{}, map[model.Mutant]string{
		ResumedAnswers: "without all results", ParkedIsSilent: "waits for ever", CountedApart: "without all results",
		QuestionSkipped: "without all results", CancelInMemory: "not cancelled", LateResultStays: "result stays",
	})
	explored(t, Join{Any: true}, map[model.Mutant]string{DelegateWins: "answer is lost", LosersRun: "not cancelled"})
}

func TestRequest(t *testing.T) {
	t.Parallel()
	explored(t, Request{}, map[model.Mutant]string{
		ParkedIsRefusal: "reserved for ever", UndoDoesNotWait: "overtakes", ReceivedIsWithdrawn: "reserved for ever",
		UnknownIsForgotten: "deadlock", WakesAfterOutcome: "deadlock", SuspendsUnseen: "deadlock",
	})
}
