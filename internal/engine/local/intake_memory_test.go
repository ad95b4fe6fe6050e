package local

import (
	"errors"
	"runtime/debug"
	"strconv"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/sys/memory"
)

// cramp leaves room for only one run of each workflow.
func (w *timed) cramp() {
	w.e.mu.Lock()
	defer w.e.mu.Unlock()
	w.e.mu.flow.Residents.Room = func() int64 { return 1 }
}

// delegate lets a run start some children of the type B, and wait for them in memory.
func (w *timed) delegate(s engine.Session, parent *engine.Request, children int) {
	join := &engine.Delegated{Question: engine.Derive("join", parent.ID.String()), Join: engine.Join{All: true, Total: children}}
	ef := &engine.Effects{Progress: &engine.Progress{Join: join}}
	for i := range children {
		r := tell(s, "B", parent.Actor.ID+"-"+strconv.Itoa(i))
		r.ID, r.Keyed, r.Method, r.Created = s.Origin().RunID(r.Actor), true, engine.WorkflowMethod, w.e.set.Now()
		r.Delegation = &engine.Delegation{For: parent.ID, Name: r.Actor.ID, Join: join.Question, Index: i, OfRun: true}
		ef.Requests, join.Delegates = append(ef.Requests, r), append(join.Delegates, r.ID)
	}
	_, err := s.Send(attempt(parent, 1), ef)
	w.succeeds(err)
}

func (w *timed) problems() *report.Problems {
	c := &report.Census{At: w.e.set.Now()}
	(source{operator{e: w.e}}).TakeCensus(c)
	return c.Problems()
}

// The parent stays in memory, fills the room, and has the workflow of its children. The clock stands still, so no patience helps.
func TestChildrenWaitOnDiskAndPassTheirParent(t *testing.T) {
	const children, starts = 100, 5
	w := newTimed(t)
	w.cramp()
	s, p := w.join("worker", "B")
	parent := w.startRuns("start", 1+starts)[0]
	p.delivery(t, parent.ID, 1)
	p.note(func() { p.deliveries = nil })
	w.delegate(s, parent, children)
	if n := w.awake(); n != 2 {
		t.Fatalf("%d runs are in memory, and not the parent with one child", n)
	}
	if x := w.problems(); x.HeldStarts != children-1+starts || x.HeldForMemory != x.HeldStarts {
		t.Errorf("of %d held runs, %d are said to wait for memory", x.HeldStarts, x.HeldForMemory)
	}
	w.finishRuns(s, p, children)
	p.note(func() {
		for _, d := range p.deliveries {
			if d.Request.Delegation == nil {
				t.Errorf("%v has begun in the room of the children", d.Request.Actor)
			}
		}
	})
}

func TestANewLeaderHoldsTheRunsThatDoNotFit(t *testing.T) {
	const runs = 100
	w := newTimed(t)
	w.join("worker", "B")
	w.startRuns("", runs)
	w.crash()
	w.cramp()
	s, p := w.join("worker", "B")
	if n := w.awake(); n != 1 {
		t.Fatalf("%d runs are in memory", n)
	}
	w.finishRuns(s, p, runs)
	if x := w.problems(); x.HeldStarts+x.Retrying != 0 {
		t.Errorf("the problems are %+v", x)
	}
}

func TestLagIsNoLackOfMemory(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(1 << 50))
	defer memory.Assume(0)()
	w := newTimed(t)
	w.join("worker", "B")
	w.startRuns("", burst)
	w.awake()
	if x := w.problems(); x.HeldStarts == 0 || x.HeldForMemory != 0 {
		t.Errorf("of %d held runs, %d are said to wait for memory", x.HeldStarts, x.HeldForMemory)
	}
}

func TestAMissingWorkerIsNoLackOfMemory(t *testing.T) {
	w := newTimed(t)
	w.cramp()
	w.startRuns("", 10)
	w.awake()
	if x := w.problems(); x.HeldStarts == 0 || x.HeldForMemory != 0 {
		t.Errorf("of %d held runs, %d are said to wait for memory", x.HeldStarts, x.HeldForMemory)
	}
}

func TestTimersAndClientsWaitWhileRequestsFillTheMemory(t *testing.T) {
	const most, forTimers = 16, 14
	w := newTimed(t)
	w.e.mu.Lock()
	w.e.mu.flow.Residents.MostRequests = most
	w.e.mu.Unlock()
	for i := range 2 * most {
		r := tell(w.s, "A", "delayed"+strconv.Itoa(i))
		r.NotBefore = w.start.Add(time.Minute)
		w.send(w.s, engine.Attempt{}, r)
	}
	w.at(time.Hour)
	if n := w.awake(); n != forTimers || !w.problems().IsMemoryFull {
		t.Fatalf("%d tells are in memory, and the problems are %+v", n, w.problems())
	}
	near := tell(w.s, "A", "near")
	near.NotBefore = w.e.set.Now().Add(nearTimer)
	if _, err := w.s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{near}}); !errors.Is(err, engine.ErrOverloaded) {
		t.Errorf("a timer that has to stay in memory gives %v", err)
	}
	for i := range most - forTimers {
		w.send(w.s, engine.Attempt{}, tell(w.s, "A", strconv.Itoa(i)))
	}
	if _, err := w.s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{tell(w.s, "A", "last")}}); !errors.Is(err, engine.ErrOverloaded) {
		t.Errorf("a request beyond the memory gives %v", err)
	}
	w.finishRuns(w.s, w.p, 3*most-forTimers)
}
