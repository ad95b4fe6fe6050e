package program_test

import (
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestChains runs programs with chains of reminders that meet a bug: with releases and rollbacks, with restarts, with leaders and on
// shards. It takes the flags of TestPrograms.
func TestChains(t *testing.T) {
	n := *programs / 10
	if testing.Short() {
		n /= 4
	}
	var mu sync.Mutex
	met := map[string]int{}
	c := runAll(t, n, randomMeters, func(t *testing.T, p *program.Program) *program.Result {
		r := program.Record(t, p)
		mu.Lock()
		defer mu.Unlock()
		for _, thing := range r.MeterCases {
			met[thing]++
		}
		return r
	})
	t.Logf("cases: %v", met)
	for _, thing := range []string{"a chain that another release has resumed", "a chain that is stopped after its bug"} {
		c.require(t, thing, met[thing])
	}
}

func randomMeters(seed uint64) *program.Program {
	switch seed % 8 {
	case 0:
		return program.WithMeters(program.WithShards(program.RandomLeaders(seed), 3))
	case 1:
		return program.WithMeters(program.RandomLeaders(seed))
	case 2, 3, 4:
		return program.WithMeters(program.Random(seed))
	}
	return program.WithMeters(program.WithQuickReleases(program.Random(seed)))
}
