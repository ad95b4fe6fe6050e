package serve

import (
	"context"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// headroom is the garbage that a small heap may gather between two collections. By default Go allows
// as much as is live, and a keeper with a heap of a few megabytes then collects many times a second.
const headroom = 48 << 20

// collectSeldom adjusts the garbage collector until ctx ends. A heap of more than half the headroom has
// Go's default.
func collectSeldom(ctx context.Context) {
	const standard, most = 100, 800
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
