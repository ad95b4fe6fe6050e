package local

import (
	"context"
	"iter"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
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
		w := newRunShop(t, "cycle=64KiB&history=0&retain=0s&keys=1ms").host()
		w.set(-time.Hour) // before the second cycle
		for range 5 {
			w.end(w.begin("customer=ann"))
		}
		first := w.page(&q)
		w.set(time.Hour)
		w.forget(w.s)
		w.hasEachRunOnce(q, append(first, w.allPages(q)...))
	}
}

// searchedHistory counts the searches through the history.
type searchedHistory struct {
	views.History
	searches int
}

func (h *searchedHistory) Blocks(ctx context.Context, scan chronicle.Scan) iter.Seq2[[]chronicle.Record, error] {
	if scan.From == 0 {
		h.searches++
	}
	return h.History.Blocks(ctx, scan)
}

func TestListSearchesTheHistoryOnce(t *testing.T) {
	w := newRunShop(t, "cycle=64KiB&retain=0s&keys=1ms").host()
	for range 100 {
		w.end(w.begin(""))
	}
	w.set(time.Hour)
	w.forget(w.s)
	past, rows := &searchedHistory{History: w.e.past}, 0
	v := views.New(source{operator{e: w.e}}, views.Config{Ended: w.e.done, History: past, Erased: &w.e.erased, Now: w.e.set.Now, Logger: w.e.again, Life: bg})
	for in, err := range v.Invocations(bg, engine.Query{Type: "A", Method: engine.WorkflowMethod, OnlyRuns: true}) {
		w.succeeds(err)
		_, err = v.Invocation(in.Request.ID)
		w.succeeds(err)
		rows++
	}
	if rows != len(w.runs) || past.searches != 1 {
		t.Errorf("%d of %d runs are listed, with %d searches", rows, len(w.runs), past.searches)
	}
}

// The time of a start comes from the clock of a client, which may be ahead.
func TestWindowOfEndsIgnoresTheClocksOfClients(t *testing.T) {
	w := newRunShop(t, "cycle=64KiB&retain=0s&keys=1ms").host()
	for first := w.e.log.First(); w.e.log.First() == first; w.dropOld() {
		for range 400 {
			r := call(w.s, "A", strconv.Itoa(len(w.runs)))
			r.Created, w.runs = w.start.Add(time.Minute), append(w.runs, r)
			w.send(w.s, engine.Attempt{}, r)
			w.end(r)
		}
	}
	q := engine.Query{Until: w.start.Add(time.Second), By: engine.TimeOfEnd}
	w.hasEachRunOnce(q, w.page(&q))
}
