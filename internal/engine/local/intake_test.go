package local

import (
	"errors"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

const (
	burst       = 700 // starts
	mostUnbegun = 256 // of these are in memory while their worker begins none
)

// startRuns starts some runs of the type B, a millisecond apart.
func (w *timed) startRuns(prefix string, n int) []*engine.Request {
	return w.startLabeled(prefix, n, "")
}

func (w *timed) startLabeled(prefix string, n int, labels engine.Labels) (runs []*engine.Request) {
	for i := range n {
		r := tell(w.s, "B", prefix+strconv.Itoa(i))
		r.ID, r.Keyed, r.Method, r.Created = w.s.Origin().RunID(r.Actor), true, engine.WorkflowMethod, w.e.set.Now()
		r.Labels = labels
		w.send(w.s, engine.Attempt{}, r)
		w.now.Add(int64(time.Millisecond))
		runs = append(runs, r)
	}
	return runs
}

func TestStartsWaitOnDiskWhileTheirWorkerLags(t *testing.T) {
	w := newTimed(t)
	s, p := w.join("worker", "B")
	sleeper := w.suspendedRun(s, "B", "sleeper", "sleep", time.Second)
	p.note(func() { p.deliveries = nil })
	runs := w.startRuns("", burst)
	if n := w.awake(); n > mostUnbegun {
		t.Fatalf("%d runs are in memory", n)
	}
	if in := w.described(runs[burst-1].ID); in.Status != engine.StatusQueued {
		t.Errorf("the last run is %s", in.Status)
	}
	w.at(time.Second)
	p.delivery(t, sleeper.ID, 1)
	w.finishRuns(s, p, burst+1)
	order := slices.DeleteFunc(p.delivered(), func(id engine.ID) bool { return id == sleeper.ID })
	if !slices.EqualFunc(order, runs, func(id engine.ID, r *engine.Request) bool { return id == r.ID }) {
		t.Error("the runs have not begun in the order of their starts")
	}
}

func TestHeldStartsOutlastRestartsAndCount(t *testing.T) {
	w := newTimed(t)
	w.opts.Pending = burst
	w.reopen()
	w.s, w.p = w.join("c", "A")
	w.startRuns("", burst)
	for _, restart := range []func(){w.crash, w.reopen} {
		restart()
		w.s, w.p = w.join("c", "A")
		w.at(time.Hour)
		inMemory, c := w.awake(), &report.Census{At: w.e.set.Now()}
		(source{operator{e: w.e}}).TakeCensus(c)
		if r := c.Runs; inMemory > 2*mostUnbegun || r.Held != burst-inMemory || r.HeldFor < 59*time.Minute || r.Overdue != 0 {
			t.Errorf("%d runs are in memory, and the census has %+v", inMemory, r)
		}
		if _, err := w.s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{tell(w.s, "A", "other")}}); !errors.Is(err, engine.ErrOverloaded) {
			t.Errorf("a request above the limit gives %v", err)
		}
	}
	s, p := w.join("worker", "B")
	w.finishRuns(s, p, burst)
}

// A new start arrives for each run that ends, so the worker never catches up.
func TestNoStartWaitsForEverBehindNewOnes(t *testing.T) {
	w := newTimed(t)
	s, p := w.join("worker", "B")
	last := w.startRuns("old", mostUnbegun+50)[mostUnbegun+49]
	for n := 0; !slices.Contains(p.delivered(), last.ID); n++ {
		if n == 2*mostUnbegun+4*50 {
			t.Fatalf("the oldest starts still wait after %d ends", n)
		}
		var d engine.Delivery
		p.note(func() { d = p.deliveries[n] })
		w.finish(s, attempt(d.Request, 1), nil, value(""))
		w.startRuns("new"+strconv.Itoa(n)+"-", 1)
		w.awake()
	}
}

func TestRunsOnDiskAreAmongTheWaits(t *testing.T) {
	w := newTimed(t)
	w.join("worker", "B")
	w.startRuns("", 4*burst)
	w.awake()
	w.at(2 * time.Minute)
	onDisk, c := 4*burst-w.awake(), &report.Census{At: w.e.set.Now()}
	(source{operator{e: w.e}}).TakeCensus(c)
	if waits := c.Waits(); waits.Waiting != onDisk || waits.Longest < time.Minute || waits.Holders[0].Type != "B" {
		t.Errorf("%d runs are on disk, and the waits are %+v", onDisk, waits)
	}
}

func TestHeldStartsFollowPrioritiesAndShares(t *testing.T) {
	for name, labels := range map[string]engine.Labels{"priority": "tenant=big,priority=high", "share": "tenant=small"} {
		for _, restarts := range []bool{false, true} {
			t.Run(name+" "+strconv.FormatBool(restarts), func(t *testing.T) {
				w := newTimed(t)
				w.startLabeled("import", 2*burst, "tenant=big")
				urgent := w.startLabeled("urgent", 10, labels)
				if w.awake(); restarts {
					w.reopen()
					w.s, w.p = w.join("c", "A")
				}
				w.s.Acquire(&engine.Permit{Limit: engine.Limit{Name: "bank", Share: "tenant"}}, nil)
				w.awake()
				s, p := w.join("worker", "B")
				w.finishRuns(s, p, 2*burst+len(urgent))
				if n := slices.Index(p.delivered(), urgent[9].ID); n > 2*mostUnbegun {
					t.Errorf("%d runs have begun before the last urgent run", n)
				}
			})
		}
	}
}

func TestCanceledStartsLeaveTheOrderOfHeldStarts(t *testing.T) {
	w := newTimed(t)
	runs := w.startRuns("", mostUnbegun+10)
	for _, r := range runs[w.awake():] {
		w.succeeds(operator{e: w.e}.Cancel(t.Context(), r.ID, "", false))
	}
	w.e.mu.Lock()
	defer w.e.mu.Unlock()
	if next := w.e.mu.flow.HeldOrderOf("B").Next("B"); next != nil {
		t.Errorf("the next held start would wait behind %v", next.ID)
	}
}
