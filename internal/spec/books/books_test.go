package books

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

func TestPurchase(t *testing.T) {
	t.Parallel()
	holds(t, Purchase{}, map[model.Mutant]string{
		RepetitionHasNewKeys: "an error has no doubt", RefusalEndsDoubt: "an error has no doubt", TimeOutRenews: "a refusal is renewed",
		UnreachedStays: "both cards stand", DoubtFromCode: "an error has no doubt", BeginsUnannounced: "an error has no doubt",
		OnlySuccessSettles: "both cards stand", OnlyAttemptsSettle: "both cards stand",
		WaitersAreCut: "an error is in doubt", CancelLetsRun: "an action begins",
	})
	holds(t, Purchase{Undo: true}, map[model.Mutant]string{UndoneKeyStays: "a key is sent", UnreachedStays: "both cards stand"})
}

func TestBilling(t *testing.T) {
	t.Parallel()
	holds(t, Billing{}, map[model.Mutant]string{RetryRenewsAll: "a debt is paid twice", ResumeByText: "a debt is paid twice"})
	holds(t, Billing{Waits: true}, map[model.Mutant]string{WaitIsIgnored: "the run leaves out a wait"})
}

func TestBatch(t *testing.T) {
	t.Parallel()
	holds(t, Batch{}, map[model.Mutant]string{
		LosersBySweep:    "an action begins",
		DelegatesBySweep: "an action begins", WaitersUnannounced: "a delegate that has never", LosersStay: "a success is not", RemovedFirst: "a success is not",
	})
}

func TestShipment(t *testing.T) {
	t.Parallel()
	holds(t, Shipment{}, map[model.Mutant]string{
		ParkedFailsRun: "a refunded order", CancelLeavesCallee: "a refunded order", ResumeRepeatsCall: "the postage", CalleeResumedFirst: "the callee works",
	})
}
