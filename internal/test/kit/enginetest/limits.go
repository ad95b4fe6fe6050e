package enginetest

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// single is a limit with one permit.
var single = engine.Limit{Name: "l", AtOnce: 1, Share: "tenant"}

// Permits waits until so many run and wait under the limit "l".
func (n *Node) Permits(running, waiting int) {
	n.w.Helper()
	n.w.Until(func() bool {
		all, _ := engine.Inquire[report.Limits](n.w.ctx, n.Session().Operator(), engine.Inquiry{Subject: engine.SubjectLimits})
		return slices.ContainsFunc(all.Items, func(l report.Limit) bool { return l.Name == "l" && l.Running == running && l.Waiting == waiting })
	})
}

// holders gives the types A and B the limited method hold, which stops at the gate of its argument.
func (w *World) holders(l engine.Limit) {
	for _, name := range []string{"A.hold", "B.hold"} {
		w.On(name, func(s *Scene) dispatch.Result { s.Pass(s.arg); return value(s.arg) })
		w.Limit(l, name)
	}
}

// actUnder runs f as an action with a limit.
func (s *Scene) actUnder(l engine.Limit, f func(*dispatch.Action)) dispatch.Result {
	a, err := s.attempt.BeginAction(s.attempt, "act", nil, dispatch.Use{Limit: l})
	if err != nil {
		return failure(err.Error())
	}
	defer a.Close()
	f(a)
	return value("acted")
}

