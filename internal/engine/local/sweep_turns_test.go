package local

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

const (
	herd      = 300 // runs that are due together
	mostAwake = 130 // of these are in memory while no worker begins any
)

// suspendedRun starts a run with an argument of 1 kB, and suspends it until a time. The reason is a "sleep", a "retry", the
// "expiry" of its question "event", or its "deadline". With any other reason it only waits for that question.
func (w *timed) suspendedRun(s engine.Session, typ, id, reason string, until time.Duration) *engine.Request {
	r, due := tell(s, typ, id), w.start.Add(until)
	r.ID, r.Keyed, r.Method, r.Payload, r.Created = s.Origin().RunID(r.Actor), true, engine.WorkflowMethod, make([]byte, 1000), w.start
	step := engine.ActionID(r.ID, 1, reason)
	g, awaits := &engine.Progress{Ask: askOf(r, "event", time.Time{})}, []engine.ID{step}
	switch reason {
	case "sleep":
		g.Results = []engine.Result{{ID: step, Name: reason, Note: engine.NoteSleep, Next: due}}
	case "retry":
		g.Results = []engine.Result{{ID: step, Name: reason, Outcome: engine.Outcome{Failure: &engine.Failure{Message: "the bank is down"}}, Attempts: 1, Next: due}}
	case "expiry":
		g.Ask.Expires = due
	case "deadline":
		r.Within = until
	}
	w.send(s, engine.Attempt{}, r)
	for _, g := range []*engine.Progress{g, {Idle: engine.Suspends, Awaits: append(awaits[:len(g.Results)], g.Ask.ID)}} {
		_, err := s.Send(attempt(r, 1), &engine.Effects{Progress: g})
		w.succeeds(err)
	}
	s.Release(r.Actor)
	return r
}

func (w *timed) offerTo(r *engine.Request) {
	_, err := w.s.Send(engine.Attempt{}, &engine.Effects{Offers: []engine.Offer{{Actor: r.Actor, Name: "event", Value: []byte("1")}}})
	w.succeeds(err)
}

// awake returns the number of requests in the flow, once the sweep has done all that it can.
func (w *timed) awake() int {
	for {
		w.swept()
		w.e.mu.Lock()
		f := w.e.mu.flow
		last := f.Last
		_, err := w.e.doDue(w.e.set.Now())
		n, idle := f.Count[flow.InFlow], !f.Sweeping && last == f.Last
		w.e.mu.Unlock()
		if w.succeeds(err); idle {
			return n
		}
	}
}

// finishRuns ends the first n runs that a worker gets.
func (w *timed) finishRuns(s engine.Session, p *probe, n int) {
	for i := range n {
		var d engine.Delivery
		p.until(w.t, "run "+strconv.Itoa(i), func() bool {
			if len(p.deliveries) > i {
				d = p.deliveries[i]
			}
			return d.Request != nil
		})
		w.finish(s, attempt(d.Request, d.Attempts+1), nil, value(""))
	}
}

// The worker of the herd is slow: it begins no run.
func TestNothingWaitsBehindAHerd(t *testing.T) {
	for _, reason := range []string{"sleep", "expiry", "deadline"} {
		t.Run(reason, func(t *testing.T) {
			w := newTimed(t)
			s, p := w.join("worker", "B", "C")
			for i := range herd {
				w.suspendedRun(s, "B", strconv.Itoa(i), reason, time.Hour)
			}
			offered, canceled := w.suspendedRun(s, "B", "offered", "", 0), w.suspendedRun(s, "B", "canceled", "", 0)
			answered, timer := w.suspendedRun(s, "B", "answered", "", 0), w.suspendedRun(s, "C", "timer", reason, time.Hour+1)
			p.note(func() { p.deliveries = nil })
			w.at(2 * time.Hour)
			p.until(t, "the first wake", func() bool { return len(p.deliveries) > 0 })
			w.offerTo(offered)
			p.delivery(t, offered.ID, 1)
			w.succeeds(s.Operator().Reply(bg, askOf(answered, "event", time.Time{}).ID, []byte("1")))
			_, err := s.Send(engine.Attempt{}, &engine.Effects{Stops: []engine.Stop{{ID: canceled.ID}}})
			w.succeeds(err)
			for _, r := range []*engine.Request{offered, answered, canceled, timer} {
				p.delivery(t, r.ID, 1)
				if before := slices.Index(p.delivered(), r.ID); before > mostAwake+4 {
					t.Errorf("%v goes on behind %d runs", r.Actor, before)
				}
			}
			if n := w.awake(); n > mostAwake+4 {
				t.Errorf("%d runs are in memory", n)
			}
			w.finishRuns(s, p, herd+4)
		})
	}
}

