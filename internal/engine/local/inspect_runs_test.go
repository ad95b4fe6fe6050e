package local

import (
	"strconv"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/report"
)

// censusReads takes a census, and returns the number of blocks of the store that it has read.
func (w *world) censusReads(want report.RunCounts, failing int) int64 {
	w.t.Helper()
	c, before := &report.Census{At: w.e.set.Now()}, w.e.st.DB.Metrics().BlockCache
	if (source{operator{e: w.e}}).TakeCensus(c); c.Runs != want || len(c.Calls) != failing {
		w.t.Errorf("the census has %+v and %d calls, want %+v and %d", c.Runs, len(c.Calls), want, failing)
	}
	after := w.e.st.DB.Metrics().BlockCache
	return after.Hits + after.Misses - before.Hits - before.Misses
}

func TestANewEngineReadsNoWaitingRuns(t *testing.T) {
	w, want := newTimed(t), report.RunCounts{Waiting: 1000}
	for i := range want.Waiting {
		w.suspendedRun(w.s, "A", strconv.Itoa(i), "", 0)
	}
	w.suspendedRun(w.s, "A", "failing", "retry", time.Hour)
	restored := newWorld(t, "durability=process")
	restored.opts.Now = w.opts.Now
	restored.reopen()
	w.succeeds(restored.e.Import(bg, listed(w.export())))
	for _, w := range []*world{w.world, restored} {
		w.succeeds(w.e.checkpoint())
		w.reopen()
		if n := w.censusReads(want, 1); n > 30 {
			t.Errorf("the first census reads %d blocks", n)
		}
	}

	w.e.mu.Lock()
	w.e.mu.flow.StoredRuns.Unknown = true // so the checkpoint has no counts, as in format 42
	w.e.mu.Unlock()
	w.join("d", "A")
	w.succeeds(w.e.checkpoint())
	w.reopen()
	w.censusReads(want, 1)
}
