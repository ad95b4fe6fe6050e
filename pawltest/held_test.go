package pawltest_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// failingAfter is a scenario without checks, whose method writes, and fails after an action.
func failingAfter(opts ...pawl.ActOption) func(*pawltest.World) {
	return func(w *pawltest.World) {
		_, _ = begin(w, func(ctx context.Context, s *Script) (string, error) {
			_, _ = s.Note(ctx, "debit")
			_, err := pawl.Act(ctx, "wire", stepID, opts...)
			return "", errors.Join(err, errNoFunds)
		}).Wait(w.Context())
	}
}

func TestExploreFailsWhereAMethodIsHeld(t *testing.T) {
	report, failed := pawltest.Summary(t, failingAfter())
	if !failed || !strings.Contains(report, `The method holds its actor, because the action "wire" took effect`) || !strings.Contains(report, "give it an undo") {
		t.Error(report)
	}
	pawltest.Explore(t, failingAfter(pawl.ReadStep))
	pawltest.Run(t, failingAfter()) // such a scenario may go on to repair the method
}
