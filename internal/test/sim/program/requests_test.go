package program_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestRequests runs programs in which orders make requests to stocks, under cancels, bugs, redos and failures. Every tenth runs on
// several processes, and half of those on shards. It takes the flags of TestPrograms.
func TestRequests(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	var mu sync.Mutex
	ends := map[string]int{}
	c := runAll(t, max(*programs/15, 1), randomOrders, func(t *testing.T, p *program.Program) *program.Result {
		r := program.Record(t, p)
		mu.Lock()
		defer mu.Unlock()
		for end := range r.RequestEnds {
			ends[end]++
		}
		return r
	})
	t.Logf("programs by the ends of their requests: %v", ends)
	c.require(t, "a redo", c.redos)
	for _, end := range []engine.Code{"reply", engine.ErrNoReply, engine.ErrBadPayload, engine.ErrCanceled, engine.ErrExpired, engine.ErrNotFound} {
		c.require(t, fmt.Sprintf("a request that ends with %q", string(end)), ends[string(end)])
	}
}

func randomOrders(seed uint64) *program.Program {
	switch seed % 20 {
	case 0:
		return program.WithOrders(program.WithShards(program.RandomLeaders(seed), 2))
	case 10:
		return program.WithOrders(program.RandomLeaders(seed))
	}
	return program.WithOrders(program.Random(seed))
}
