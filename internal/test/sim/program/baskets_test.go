package program_test

import (
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestErasures runs programs that erase a customer by a label: with crashes, with leaders and on shards. It takes the flags of TestPrograms.
func TestErasures(t *testing.T) {
	n := *programs / 10
	if testing.Short() {
		n /= 4
	}
	var mu sync.Mutex
	met := map[string]int{}
	c := runAll(t, n, randomBaskets, func(t *testing.T, p *program.Program) *program.Result {
		r := program.Record(t, p)
		mu.Lock()
		defer mu.Unlock()
		for _, thing := range r.ErasureCases {
			met[thing]++
		}
		return r
	})
	t.Logf("cases: %v", met)
	for _, thing := range []string{
		"an erasure that is cut short", "an open run that is refunded", "an id of two customers, first of ann", "an id of two customers, first of bo",
	} {
		c.require(t, thing, met[thing])
	}
}

func randomBaskets(seed uint64) *program.Program {
	switch seed % 8 {
	case 0:
		return program.WithBaskets(program.WithShards(program.RandomLeaders(seed), 3))
	case 1:
		return program.WithBaskets(program.RandomLeaders(seed))
	}
	return program.WithBaskets(program.Random(seed))
}
