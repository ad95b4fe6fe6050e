package program

import (
	"context"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// mostEndedViewed bounds the ended runs of a program whose steps are read, since each read scans the journal.
const mostEndedViewed = 6

// checkEndedRuns reads the steps of runs that have succeeded. The engine rebuilds those steps from the records.
func (w *world) checkEndedRuns() error {
	ctx, op := context.Background(), w.life.checker.Operator()
	var runs []engine.ID
	for in, err := range op.Invocations(ctx, engine.Query{Only: engine.KeptRuns, Status: engine.StatusDone}) {
		if err != nil {
			return err
		}
		runs = append(runs, in.Request.ID)
	}
	for i := 0; i < len(runs); i += 1 + len(runs)/mostEndedViewed {
		t, err := engine.Inquire[report.Timeline](ctx, op, engine.Inquiry{Subject: engine.SubjectSteps, Invocation: runs[i]})
		if err != nil {
			return fmt.Errorf("a view: the ended run %v: %w", runs[i], err)
		}
		if slices.ContainsFunc(t.Steps, func(s report.RunStep) bool { return !s.Status.Over() }) {
			return fmt.Errorf("a view: %v has ended, and has open steps: %+v", t.Name, t.Steps)
		}
	}
	return nil
}
