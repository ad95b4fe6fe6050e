package program_test

import (
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// Starts that are held, and wakes that are put back, for lack of memory break no rule, and every run still ends.
func TestCrampedRuns(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	runAll(t, *programs/10, func(seed uint64) *program.Program {
		p := withEverything(program.RandomWorkflows(seed))
		p.Cramped = true
		return p
	}, program.Record)
}
