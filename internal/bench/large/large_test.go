package main

import (
	"context"
	"errors"
	"net/url"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/shelf/memshelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
)

// These tests hold the counts of the benchmark at a fraction of its size, in memory and in virtual time.

// memory is a system whose shelf can take time for each byte that it writes.
type memory struct {
	log     *memtape.Disk
	files   *memshelf.Disk
	perByte atomic.Int64 // in nanoseconds
}

func (m *memory) String() string { return "memory" }

func (m *memory) Tape(context.Context) (tape.Tape, error) { return m.log.Open(), nil }

func (m *memory) Shelf(context.Context) (shelf.Shelf, error) { return narrow{m.files.Open(), m}, nil }

type narrow struct {
	shelf.Shelf
	m *memory
}

func (s narrow) Write(ctx context.Context, changes []shelf.Change) error {
	for _, c := range changes {
		time.Sleep(time.Duration(s.m.perByte.Load() * int64(len(c.Data))))
	}
	return s.Shelf.Write(ctx, changes)
}

// inMemory runs a test on a site whose sizes are divided by a number.
func inMemory(t *testing.T, divide int, test func(*testing.T, *site, *memory)) {
	t.Setenv("PAWL_SUSPEND_AFTER", "1ms")
	synctest.Test(t, func(t *testing.T) {
		m := &memory{log: memtape.NewDisk(), files: memshelf.NewDisk()}
		m.log.Batch = 4
		network := memnet.New(func() time.Duration { return time.Millisecond }) // so checkpoints end between requests
		s := &site{name: "test", readsOnly: true, config: leader.Config{Engine: url.Values{}, Network: network.Host()}}
		s.System = m
		s.shrink(divide)
		s.config.Log.FrameBytes = 32 << 10
		defer time.Sleep(time.Second) // for the last bytes in the network
		defer s.close()
		if test(t, s, m); s.err != nil {
			t.Fatal(s.err)
		}
	})
}

func atMost(t *testing.T, what string, got, limit float64) {
	t.Helper()
	if t.Logf("%s: %.2f", what, got); got > limit {
		t.Errorf("%s: want at most %v", what, limit)
	}
}

func TestCostOfActors(t *testing.T) {
	inMemory(t, 64, func(t *testing.T, s *site, _ *memory) {
		rows := s.documents(t.Context(), 245_000/64)
		atMost(t, "bytes read for a call", rows["call"].Read, 16_000)
		atMost(t, "bytes read for a repeated key", rows["repeated key"].Read, 12_000)
	})
}

func TestCostOfRuns(t *testing.T) {
	inMemory(t, 32, func(t *testing.T, s *site, _ *memory) {
		rows := s.orders(t.Context(), 75_000/32)
		atMost(t, "bytes written for a start", rows["fill"].Written, 16_000) // 12,000 to 14,500, by the timing of compactions
		atMost(t, "reads for a start", rows["start"].Reads, 0.2)
		atMost(t, "ms for a start on a slow shelf", 1000/rows["slow start"].PerS, 1000.0/150)
		atMost(t, "ms for an offer on a slow shelf", 1000/rows["slow offer"].PerS, 15) // 4 to 8, by the timing of compactions; 25 to 30 without reading ahead
		atMost(t, "bytes read for a result", rows["result"].Read, 16_000)
		atMost(t, "bytes of log read for a result", rows["result"].Log, 100)
	})
}

// Each repeated start reads the row of its run, which no filter can spare.
func TestConnectionReadsAhead(t *testing.T) {
	inMemory(t, 32, func(t *testing.T, s *site, _ *memory) {
		const runs = 500
		s.restart(t.Context())
		s.each(t.Context(), 0, runs, start)
		s.settle(t.Context())
		s.readDelay.Store(int64(slowRead))
		defer s.readDelay.Store(0)
		atMost(t, "ms for a repeated start", 1000/s.each(t.Context(), 0, runs, start).PerS, 1000.0/150)
	})
}

func TestSweepReadsAheadForDueEntries(t *testing.T) {
	inMemory(t, 32, func(t *testing.T, s *site, _ *memory) {
		const runs = 500
		deadline := time.Now().Add(10 * time.Second)
		s.restart(t.Context())
		s.each(t.Context(), 0, runs, func(ctx context.Context, i int) error {
			return order.Start(ctx, id(i), noise(i, 2000), pawl.Within(time.Until(deadline)+time.Duration(i))).Err()
		})
		s.settle(t.Context())
		s.readDelay.Store(int64(slowRead))
		defer s.readDelay.Store(0)
		time.Sleep(time.Until(deadline))
		s.each(t.Context(), runs-1, 1, func(ctx context.Context, i int) error { // the wait for an earlier run would read its row
			if err := result(ctx, i); !errors.Is(err, pawl.ErrCanceled) {
				t.Errorf("the run ends with %v", err)
			}
			return nil
		})
		atMost(t, "ms for a run whose time is over", time.Since(deadline).Seconds()*1000/runs, 1000.0/150)
	})
}

func TestWritersDoNotOutrunCheckpoints(t *testing.T) {
	const divide = 64
	inMemory(t, divide, func(t *testing.T, s *site, m *memory) {
		s.restart(t.Context())
		m.perByte.Store(200) // 5 MB a second
		s.each(t.Context(), 0, 2500, put)
		m.perByte.Store(0)
		atMost(t, "MB of log that a new keeper reads, at full size", s.takeOver(t.Context()).Log*divide/1e6, 300) // 60 to 150, and 1,500 without the brake
	})
}