var limits = []test{
	{"a limit holds over components, and a failure frees the permit", func(w *World) {
		w.holders(single)
		a, b := w.Node("A"), w.Node("B")
		b.Tell("A/1", "hold", "1")
		w.Hear("at 1")
		second := b.Tell("B/2", "hold", "2")
		w.view(second, engine.StatusQueued, "waits for the limit l: 1 of 1 run, 1 queued")
		third := b.Tell("A/3", "hold", "3")
		b.Permits(1, 2)
		w.Expect("at 1")
		a.Kill()
		w.Hear("at 2")
		w.Open("2")
		b.Permits(0, 0)
		if in, err := b.Session().Operator().Invocation(w.ctx, third); err != nil || in.Lost != 0 {
			w.Errorf("a request that only waited has lost %d attempts: %v", in.Lost, err)
		}
	}},
	{"priorities go first, and tenants take turns", func(w *World) {
		w.holders(single)
		n := w.Node()
		n.Tell("A/0", "hold", "0")
		w.Hear("at 0")
		for i, c := range [][2]string{{"low", "priority=low"}, {"a1", "tenant=a"}, {"a2", "tenant=a"}, {"b1", "tenant=b"}, {"high", "priority=high"}} {
			w.Open(c[0])
			_, err := n.Worker.Tell(dispatch.WithLabels(w.ctx, engine.Labels(c[1])), parse("A/"+c[0], "hold", c[0]))
			w.ends(err, nil)
			n.Permits(1, i+1)
		}
		w.Open("0")
		w.Hear("at low")
		w.Expect("at 0", "at high", "at a1", "at b1", "at a2", "at low")
	}},
	{"a caller has no permit while it waits, and needs one to go on", func(w *World) {
		w.holders(single)
		w.On("C.slow", func(s *Scene) dispatch.Result { s.Pass("slow"); return value(s.Call("A/a", "hold", "back")) })
		w.On("C.last", func(s *Scene) dispatch.Result { s.Pass("last"); return value("") })
		w.On("A.main", func(s *Scene) dispatch.Result {
			s.Say("%s", s.Call("C/c", "slow", "")+s.Call("C/c", "last", ""))
			return value("")
		})
		w.Limit(single, "A.main")
		w.Open("slow")
		w.Open("back")
		n := w.Node()
		n.Tell("A/a", "main", "")
		w.Hear("at last")
		n.Tell("B/1", "hold", "1")
		w.Hear("at 1")
		n.Tell("B/2", "hold", "2")
		n.Permits(1, 1)
		w.Open("last")
		n.Permits(1, 2)
		w.Times("back", 0)
		w.Open("1")
		w.Hear("back", "at 2")
		w.Before("back", "at 2")
	}},
	{"methods with actions under each other's limits end", func(w *World) {
		other := engine.Limit{Name: "m", AtOnce: 1}
		for name, l := range map[string][2]engine.Limit{"A.go": {single, other}, "B.go": {other, single}} {
			w.On(name, func(s *Scene) dispatch.Result { s.Pass("both"); return s.actUnder(l[1], func(*dispatch.Action) {}) })
			w.Limit(l[0], name)
		}
		n := w.Node()
		a, b := n.Start("A/a", "go", ""), n.Start("B/b", "go", "")
		w.Hear("at both", "at both")
		w.Open("both")
		w.gives(w.Wait(a)+w.Wait(b), "actedacted")
		n.Permits(0, 0)
	}},
	{"an action has no permit between its tries", func(w *World) {
		w.On("A.go", func(s *Scene) dispatch.Result {
			return s.actUnder(single, func(a *dispatch.Action) { s.Say("try"); _ = a.Again(s.attempt, engine.Fail("", "down"), time.Hour) })
		})
		n := w.Node()
		n.Tell("A/1", "go", "")
		n.Tell("A/2", "go", "")
		w.Hear("try", "try")
		n.Permits(0, 0)
	}},
	{"waiters that are cancelled or paused keep no permit, but code that was ended by force does", func(w *World) {
		w.holders(single)
		end := make(chan struct{})
		w.On("A.deaf", func(s *Scene) dispatch.Result { s.Say("deaf"); <-end; return value("") })
		w.On("A.act", func(s *Scene) dispatch.Result { return s.actUnder(single, func(*dispatch.Action) { s.Say("acted") }) })
		w.Limit(single, "A.deaf")
		n := w.Node()
		op, paused := n.Session().Operator(), engine.Actor{Type: "B", ID: "paused"}
		deaf := n.Tell("A/0", "deaf", "")
		w.Hear("deaf")
		method, action := n.Tell("A/1", "hold", "1"), n.Tell("A/2", "act", "")
		n.Tell("B/paused", "hold", "3")
		n.Permits(1, 3)
		w.ends(op.Cancel(w.ctx, deaf, "", true), nil)
		w.ends(op.Cancel(w.ctx, method, "", false), nil)
		w.ends(op.Cancel(w.ctx, action, "", false), nil)
		w.ends(op.Pause(w.ctx, paused), nil)
		n.Permits(1, 1)
		close(end)
		n.Permits(0, 0)
		w.ends(op.Unpause(w.ctx, paused), nil)
		w.Hear("at 3")
		w.Times("at 1", 0)
		w.Times("acted", 0)
	}},
	{"a component drains without its waiters, and an operator's limit outlasts a crash", func(w *World) {
		w.holders(engine.Limit{Name: "l", AtOnce: 3})
		n := w.Node()
		w.ends(n.Session().Operator().SetLimit(w.ctx, "l", engine.Override{AtOnce: -1}), engine.ErrBadMethod)
		w.ends(n.Session().Operator().SetLimit(w.ctx, "l", engine.Override{Paused: true}), nil)
		for _, id := range []string{"1", "2", "3", "4"} {
			n.Tell("A/"+id, "hold", "x")
		}
		n.Permits(0, 4)
		w.ends(n.Drain(w.ctx), nil)
		w.Crash()
		n = w.Node()
		n.Permits(0, 4)
		w.ends(n.Session().Operator().SetLimit(w.ctx, "l", engine.Override{AtOnce: 1}), nil)
		n.Permits(1, 3)
		w.ends(n.Session().Operator().SetLimit(w.ctx, "l", engine.Override{}), nil)
		n.Permits(3, 1)
		w.Hear("at x", "at x", "at x")
	}},
	{"a crash does not raise a rate", func(w *World) {
		w.holders(engine.Limit{Name: "l", Rate: 1, Per: time.Hour})
		w.Open("x")
		w.Node().Ask("A/1", "hold", "x")
		w.Crash()
		w.view(w.Node().Tell("A/2", "hold", "x"), engine.StatusQueued, "waits for the limit l: at most 1 begin in 1h0m0s, 1 queued")
	}},
}
