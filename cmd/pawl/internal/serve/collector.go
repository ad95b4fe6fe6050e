package serve

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/sys/memory"
)

// headroom is the garbage that a small heap may gather between two collections. By default Go allows
// as much as is live, and a leader with a heap of a few megabytes then collects many times a second.
const headroom = 48 << 20

// tuneRuntime sets Go's memory limit and adjusts the garbage collector, until restore is called. GOMEMLIMIT and GOGC each turn their part off.
func (c *commands) tuneRuntime(n memory.Neighbour) (restore func()) {
	lift := memory.LimitGo(n, c.Getenv("GOMEMLIMIT") != "")
	ctx, stop := context.WithCancel(context.Background())
	var tuning sync.WaitGroup
	if c.Getenv("GOGC") == "" {
		tuning.Go(func() { collectSeldom(ctx, mostPercent[n]) })
	}
	return func() {
		stop()
		tuning.Wait()
		lift()
	}
}

// mostPercent is the highest GOGC. It is lower beside an application, which may start an engine's process for each of its own.
var mostPercent = map[memory.Neighbour]int{memory.Nobody: 800, memory.Application: 300}

// collectSeldom adjusts the garbage collector until ctx ends. A heap of more than half the headroom has
// Go's default.
func collectSeldom(ctx context.Context, most int) {
	const standard = 100
	live, percent := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}, standard
	defer debug.SetGCPercent(standard)
	for tick := time.Tick(time.Second); ; {
		metrics.Read(live)
		if want := min(most, standard*max(1, int(headroom/max(1, live[0].Value.Uint64())))); want != percent {
			percent = want
			debug.SetGCPercent(percent)
		}
		select {
		case <-tick:
		case <-ctx.Done():
			return
		}
	}
}
