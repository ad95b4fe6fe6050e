package program_test

import (
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestNextRunsOfStarts runs programs whose clients start, cancel and start again, and repeat their starts. Three in eleven have several
// processes: on one log, on shards, or on data that are restored into more shards.
func TestNextRunsOfStarts(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	var mu sync.Mutex
	var sum program.StartCounts
	c := runAll(t, *programs/10, randomSubscriptions, func(t *testing.T, p *program.Program) *program.Result {
		r := program.Record(t, p)
		mu.Lock()
		defer mu.Unlock()
		sum.BegunStarts, sum.FoundStarts, sum.AnsweredAgain = sum.BegunStarts+r.BegunStarts, sum.FoundStarts+r.FoundStarts, sum.AnsweredAgain+r.AnsweredAgain
		return r
	})
	t.Logf("%+v", sum)
	c.require(t, "a start that begins a run", sum.BegunStarts)
	c.require(t, "a start that finds a run", sum.FoundStarts)
	c.require(t, "a repeated start", sum.AnsweredAgain)
}

// TestRareNextRunsOfStarts runs a program in which a redo brings reported events back while a start waits.
func TestRareNextRunsOfStarts(t *testing.T) {
	if r := program.Record(t, randomSubscriptions(59)); r.Err != nil {
		t.Error(r.Err)
	}
}

func randomSubscriptions(seed uint64) *program.Program {
	p := program.RandomLeaders(seed)
	switch seed % 11 {
	case 0:
	case 1:
		program.WithShards(p, 3)
	case 2:
		program.WithGrowth(p)
	default:
		return program.WithSubscriptions(program.RandomDigests(seed))
	}
	return program.WithSubscriptions(program.WithDigests(p))
}
