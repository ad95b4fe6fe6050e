package program_test

import (
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestReads adds a reader to the other kinds of programs. It takes the flags of TestPrograms.
func TestReads(t *testing.T) {
	n := *programs / 10
	if testing.Short() {
		n /= 2
	}
	var panics atomic.Int64
	c := runAll(t, n, randomReads, func(t *testing.T, p *program.Program) *program.Result {
		r := program.Record(t, p)
		panics.Add(int64(r.FailedQueries))
		return r
	})
	t.Logf("%d queries have panicked", panics.Load())
	c.require(t, "a panic in a query", int(panics.Load()))
}

func randomReads(seed uint64) *program.Program {
	kinds := []func(uint64) *program.Program{
		program.Random, randomBooks, randomLives, randomReleases, randomRollBacks, randomTurns, randomOrders, randomNextRuns, randomSubscriptions,
		func(seed uint64) *program.Program { return program.WithEvents(program.RandomWorkflowLeaders(seed)) },
		func(seed uint64) *program.Program { return program.WithShards(program.RandomLeaders(seed), 2) },
	}
	return program.WithReader(kinds[seed%uint64(len(kinds))](seed))
}
