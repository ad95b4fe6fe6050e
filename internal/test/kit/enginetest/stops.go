package enginetest

import (
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Linger runs an action that says "at NAME", and lasts until a cancel. It then has the result
// partial, or fails if that is empty. Linger returns the result, or an error as the method's result.
func (s *Scene) Linger(name, partial string, undo ...dispatch.Call) dispatch.Result {
	var u *dispatch.Call
	if len(undo) > 0 {
		u = &undo[0]
	}
	a, err := s.beginLong(name, u)
	if err != nil {
		return dispatch.Result{Failure: engine.FailureOf(err)}
	}
	if a.Kept != nil {
		return value(text(a.Kept))
	}
	defer a.Close()
	canceled := make(chan struct{})
	a.OnCancel(func() { close(canceled) })
	s.Say("at %s", name)
	select {
	case <-canceled:
	case <-s.attempt.Done():
		return failure("fenced")
	}
	if partial == "" {
		return dispatch.Result{Failure: engine.FailureOf(a.Interrupted())}
	}
	if err := a.End(&engine.Outcome{Value: []byte(partial)}); err != nil {
		return dispatch.Result{Failure: engine.FailureOf(err)}
	}
	return value(partial)
}

// Cancel cancels invocations from outside.
func (n *Node) Cancel(ids ...engine.ID) {
	n.w.Helper()
	n.w.ends(n.Stop(n.w.ctx, ids, "stopped"), nil)
}

// reaches waits until an invocation has a status.
func (n *Node) reaches(id engine.ID, want engine.Status) {
	n.w.Helper()
	n.w.Until(func() bool {
		in, _ := n.Session().Operator().Invocation(n.w.ctx, id)
		return in.Status == want
	})
}

// family starts workers for a parent A.main, whose callee on another worker has an action with
// an undo that lasts until a cancel.
func family(w *World) (client *Node, id engine.ID) {
	w.On("B.say", sayArg)
	w.On("A.main", func(s *Scene) dispatch.Result {
		if got := s.CallOnce("child", "C/c", "ship", ""); got != "!canceled" {
			return value(got)
		}
		return dispatch.Result{Failure: engine.Fail(engine.ErrCanceled, "so is its callee")}
	})
	w.On("C.ship", func(s *Scene) dispatch.Result { return s.Linger("ship", "", parse("B/b", "say", "recall")) })
	w.Node("C")
	client = w.Node("A", "B")
	id = client.Tell("A/a", "main", "")
	w.Hear("at ship")
	return client, id
}

var stops = []test{
	{"a cancel reaches the action of a callee, and the tell is not parked", func(w *World) {
		n, id := family(w)
		n.Cancel(id)
		w.Hear("recall")
		n.reaches(id, engine.StatusCanceled)
		n.Cancel(id, n.Session().NewID()) // no error after the end, or for an unknown id
		w.Expect("at ship", "recall")
	}},
	{"so does an operator's", func(w *World) {
		n, id := family(w)
		w.ends(n.Session().Operator().Cancel(w.ctx, id, "", false), nil)
		w.Hear("recall")
		n.reaches(id, engine.StatusCanceled)
	}},
	{"a method keeps what there is, calls, and begins no further action", func(w *World) {
		w.On("B.echo", func(s *Scene) dispatch.Result { return value(s.arg + s.Act("inner", s.says("wrong"))) })
		w.On("A.main", func(s *Scene) dispatch.Result {
			s.Set("kept", string(s.Linger("stream", "half").Value))
			return tail("A/a", "next", "")
		})
		w.On("A.next", func(s *Scene) dispatch.Result { return value(s.Call("B/b", "echo", s.Get("kept"))) })
		n := w.Node()
		p := n.Start("A/a", "main", "")
		w.Hear("at stream")
		n.Cancel(p.ID())
		w.gives(w.Wait(p), "half?canceled")
		w.Expect("at stream")
	}},
	{"the mark outlasts a crash: results are found, and an action in doubt is undone despite a value", func(w *World) {
		w.On("B.say", sayArg)
		w.On("A.main", func(s *Scene) dispatch.Result {
			got := s.Act("reserve", s.says("reserved"), parse("B/b", "say", "wrong"))
			got += s.Act("charge", func() string { s.Pass("charge"); return "" }, parse("B/b", "say", "refund"))
			return tail("A/a", "next", got)
		})
		w.On("A.next", func(s *Scene) dispatch.Result { s.Pass("next"); return value(s.arg) })
		n := w.Node()
		id := n.Tell("A/a", "main", "")
		w.Hear("at charge")
		n.Cancel(id)
		w.Crash()
		w.Node()
		w.Hear("at next")
		w.Crash()
		w.Open("next")
		n = w.Node()
		w.gives(w.Wait(n.Attach(id)), "reserved?canceled")
		n.Ask("B/b", "say", "last")
		w.Times("refund", 1)
		w.Times("wrong", 0)
		w.Times("at charge", 1)
	}},
	{"requests that are queued, scheduled, parked, without a host, or wait for a retry, end", func(w *World) {
		w.Type("P", dispatch.Type{MaxAttempts: 1})
		w.On("P.hold", func(s *Scene) dispatch.Result { s.Pass("parked"); return value("") })
		w.On("A.hold", func(s *Scene) dispatch.Result { s.Pass("hold"); return value("held") })
		w.On("A.say", sayArg)
		w.On("A.retry", func(*Scene) dispatch.Result { return retry(time.Hour) })
		n, doomed := w.Node("A"), w.Node("P")
		ids := []engine.ID{n.Tell("P/p", "hold", "")}
		w.Hear("at parked")
		doomed.Kill()
		w.Node("P")
		n.reaches(ids[0], engine.StatusParked)
		holder, later := n.Start("A/a", "hold", ""), parse("A/later", "say", "wrong")
		later.NotBefore = time.Now().Add(time.Hour)
		scheduled, err := n.Worker.Tell(w.ctx, later)
		w.ends(err, nil)
		ids = append(ids, scheduled, n.Tell("A/a", "say", "wrong"), n.Tell("Z/z", "say", ""), n.Tell("A/r", "retry", ""))
		n.reaches(ids[4], engine.StatusRetrying)
		w.Hear("at hold")
		n.Cancel(append(ids, holder.ID())...)
		for _, id := range ids {
			n.reaches(id, engine.StatusCanceled)
		}
		w.Open("hold")
		w.gives(w.Wait(holder), "held") // other code is not ended
		w.Times("wrong", 0)
	}},
	{"a queued callee ends, and a retry after the cancel ends its caller", func(w *World) {
		w.On("B.hold", func(s *Scene) dispatch.Result { s.Pass("hold"); return value("") })
		w.On("B.say", sayArg)
		w.On("A.main", func(s *Scene) dispatch.Result {
			wait := s.Fork("B/b", "say", "wrong")
			s.Say("called")
			s.Say("%s", wait())
			return retry(0)
		})
		n := w.Node()
		n.Tell("B/b", "hold", "")
		w.Hear("at hold")
		p := n.Start("A/a", "main", "")
		w.Hear("called")
		n.Cancel(p.ID())
		w.gives(w.Wait(p), "!canceled")
		w.Expect("at hold", "called", "!canceled")
	}},
	{"a cancel by actor wakes a stored invocation after a crash, and spares the queue", func(w *World) {
		w.On("A.slow", func(s *Scene) dispatch.Result { return s.Linger("slow", "cut") })
		n := asker(w, 0)
		asleep := n.Tell("A/a", "ask", "")
		q := n.Asleep(asleep)
		w.Crash()
		n = w.Node()
		holder, queued := n.Start("A/a", "slow", ""), n.Start("A/a", "say", "queued")
		w.Hear("at slow")
		ids, err := n.Holders(w.ctx, engine.Actor{Type: "A", ID: "a"})
		if w.ends(err, nil); len(ids) != 2 {
			w.Fatalf("the holders are %v", ids)
		}
		n.Cancel(ids...)
		w.gives(w.Wait(holder)+w.Wait(n.Attach(asleep))+w.Wait(queued), "cut!canceled")
		w.Hear("refund", "queued")
		w.ends(n.reply(q, "late"), engine.ErrNotFound)
		n.open(0)
	}},
	{"it ends the wait of a callee for an answer, and later questions", func(w *World) {
		w.On("C.wait", AwaitAnswer)
		w.On("C.main", func(s *Scene) dispatch.Result {
			return value(s.Call("A/a", "ask", "") + s.Call("A/a", "ask", "") + s.Call("C/other", "wait", ""))
		})
		n := asker(w, 0)
		p := n.Start("C/c", "main", "")
		w.Until(func() bool {
			in, _ := n.Session().Operator().Invocation(w.ctx, p.ID())
			return in.HeldBy != nil && in.HeldBy.Status == engine.StatusWaiting
		})
		n.Cancel(p.ID())
		w.gives(w.Wait(p), "!canceled!canceled!canceled")
		w.Times("charged", 1)
		n.open(0)
	}},
	{"a method cancels with its outcome, and its own callee at once", func(w *World) {
		w.On("C.slow", func(s *Scene) dispatch.Result { return s.Linger(s.arg, "cut") })
		w.On("A.stop", func(s *Scene) dispatch.Result {
			own, err := s.attempt.Go(s.attempt, parse("C/own", "slow", "own"))
			s.ends(err, nil)
			ids, err := s.attempt.Holders(s.attempt, engine.Actor{Type: "C", ID: "c"})
			s.ends(err, nil)
			s.Pass("stop")
			s.ends(s.attempt.Stop(s.attempt, append(ids, own.ID()), ""), nil)
			if s.arg == "fail" {
				return failure("no")
			}
			return value("stopped")
		})
		n := w.Node()
		p := n.Start("C/c", "slow", "other")
		w.Hear("at other")
		failing := n.Start("A/a", "stop", "fail")
		w.Hear("at own")
		w.Open("stop")
		w.gives(w.Wait(failing), "!no")
		in, err := n.Session().Operator().Invocation(w.ctx, p.ID())
		w.ends(err, nil)
		w.gives(string(in.Status)+in.Canceled, "running")
		w.gives(n.Ask("A/a", "stop", "")+w.Wait(p), "stoppedcut")
	}},
	{"a cancel and a deadline end the rest for a try, and the wait for a permit", func(w *World) {
		w.sleepers = -1
		w.Limit(engine.Limit{Name: "one", AtOnce: 1}, "A.hold")
		w.On("A.hold", func(s *Scene) dispatch.Result { s.Pass(s.arg); return value("") })
		w.On("A.main", func(s *Scene) dispatch.Result { return value(s.failing(hourly)) })
		n, timed := w.Node(), parse("A/timed", "main", "")
		timed.Within = time.Second
		late, err := n.Worker.Tell(w.ctx, timed)
		w.ends(err, nil)
		resting := n.Tell("A/a", "main", "")
		n.Tell("A/first", "hold", "first")
		w.Hear("at first")
		limited := n.Tell("A/second", "hold", "wrong")
		w.shown(n, limited, func(in *engine.Info) bool { return strings.Contains(in.Why, "waits for the limit") })
		w.rested(n, resting, 1)
		n.Cancel(resting, limited)
		w.gives(w.Wait(n.Attach(resting))+w.Wait(n.Attach(limited)), "?canceled!canceled")
		w.gives(w.Wait(n.Attach(late))[1:], "canceled") // under load it may not have begun
		w.Times("try 2", 0)
		w.Times("at wrong", 0)
	}},
	{"a deadline holds over a tail call, a sleep and a crash, and counts from the end of a delay", func(w *World) {
		w.On("A.first", func(*Scene) dispatch.Result { return tail("A/a", "ask", "") })
		n, call := asker(w, 0), parse("A/a", "first", "")
		call.NotBefore, call.Within = time.Now().Add(50*time.Millisecond), time.Second
		id, err := n.Worker.Tell(w.ctx, call)
		w.ends(err, nil)
		n.reaches(id, engine.StatusWaiting)
		w.Crash()
		n = w.Node()
		w.gives(w.Wait(n.Attach(id)), "!canceled")
		in, err := n.Session().Operator().Invocation(w.ctx, id)
		w.ends(err, nil)
		if due := call.NotBefore.Add(call.Within); in.Request.Deadline().Sub(due).Abs() > time.Millisecond || in.Ended.Before(due.Add(-time.Millisecond)) {
			w.Errorf("the deadline is %v, and the end %v; want both from %v", in.Request.Deadline(), in.Ended, due)
		}
		w.Hear("refund")
	}},
}
