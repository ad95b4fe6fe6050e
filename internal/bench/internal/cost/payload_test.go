package cost

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"runtime"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/bench/internal/pages"
	"github.com/pawl-go/pawl/internal/bench/internal/shape"
)

// The things that are counted for each byte of payload, besides tapeBytes, shelfBytes and sentBytes.
const (
	allocatedBytes = "bytes allocated" // also by the log, the shelf and the network in memory
	lapsedBytes    = "bytes on the shelf after Keep"
)

// payloadLoad is a number of runs of one shape, with the most of each count for a byte of their payload.
type payloadLoad struct {
	name          string
	shape         shape.Shape
	clients, runs int // the runs are those of each client
	most          map[string]float64
}

// internal/bench/README.md explains these counts. Those of the shelf have room for the chance order of compactions.
var payloadLoads = []payloadLoad{
	{"orders", shape.Order, 32, 48, map[string]float64{tapeBytes: 0.77, shelfBytes: 1.3, lapsedBytes: 0.3, sentBytes: 2, allocatedBytes: 34}},
	{"agents", shape.Agent, 16, 3, map[string]float64{tapeBytes: 0.62, shelfBytes: 2.6, lapsedBytes: 0.6, sentBytes: 1.8, allocatedBytes: 33}},
	{"documents", shape.Document, 2, 32, map[string]float64{tapeBytes: 0.42, shelfBytes: 0.6, lapsedBytes: 0.25, sentBytes: 0.42, allocatedBytes: 10}},
}

// smallEngine has so small checkpoints, tables and cycles that these loads cause compactions, and move into the history.
func smallEngine() url.Values {
	return url.Values{"cache": {"6MiB"}, "checkpoint": {"512KiB"}, "checkpoint_every": {"5s"}, "cycle": {"1MiB"}, "retain": {"0s"}, "history": {"1m"}}
}

func TestCountsOfAPayload(t *testing.T) {
	text := shape.NewText(4 << 20)
	for _, l := range payloadLoads {
		t.Run(l.name, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { l.check(t, text) }) })
	}
}

func (l payloadLoad) check(t *testing.T, text shape.Text) {
	const keep = time.Minute
	s := newSite()
	s.parameters = smallEngine()
	s.startLeader(t)
	ctx := startWorker(t, "worker", func(app *pawl.App) { pages.Register(app, text, keep) })
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	l.run(ctx, t, "")
	pass(keep / 4) // for the last checkpoint
	runtime.ReadMemStats(&after)
	counts := map[string]int{allocatedBytes: int(after.TotalAlloc - before.TotalAlloc), sentBytes: s.count(sentBytes)}
	pass(3 * keep)
	counts[lapsedBytes], counts[tapeBytes], counts[shelfBytes] = s.shelved(t), s.count(tapeBytes), s.count(shelfBytes)
	for _, what := range slices.Sorted(maps.Keys(counts)) {
		each := float64(counts[what]) / float64(l.payload())
		if t.Logf("%-30s %6.2f", what, each); each > l.most[what] {
			t.Errorf("a byte of payload causes %.2f %s, want at most %v", each, what, l.most[what])
		}
	}
}

func (l payloadLoad) payload() int { return l.clients * l.runs * l.shape.Payload() }

// run makes the runs, whose ids begin with the name of a series.
func (l payloadLoad) run(ctx context.Context, t *testing.T, series string) {
	var clients sync.WaitGroup
	for client := range l.clients {
		clients.Go(func() {
			for n := range l.runs {
				if got, err := pages.Workflow.Start(ctx, fmt.Sprint(series, client, "-", n), l.shape).Wait(ctx); got != l.shape.Payload() || err != nil {
					t.Errorf("a run has got %d bytes: %v", got, err)
				}
			}
		})
	}
	clients.Wait()
}
