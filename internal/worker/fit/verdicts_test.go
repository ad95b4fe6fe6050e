package fit

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/rehearsal"
)

func TestVerdictsExplainAnError(t *testing.T) {
	counts := tally{language: "go"}
	failure := rehearsal.Forecast{Kind: rehearsal.Parks, Step: "pay", Reason: rehearsal.ReasonError, Detail: "division by zero\nthe stack"}
	counts.add(&engine.SavedRun{Workflow: "order", ID: []byte("1"), Parked: true}, failure)
	counts.add(&engine.SavedRun{Workflow: "order", ID: []byte("2")}, failure)
	r := counts.rehearsal(nil)
	text := r.Summary + "\n" + strings.Join(r.Misfits, "\n")
	for _, want := range []string{"(order/1: division by zero)", "the deployment itself resumes", "Fix the error", "Patched"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in %s", want, text)
		}
	}
}
