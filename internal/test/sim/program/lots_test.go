package program_test

import (
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestSearches runs programs whose clients search indexes of several fields: with restarts, with releases, with leaders and on shards. It takes the
// flags of TestPrograms.
func TestSearches(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	var mu sync.Mutex
	var sum program.LotCounts
	c := runAll(t, *programs/10, randomLots, func(t *testing.T, p *program.Program) *program.Result {
		r := program.Record(t, p)
		mu.Lock()
		defer mu.Unlock()
		sum.LotPages, sum.LaterPages, sum.RacingPages = sum.LotPages+r.LotPages, sum.LaterPages+r.LaterPages, sum.RacingPages+r.RacingPages
		return r
	})
	t.Logf("%+v", sum)
	c.require(t, "a page behind a cursor", sum.LaterPages)
	c.require(t, "a page beside a write", sum.RacingPages)
}

func randomLots(seed uint64) *program.Program {
	switch seed % 8 {
	case 0, 1:
		return program.WithLots(program.WithShards(program.RandomLeaders(seed), 3))
	case 2:
		return program.WithLots(program.RandomLeaders(seed))
	case 3:
		return program.WithLots(program.WithQuickReleases(program.Random(seed)))
	}
	return program.WithLots(program.Random(seed))
}