func TestRunsWithoutAHostStayOnDisk(t *testing.T) {
	for _, reason := range []string{"sleep", "retry", "expiry", "deadline", "offer"} {
		t.Run(reason, func(t *testing.T) {
			w := newTimed(t)
			s, _ := w.join("worker", "B")
			var runs []*engine.Request
			for i := range herd {
				runs = append(runs, w.suspendedRun(s, "B", strconv.Itoa(i), reason, time.Hour))
			}
			w.opts.PendingBytes = 10_000
			for life, restart := range []func(){w.reopen, w.crash, w.reopen} {
				restart()
				w.s, w.p = w.join("c", "A")
				w.at(2 * time.Hour)
				for i := 0; i < herd && reason == "offer" && life == 0; i++ {
					w.offerTo(runs[i])
				}
				if n := w.awake(); n > mostAwake {
					t.Errorf("%d runs are in memory", n)
				}
				r := tell(w.s, "A", "other")
				r.Payload = []byte("1")
				w.send(w.s, engine.Attempt{}, r)
				w.finish(w.s, attempt(r, 1), nil, value(""))
			}
			queued := 0
			for in, err := range w.s.Operator().Invocations(bg, engine.Query{Type: "B", Status: engine.StatusQueued, Limit: herd}) {
				if w.succeeds(err); w.described(in.Request.ID).Status == engine.StatusQueued {
					queued++
				}
			}
			if reason == "offer" && queued != herd {
				t.Errorf("%d runs with an event are listed as queued", queued)
			}
			s, p := w.join("worker", "B")
			w.finishRuns(s, p, herd)
		})
	}
}

func TestPausedRunsHoldUpNoWake(t *testing.T) {
	w := newTimed(t)
	for i := range 2 * mostAwake {
		w.succeeds(w.s.Operator().Pause(bg, w.suspendedRun(w.s, "A", strconv.Itoa(i), "sleep", time.Hour).Actor))
	}
	last := w.suspendedRun(w.s, "A", "last", "sleep", time.Hour+1)
	w.at(2 * time.Hour)
	w.p.delivery(t, last.ID, 2)
}

func TestLateOfferOvertakesNoExpiry(t *testing.T) {
	w := newTimed(t)
	var last *engine.Request
	for i := range herd {
		last = w.suspendedRun(w.s, "A", strconv.Itoa(i), "expiry", time.Hour+time.Duration(i))
	}
	w.set(2 * time.Hour)
	w.offerTo(last)
	w.awake()
	if left, _, err := w.s.Operator().Questions(bg, engine.AskQuery{Offers: true}); len(left) != 1 {
		t.Errorf("a question has taken an offer an hour after its end (%v)", err)
	}
}

func TestAnOperatorsCancelReachesARunWithoutRoom(t *testing.T) {
	w := newTimed(t)
	var last *engine.Request
	for i := range mostAwake {
		last = w.suspendedRun(w.s, "A", strconv.Itoa(i), "sleep", time.Hour+time.Duration(i))
	}
	w.set(2 * time.Hour)
	w.awake()
	ctx, stop := context.WithCancel(bg)
	var canceling sync.WaitGroup
	defer canceling.Wait()
	defer stop()
	canceling.Go(func() { _ = w.s.Operator().Cancel(ctx, last.ID, "", false) }) // it waits for the run's clean-up
	w.p.delivery(t, last.ID, 2)
}
