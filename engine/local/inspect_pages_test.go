package local

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pawl-go/pawl/engine"
)

var listsOfRuns = []engine.Query{{Labels: "customer=ann", Limit: 1}, {Only: engine.KeptRuns, Limit: 1}, {Type: "A", Method: engine.WorkflowMethod, Limit: 1}}

func (w *runShop) hasEachRunOnce(q engine.Query, actors []string) {
	w.t.Helper()
	if n := len(slices.Compact(slices.Sorted(slices.Values(actors)))); n != len(w.runs) || len(actors) != n {
		w.t.Errorf("the pages of %+v have %d of %d runs, in %d rows", q, n, len(w.runs), len(actors))
	}
}

// Runs that are older than the journal have their places from the second of their end, and from a part of their ids.
func TestPagesDivideRunsWithSimilarIDs(t *testing.T) {
	w := newRunShop(t, "").host()
	w.set(-2 * time.Hour)
	seen := map[uint32]string{}
	for i := 0; len(w.runs) == 0; i++ {
		id := strconv.Itoa(i)
		part := uint32(w.s.Origin().RunID(engine.Actor{Type: "A", ID: id}).Hi) >> 1
		if seen[part] != "" {
			w.end(w.beginAs(id, "customer=ann"))
			w.end(w.beginAs(seen[part], "customer=ann"))
		}
		seen[part] = id
	}
	for _, q := range listsOfRuns {
		w.hasEachRunOnce(q, w.allPages(q))
	}
}

// Restored runs keep their places, which the new journal gives to other runs too.
func TestPagesDivideRestoredAndNewRuns(t *testing.T) {
	add := func(w *runShop, n int) {
		for i := range n {
			[]func(*engine.Request){w.suspend, w.suspend, w.end, func(*engine.Request) {}}[i*i/7%4](w.begin("customer=ann"))
		}
	}
	old, w := newRunShop(t, "").host(), newRunShop(t, "")
	add(old, 150)
	w.succeeds(w.e.Import(bg, listed(old.export())))
	w.reopen()
	w.runs = old.runs
	add(w.host(), 60)
	for _, q := range listsOfRuns {
		w.hasEachRunOnce(q, w.allPages(q))
	}
}

func TestPagesOutlastTheRecordsOfTheirRuns(t *testing.T) {
	for _, q := range listsOfRuns {
		w := newRunShop(t, "cycle=64KiB&history=0&retain=1ms&keys=1ms").host()
		w.now.Store(time.Now().UnixNano())
		for range 5 {
			w.end(w.begin("customer=ann"))
		}
		first := w.page(&q)
		w.calls(w.s, 2000)
		w.set(time.Hour)
		w.dropOld()
		if at, err := w.e.views.FindEnded(w.runs[0].ID); at != 0 || err != nil {
			t.Fatalf("the journal still has the runs: %v", err)
		}
		w.hasEachRunOnce(q, append(first, w.allPages(q)...))
	}
}
