package cost

import (
	"context"
	"fmt"
	"net/url"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/bench/internal/pages"
	"github.com/pawl-go/pawl/internal/bench/internal/shape"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
)

// The store is 64 times smaller than by default, so these runs stand for 400,000 orders. Compactions write their small entries again and again,
// and few of those fit into the cache.
func TestTheBytesOfARunStayFlat(t *testing.T) {
	const most, mostReads = 1.15, 1.2 // for a byte of payload, and for a run, in the second half of the runs
	synctest.Test(t, func(t *testing.T) {
		s, text := newSite(), shape.NewText(1<<20)
		s.parameters = url.Values{"cache": {"1536KiB"}, "checkpoint": {"128KiB"}, "cycle": {"1MiB"}, "history": {"1h"}, "retain_bytes": {"4MiB"}}
		s.startLeader(t)
		ctx := startWorker(t, "worker", func(app *pawl.App) { pages.Register(app, text, time.Hour) })
		half := payloadLoad{shape: shape.Shape{Steps: 3, Bytes: 3 << 10}, clients: 2, runs: 1600}
		half.run(ctx, t, "first")
		before, readsBefore := s.count(shelfBytes), s.count(storeReads)
		half.run(ctx, t, "second")
		each := float64(s.count(shelfBytes)-before) / float64(half.payload())
		if t.Logf("%-30s %6.2f", shelfBytes, each); each > most {
			t.Errorf("a byte of payload causes %.2f %s, want at most %v", each, shelfBytes, most)
		}
		reads := float64(s.count(storeReads)-readsBefore) / float64(half.clients*half.runs)
		if t.Logf("%-30s %6.2f", storeReads, reads); reads > mostReads {
			t.Errorf("a run causes %.2f %s, want at most %v", reads, storeReads, mostReads)
		}
	})
}

// slowOnce is the tape of a history whose first write takes long.
type slowOnce struct {
	tape.Tape
	delay   time.Duration
	appends *atomic.Int64
}

func (t slowOnce) Append(frame []byte, done func(int64, error)) {
	if t.appends.Add(1) > 1 {
		t.delay = 0
	}
	time.AfterFunc(t.delay, func() { t.Tape.Append(frame, done) })
}

// A checkpoint that waited for the history would leave so much of the journal unsaved that the brake holds up all writers.
func TestNoRunWaitsForTheHistory(t *testing.T) {
	const delay, slowest = 2500 * time.Millisecond, 20 * time.Millisecond
	synctest.Test(t, func(t *testing.T) {
		s, text, history := newSite(), shape.NewText(1<<20), memtape.NewDisk()
		var appends atomic.Int64
		s.parameters = url.Values{"checkpoint": {"128KiB"}, "cycle": {"1MiB"}, "retain": {"0s"}}
		s.history = func(context.Context) (tape.Tape, error) { return slowOnce{history.Open(), delay, &appends}, nil }
		s.startLeader(t)
		ctx := startWorker(t, "worker", func(app *pawl.App) { pages.Register(app, text, time.Hour) })
		for n := 0; appends.Load() < 2; n++ {
			began := time.Now() //nolint:forbidigo // the time is virtual
			if _, err := pages.Workflow.Start(ctx, fmt.Sprint(n), shape.Order).Wait(ctx); err != nil || n > 5000 {
				t.Fatalf("run %d, after %d writes of the history: %v", n, appends.Load(), err)
			}
			if took := time.Since(began); took > slowest { //nolint:forbidigo // likewise
				t.Fatalf("run %d has taken %v, want at most %v", n, took, slowest)
			}
			pass(5 * time.Millisecond)
		}
	})
}
