package program_test

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestGrowth restores random programs from one log into three shards, and then into six, while their work is under way.
// It takes the flags of TestShards, and runs a quarter as many programs.
func TestGrowth(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	n, restores := uint64(*sharded)/4, 0
	for i := range n {
		s := *from + i
		if *seed != 0 {
			s = *seed
		}
		p := program.RandomLeaders(s / 2)
		if s%2 == 1 || *workflows {
			p = program.WithEvents(program.RandomWorkflowLeaders(s))
		}
		r := program.Record(t, storingApart(program.WithGrowth(p)))
		if restores += r.Restores; r.Err != nil {
			t.Errorf("seed %d fails: %v\n%s\nAgain: go test ./internal/test/sim/program -run TestGrowth -seed %[1]d", s, r.Err, strings.Join(r.Points, "\n"))
		}
	}
	if t.Logf("%d programs have had %d restores", n, restores); restores < int(n)/2 {
		t.Error("that is too few")
	}
}
