//go:build packages

package console_test

import (
	"context"
	"flag"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

var (
	openRuns  = flag.Int("open-runs", 100_000, "TestSpeedOfWorkflowPages: orders that wait")
	endedRuns = flag.Int("ended-runs", 1_000_000, "TestSpeedOfWorkflowPages: runs that have ended")
)

// inParallel calls f for the numbers below n.
func inParallel(n int, f func(i int)) {
	var next atomic.Int64
	var all sync.WaitGroup
	for range 64 {
		all.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				f(i)
			}
		})
	}
	all.Wait()
}

// fill starts orders that continue to wait, and invoices until enough runs have ended. Each order has an invoice.
func (s *store) fill(open, ended int) {
	const batch = 5000 // the application keeps up with the starts
	for from := 0; from < open; from += batch {
		n := min(batch, open-from)
		inParallel(n, func(i int) {
			id := fmt.Sprint("c", from+i)
			s.order(id, Basket{Cents: 2000 + i, Country: "DE"})
			if 2000+i > 5000 {
				s.must(pawl.Offer(s.ctx, order.Ref(id), "delivered", true))
			}
		})
		s.settle("type=invoice&status=done", from+n)
		s.settle("type=order&at=bill", 0) // the results of the invoices have reached their orders
	}
	inParallel(ended-open, func(i int) {
		ctx, cancel := context.WithTimeout(s.ctx, 5*time.Minute)
		defer cancel()
		if _, err := invoice.Start(ctx, fmt.Sprint("i", i), i).Wait(ctx); err != nil {
			s.Error(err)
		}
	})
}

func liveHeap() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// TestSpeedOfWorkflowPages measures the requests of each page one after the other, without the answers that viewers share. It
// also measures the first request after a start, which reads the open runs. With -pictures it shows the pages.
func TestSpeedOfWorkflowPages(t *testing.T) {
	if !*speed {
		t.Skip("needs -speed")
	}
	t.Setenv("PAWL_SUSPEND_AFTER", "0") // as two minutes later
	s := newStore(t)
	elapsed := stopwatch()
	s.fill(*openRuns, *endedRuns)
	s.badRelease(append(customers("fr", *openRuns/200), "bob"), append(customers("gift", *openRuns/1000), "gil"))
	screens := s.screens()
	t.Logf("%d open and %d ended runs after %v", *openRuns, *endedRuns, elapsed())

	s.deploy("v42")
	before, elapsed := liveHeap(), stopwatch()
	s.do("GET", "workflows", "")
	t.Logf("the first request takes %v, and %d MiB for the open runs and the cache of the store", elapsed(), (liveHeap()-before)>>20)
	elapsed = stopwatch()
	s.do("GET", "releases", "")
	t.Logf("the releases take %v", elapsed())

	list := func(filter string) []string {
		return []string{"invocations?only=runs" + filter, "invocations:count?only=runs" + filter}
	}
	for _, page := range []struct {
		name  string
		paths []string
	}{
		{"workflows", []string{"workflows", "problems"}},
		{"a workflow", []string{"workflows?type=order"}},
		{"all runs", list("")},
		{"runs at a step", list("&type=order&at=delivered")},
		{"failed runs", list("&type=order&status=failed")},
		{"runs of a release", list("&release=v41")},
		{"runs with a label", list("&label=customer=c17")},
		{"a run", []string{"invocations/order%2Fbob", "invocations/order%2Fbob/steps"}},
		{"reports", []string{"problems", "invocations?only=reports", "invocations:count?only=reports"}},
	} {
		var times []time.Duration
		for round := range 9 {
			inParallel(100, func(i int) { _, _ = invoice.Start(s.ctx, fmt.Sprint(page.name, round, "-", i), i).Wait(s.ctx) }) // the index has to follow
			elapsed := stopwatch()
			for _, path := range page.paths {
				s.do("GET", path, "")
			}
			times = append(times, elapsed())
		}
		slices.Sort(times)
		if t.Logf("%-18s median %v, slowest %v", page.name, times[4].Round(time.Millisecond), times[8].Round(time.Millisecond)); times[4] > 300*time.Millisecond {
			t.Errorf("%s: want 300 ms", page.name)
		}
	}
	if *pictures != "" {
		s.picturesOf(s.open(""), "many-", screens)
	}
}
