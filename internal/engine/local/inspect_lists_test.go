package local

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// runShop has runs with labels, in memory, in the ledger and ended.
type runShop struct {
	*timed
	runs  []*engine.Request
	clock atomic.Int64 // counts the looks at the clock: each description of an open run has one
}

func newRunShop(t *testing.T, params string) *runShop {
	w := &runShop{timed: &timed{world: prepareWorld(t, "durability=process&"+params), start: time.Unix(10_000_000, 0)}}
	w.set(0)
	w.opts.Now = func() time.Time { w.clock.Add(1); return time.Unix(0, w.now.Load()) }
	w.open()
	w.start = w.e.log.Cycles()[0].Created.Add(time.Hour) // cycles have the time of the wall clock
	w.set(0)
	t.Cleanup(func() { w.h.Close() })
	return w
}

func (w *runShop) host() *runShop {
	w.s = w.joinWith("c", newProbe(), []string{"A"}, []string{engine.WorkflowMethod, "M"})
	return w
}

// begin starts a run, which stays in memory.
func (w *runShop) begin(labels engine.Labels) *engine.Request {
	return w.beginAs(strconv.Itoa(len(w.runs)), labels)
}

func (w *runShop) beginAs(id string, labels engine.Labels) *engine.Request {
	r := tell(w.s, "A", id)
	r.ID, r.Keyed, r.Method, r.Labels, r.Created = w.s.Origin().RunID(r.Actor), true, engine.WorkflowMethod, labels, w.e.set.Now()
	w.send(w.s, engine.Attempt{}, r)
	w.progress(r, &engine.Progress{Ask: askOf(r, "event", time.Time{})})
	w.runs = append(w.runs, r)
	return r
}

func (w *runShop) progress(r *engine.Request, g *engine.Progress) {
	_, err := w.s.Send(attempt(r, 1), &engine.Effects{Progress: g})
	w.succeeds(err)
}

func (w *runShop) suspend(r *engine.Request) {
	w.progress(r, &engine.Progress{Idle: engine.Suspends, Awaits: []engine.ID{askOf(r, "event", time.Time{}).ID}})
	w.s.Release(r.Actor)
}

func (w *runShop) end(r *engine.Request) { w.finish(w.s, attempt(r, 1), nil, value("")) }

// page returns the actors of a page, and moves q behind it.
func (w *runShop) page(q *engine.Query) (actors []string) {
	for in, err := range (operator{e: w.e}).Invocations(bg, *q) {
		if err != nil {
			w.t.Error(err)
			return nil
		}
		actors, q.Behind = append(actors, in.Request.Actor.ID), in.Cursor
	}
	return actors
}

func (w *runShop) allPages(q engine.Query) (actors []string) {
	for page := w.page(&q); len(page) > 0 && len(actors) <= len(w.runs); page = w.page(&q) {
		actors = append(actors, page...)
	}
	return actors
}

// work returns the descriptions of open runs, plus the blocks of the store, that a page takes.
func (w *runShop) work(q *engine.Query) int64 {
	sofar := func() int64 {
		cache := w.e.st.DB.Metrics().BlockCache
		return w.clock.Load() + cache.Hits + cache.Misses
	}
	before := sofar()
	if page := w.page(q); len(page) != q.Limit {
		w.t.Errorf("a page of %s has %d runs, want %d", q.Labels, len(page), q.Limit)
	}
	return sofar() - before
}

func TestWorkOfAPageDoesNotGrowWithTheRuns(t *testing.T) {
	workAmong := func(runs int) map[engine.Labels]int64 {
		w := newRunShop(t, "").host()
		for i := range runs {
			labels := engine.Labels("channel=web,customer=large")
			if i%(runs/10) == 0 {
				labels = "channel=web,customer=ann"
			}
			w.end(w.begin(labels))
			w.suspend(w.begin(labels))
			w.begin(labels)
		}
		w.swept()
		w.succeeds(w.e.checkpoint())
		w.page(&engine.Query{Labels: "customer=ann"})
		w.set(2 * time.Hour)
		work := map[engine.Labels]int64{}
		for _, labels := range []engine.Labels{"customer=ann", "channel=web,customer=ann", "customer=large"} {
			w.e.views.DropIdleIndex()
			for q, page := (&engine.Query{Labels: labels, Limit: 10}), 0; page < 3; page++ {
				w.end(w.begin("customer=bob"))
				work[labels] += w.work(q)
			}
		}
		return work
	}
	few, many := workAmong(200), workAmong(2000)
	for labels := range few {
		if many[labels] > 2*few[labels] {
			t.Errorf("the pages of %s take %d reads among many runs, and %d among a tenth", labels, many[labels], few[labels])
		}
	}
}

