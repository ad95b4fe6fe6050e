package program_test

import (
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestLapses runs programs with workflows again after the end of Keep, and once more on a backup. It takes the flags of TestPrograms.
func TestLapses(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	runAll(t, *programs/15, randomLapses, program.Record).requireLapses(t)
}

func randomLapses(seed uint64) *program.Program {
	return program.WithLapses(program.WithFinallys(withEverything(program.RandomWorkflows(seed))))
}

// requireLapses fails the test if the bank has compared no keys.
func (c *tally) requireLapses(t *testing.T) {
	t.Helper()
	if *seed == 0 && !c.failed && (c.newKeys == 0 || c.sameKeys == 0) {
		t.Errorf("%d actions have run again after the end of Keep, and %d after a restore", c.newKeys, c.sameKeys)
	}
}
