package program_test

import (
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestStarts runs programs that use each kind of start beside scripts, digests or subscriptions. Three in four meet releases and
// roll-backs, and the others run on shards. It takes the flags of TestPrograms.
func TestStarts(t *testing.T) {
	n := *programs / 20
	if testing.Short() {
		n /= 4
	}
	var mu sync.Mutex
	met := map[string]int{}
	c := runAll(t, n, randomFees, func(t *testing.T, p *program.Program) *program.Result {
		r := program.Record(t, p)
		mu.Lock()
		defer mu.Unlock()
		for _, thing := range r.FeeCases {
			met[thing]++
		}
		return r
	})
	t.Logf("cases: %v", met)
	for _, kind := range program.StartKinds {
		c.require(t, string(kind)+" that meets another release", met[string(kind)])
	}
	for _, thing := range []string{"a report of a dropped start", "a question about a dropped start", "a wait for a start with another input"} {
		c.require(t, thing, met[thing])
	}
}

func randomFees(seed uint64) *program.Program {
	p := program.RandomDigests(seed)
	switch seed % 4 {
	case 0:
		return program.WithFees(program.WithShards(program.RandomLeaders(seed), 3))
	case 1:
		p = program.Random(seed)
	case 2:
		program.WithSubscriptions(p)
	}
	return program.WithFees(program.WithQuickReleases(p))
}
