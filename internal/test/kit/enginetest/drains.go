package enginetest

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// drainsWith drains a worker, and calls meanwhile when the drain has begun.
func (w *World) drainsWith(n *Node, meanwhile func()) {
	now, cancel := context.WithCancel(w.ctx)
	cancel()
	w.ends(n.Drain(now), context.Canceled)
	meanwhile()
	w.ends(n.Drain(w.ctx), nil)
}

// slowlyDraining returns a worker that cannot end its drain before the gate "slow" opens.
func (w *World) slowlyDraining(types ...string) *Node {
	w.On("Slow.work", func(s *Scene) dispatch.Result {
		return value(s.Act("work", func() string { s.Pass("slow"); return "" }))
	})
	n := w.Node(append(types, "Slow")...)
	n.Tell("Slow/s", "work", "")
	w.Hear("at slow")
	return n
}

// sayHost returns the name of its worker.
func sayHost(s *Scene) dispatch.Result { return value(s.Node.name) }

var drains = []test{
	{"an idle actor leaves a draining component with its next call, as soon as another component is up", func(w *World) {
		w.On("A.host", sayHost)
		old := w.slowlyDraining("A")
		w.gives(old.Ask("A/a", "host", ""), "node1")
		w.drainsWith(old, func() {
			early := old.Start("A/a", "host", "")
			next := w.Node("A")
			w.gives(w.Wait(early)+next.Ask("A/b", "host", "")+next.Ask("A/c", "host", ""), "node2node2node2")
			w.Open("slow")
		})
		w.Times("at slow", 1)
	}},
	{"a method moves when its action has ended, and the requests behind it follow", func(w *World) {
		w.On("A.host", sayHost)
		w.On("A.main", func(s *Scene) dispatch.Result {
			first := s.Act("first", func() string { s.Pass("first"); return s.Node.name })
			return value(first + s.Act("second", func() string { return s.Node.name }))
		})
		old := w.slowlyDraining("A")
		main, behind := old.Start("A/a", "main", ""), old.Start("A/a", "host", "")
		w.Hear("at first")
		w.Node("A")
		w.drainsWith(old, func() {
			w.Open("first")
			w.gives(w.Wait(main)+" "+w.Wait(behind), "node1node2 node2")
			w.Open("slow")
		})
		w.Times("at first", 1)
	}},
	{"a method that has made a call moves, and does not repeat the call", func(w *World) {
		w.On("B.say", sayArg)
		w.On("A.main", func(s *Scene) dispatch.Result {
			s.Call("B/b", "say", "called")
			s.Act("first", func() string { s.Pass("first"); return "" })
			return value(s.Act("second", func() string { return s.Node.name }))
		})
		old := w.slowlyDraining("A", "B")
		main := old.Start("A/a", "main", "")
		w.Hear("at first")
		w.Node("A", "B")
		w.drainsWith(old, func() {
			w.Open("first")
			w.gives(w.Wait(main), "node2")
			w.Open("slow")
		})
		w.Times("called", 1)
	}},
	{"a run that waits for a call elsewhere moves, and the call goes on", func(w *World) {
		w.On("B.busy", func(s *Scene) dispatch.Result { s.Pass("busy"); return value("answered ") })
		w.On(flow, func(s *Scene) dispatch.Result {
			got := s.Call("B/b", "busy", "")
			return value(got + s.Act("last", func() string { return s.Node.name }))
		})
		old, client := w.slowlyDraining("A"), w.Node("B")
		run := client.Start("A/a", engine.WorkflowMethod, "")
		w.Hear("at busy")
		w.Node("A")
		w.drainsWith(old, func() {
			w.shown(client, run.ID(), func(in *engine.Info) bool { return in.Worker == "node3" })
			w.Open("busy")
			w.gives(w.Wait(run), "answered node3")
			w.Open("slow")
		})
		w.Times("at busy", 1)
	}},
	{"a run that waits for a call does not hold up the drain of its only host", func(w *World) {
		w.On("B.busy", func(s *Scene) dispatch.Result { s.Pass("busy"); return value("answered") })
		w.On(flow, func(s *Scene) dispatch.Result { return value(s.Call("B/b", "busy", "")) })
		old, client := w.Node("A"), w.Node("B")
		run := client.Start("A/a", engine.WorkflowMethod, "")
		w.Hear("at busy")
		w.ends(old.Drain(w.ctx), nil)
		w.ends(old.Close(w.ctx), nil)
		w.Node("A")
		w.Open("busy")
		w.gives(w.Wait(run), "answered")
		w.Times("at busy", 1)
	}},
}