func TestFirstRunOfAListComesAtOnce(t *testing.T) {
	w := newRunShop(t, "").host()
	for range 1000 {
		w.suspend(w.begin(""))
	}
	if n := w.work(&engine.Query{Type: "A", Method: engine.WorkflowMethod, OnlyRuns: true, Limit: 1}); n > 200 {
		t.Errorf("the first of 1000 runs takes %d reads", n)
	}
}

// agreesOn compares the list, the pages and the count of a query with a filter over the single runs.
func (w *runShop) agreesOn(q engine.Query) {
	var want []string
	for _, r := range w.runs {
		if in, err := w.s.Operator().Invocation(bg, r.ID); err == nil && q.Selects(&in, w.s.Origin()) {
			want = append(want, r.Actor.ID)
		}
	}
	slices.Sort(want)
	n, err := engine.Inquire[report.Counts](bg, w.s.Operator(), engine.Inquiry{Subject: engine.SubjectCounts, Query: q})
	list := w.page(new(q))
	q.Limit = 3
	if pages := w.allPages(q); err != nil || n.Total != len(want) || !slices.Equal(pages, list) || !slices.Equal(slices.Sorted(slices.Values(list)), want) {
		w.t.Errorf("%+v counts %+v (%v), and has the list\n%v, and the pages\n%v, want\n%v", q, n, err, list, pages, want)
	}
}

func TestIndexedListsAgreeWithAFilter(t *testing.T) {
	for seed := range uint64(4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w, random := newRunShop(t, "").host(), rand.New(rand.NewPCG(seed, 0))
			label := func(key string) engine.Labels { return engine.Labels(fmt.Sprint(key, "=", random.IntN(2))) }
			var running []*engine.Request
			for i := 0; i < 300 && !t.Failed(); i++ {
				w.set(time.Duration(i) * time.Second)
				switch n := random.IntN(100); {
				case n < 35 || len(running) == 0:
					running = append(running, w.begin(label("a")+","+label("b")))
				case n < 55:
					w.end(running[0])
					running = running[1:]
				case n < 65:
					w.suspend(running[0])
					running = running[1:]
				case n < 85:
					note := engine.Result{ID: engine.LabelNoteID(i), Note: engine.NoteRead, Outcome: *value(fmt.Sprintf(`{"a":"%d"}`, n%3))}
					w.progress(running[random.IntN(len(running))], &engine.Progress{Results: []engine.Result{note}})
				case n < 87:
					w.succeeds(w.e.checkpoint())
				default:
					var readers sync.WaitGroup
					for _, labels := range []engine.Labels{"", label("a"), label("b") + "," + label("a")} {
						q := engine.Query{Only: engine.KeptRuns, Labels: labels, Prefix: []string{"", "", "1"}[random.IntN(3)]}
						if n%2 == 0 {
							q.Since = w.start.Add(time.Duration(random.IntN(i)) * time.Second)
							q.Until, q.By = q.Since.Add(3*time.Minute), []engine.TimeOf{"", engine.TimeOfCreation, engine.TimeOfEnd}[random.IntN(3)]
						}
						readers.Go(func() { w.agreesOn(q) })
					}
					readers.Wait()
				}
			}
		})
	}
}

func TestIndexFollowsTheRunsBetweenPages(t *testing.T) {
	w := newRunShop(t, "").host()
	w.page(&engine.Query{Labels: "customer=ann"})
	w.e.mu.hold(func() { w.e.mu.flow.Ledger.Moved.Stored.Stop() }) // only an update of the index begins these notes again
	for range 200 {
		w.end(w.begin("customer=ann"))
	}
	for isUpdated := false; !isUpdated; runtime.Gosched() {
		w.e.mu.hold(func() { isUpdated = w.e.mu.flow.Ledger.Moved.Stored.AreTaken() })
	}
	w.agreesOn(engine.Query{Labels: "customer=ann"})
}
