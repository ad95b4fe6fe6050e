package program_test

import (
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestStreams runs programs whose clients follow the logs of runs, while later runs take their ids.
func TestStreams(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	var mu sync.Mutex
	var sum program.StreamCounts
	c := runAll(t, *programs/10, randomStreams, func(t *testing.T, p *program.Program) *program.Result {
		r := program.Record(t, p)
		mu.Lock()
		defer mu.Unlock()
		sum.WholeLogs, sum.Previews = sum.WholeLogs+r.WholeLogs, sum.Previews+r.Previews
		sum.Resets, sum.ReplacedLogs = sum.Resets+r.Resets, sum.ReplacedLogs+r.ReplacedLogs
		return r
	})
	t.Logf("%+v", sum)
	c.require(t, "a log that is read to its end", sum.WholeLogs)
	c.require(t, "a preview", sum.Previews)
	c.require(t, "a reset", sum.Resets)
}

func randomStreams(seed uint64) *program.Program {
	return program.WithStreams(randomSubscriptions(seed))
}
