package local

import (
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// faultsOf returns the faults in the problems, and checks that the metrics and the doctor's findings agree with them.
func faultsOf(t *testing.T, op engine.Operator) []report.Fault {
	t.Helper()
	problems, err1 := engine.Inquire[report.Problems](bg, op, engine.Inquiry{Subject: engine.SubjectProblems})
	totals, err2 := engine.Inquire[report.Totals](bg, op, engine.Inquiry{Subject: engine.SubjectTotals})
	stats, err3 := op.Stats(bg)
	if err1 != nil || err2 != nil || err3 != nil {
		t.Fatal(err1, err2, err3)
	}
	if totals.Faults != len(problems.Faults) {
		t.Errorf("the metrics count %d faults, and the problems are %+v", totals.Faults, problems.Faults)
	}
	for _, f := range problems.Faults {
		if !slices.Contains(stats.Findings, engine.Finding{Check: f.Cause, Level: engine.Warning, Says: f.Text()}) {
			t.Errorf("the findings %+v lack %+v", stats.Findings, f)
		}
	}
	return problems.Faults
}

func TestAFaultIsListedUntilItIsCleared(t *testing.T) {
	w := newWorld(t, "durability=process")
	s, _ := w.join("c", "A")
	began := time.Unix(1000, 0)
	w.e.RaiseFault(report.Fault{Cause: "later", Error: "another"})
	w.e.RaiseFault(report.Fault{Cause: "full", Error: "first", Since: began})
	w.e.RaiseFault(report.Fault{Cause: "full", Error: "second", Remedy: "Make room."})
	if got := faultsOf(t, s.Operator()); len(got) != 2 || got[0].Text() != "second. Make room." || !got[0].Since.Equal(began) {
		t.Errorf("the faults are %+v", got)
	}
	w.e.ClearFault("full")
	if got := faultsOf(t, s.Operator()); len(got) != 1 || got[0].Cause != "later" {
		t.Errorf("after one is cleared, the faults are %+v", got)
	}
}

func TestFailingCheckpointsAreAFault(t *testing.T) {
	w, f := newFaulty(t, "durability=process")
	s, _ := w.join("c", "A")
	f.store.Store(new(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			return syscall.ENOSPC
		}
		return nil
	}))
	err := w.e.Checkpoint()
	if got := faultsOf(t, s.Operator()); err == nil || len(got) != 1 || got[0].Cause != "checkpoints_fail" || !strings.Contains(got[0].Error, err.Error()) {
		t.Errorf("the checkpoint returns %v, and the faults are %+v", err, got)
	}
	f.store.Store(nil)
	for w.e.Checkpoint() != nil { // until the store has repeated its flush
	}
	if got := faultsOf(t, s.Operator()); got != nil {
		t.Errorf("after a checkpoint the faults are %+v", got)
	}
}
