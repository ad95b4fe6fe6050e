package enginetest

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// sayArg is a script that says its argument.
func sayArg(s *Scene) dispatch.Result { s.Say("%s", s.arg); return value("") }

// saga returns a test of an invocation that charges and reserves, and stops in its next step. End
// ends it. Refunds is how often each undo must then have run.
func saga(refunds int, end func(w *World, host *Node, op engine.Operator, id engine.ID)) func(*World) {
	return func(w *World) {
		w.Type("A", dispatch.Type{MaxAttempts: 1})
		w.On("B.say", sayArg)
		w.On("B.refuse", func(*Scene) dispatch.Result { return failure("no") })
		w.On("A.main", func(s *Scene) dispatch.Result {
			s.Act("charge", s.says("charged"), parse("B/b", "say", "refund"))
			s.Act("refused", s.says("no"), parse("B/b", "say", "wrong"))
			for method, undo := range map[string]string{"say": "release", "refuse": "wrong"} {
				c := parse("B/b", method, "reserved")
				c.Once, c.Undo = method, new(parse("B/b", "say", undo))
				s.call(c)
			}
			return tail("A/a", "next", "")
		})
		w.On("A.next", func(s *Scene) dispatch.Result { s.Pass("next"); return failure("late") })
		client, host := w.Node("B"), w.Node("A")
		id := client.Tell("A/a", "main", "")
		w.Hear("at next")
		end(w, host, client.Session().Operator(), id)
		n := w.Node("B")
		w.Wait(n.Attach(id))
		n.Ask("B/b", "say", "last")
		w.Times("refund", refunds)
		w.Times("release", refunds)
		if w.Times("wrong", 0); refunds > 0 {
			w.Before("release", "refund")
		}
		w.ends(n.Session().Operator().Resume(w.ctx, id), engine.ErrNotFound)
	}
}

var undos = []test{
	{"an error in a later step sends the undos", saga(1, func(w *World, _ *Node, _ engine.Operator, _ engine.ID) { w.Open("next") })},
	{"so does a cancel", saga(1, func(w *World, _ *Node, op engine.Operator, id engine.ID) {
		w.ends(op.Cancel(w.ctx, id, "", false), nil)
		w.Open("next")
	})},
	{"so does a cancel by force", saga(1, func(w *World, _ *Node, op engine.Operator, id engine.ID) {
		w.ends(op.Cancel(w.ctx, id, "", true), nil)
	})},
	{"so does a purge", saga(1, func(w *World, host *Node, op engine.Operator, _ engine.ID) {
		host.Kill()
		w.ends(op.Purge(w.ctx, engine.Actor{Type: "A", ID: "a"}), nil)
	})},
	{"so does a skip after a crash and parking", saga(1, func(w *World, _ *Node, _ engine.Operator, id engine.ID) {
		w.Crash()
		n := w.Node()
		w.gives(w.Wait(n.Attach(id)), "!parked")
		n.Ask("B/b", "say", "parked")
		w.Times("refund", 0)
		w.ends(n.Session().Operator().Skip(w.ctx, id), nil)
	})},
	{"a value drops them", saga(0, func(w *World, _ *Node, op engine.Operator, id engine.ID) {
		w.ends(op.Answer(w.ctx, id, &engine.Outcome{}), nil)
		w.Open("next")
	})},
	{"undos for the actor itself run before its next request, also after a crash", func(w *World) {
		w.On("A.say", sayArg)
		w.On("A.slow", func(s *Scene) dispatch.Result { s.Pass("slow"); return value("") })
		w.On("A.main", func(s *Scene) dispatch.Result {
			for _, undo := range []dispatch.Call{parse("A/a", "say", "1"), parse("A/a", "slow", "2"), parse("A/a", "say", "3")} {
				s.Act(string(undo.Payload), s.Arg, undo)
			}
			s.Pass("main")
			return failure("no")
		})
		n := w.Node()
		n.Tell("A/a", "main", "")
		next := n.Tell("A/a", "say", "next")
		w.Open("main")
		w.Hear("at slow")
		n.Ask("A/other", "say", "committed")
		w.Crash()
		w.Open("slow")
		w.Wait(w.Node().Attach(next))
		w.Before("3", "at slow")
		w.Before("at slow", "1")
		w.Before("1", "next")
	}},
	{"an undo for the actor of a caller is nested in that caller", func(w *World) {
		n, p := undoUnderCaller(w)
		next := n.Start("A/a", "say", "next")
		w.Open("undo")
		w.gives(w.Wait(p), "!no")
		w.Wait(next)
		w.Expect("at undo", "undone", "next")
	}},
	{"and survives its cancel by force", func(w *World) {
		n, p := undoUnderCaller(w)
		w.ends(n.Session().Operator().Cancel(w.ctx, p.ID(), "", true), nil)
		w.Hear("at undo", "at undo")
		w.Open("undo")
		n.Ask("A/a", "say", "next")
		w.Times("undone", 1)
	}},
	{"and its failure", func(w *World) {
		n, p := undoUnderCaller(w)
		n.Kill()
		n = w.Node()
		w.Hear("at undo", "at undo")
		w.Open("undo")
		w.gives(w.Wait(n.Attach(p.ID())), "!no")
		w.Hear("undone")
	}},
}

// undoUnderCaller begins a call whose callee fails, and returns when the callee's undo has begun on
// the caller's actor.
func undoUnderCaller(w *World) (*Node, *dispatch.Wait) {
	w.On("A.say", sayArg)
	w.On("A.main", func(s *Scene) dispatch.Result { return value(s.CallOnce("take", "B/b", "take", "")) })
	w.On("B.take", func(s *Scene) dispatch.Result { s.Act("take", s.Arg, parse("A/a", "undo", "")); return failure("no") })
	w.On("A.undo", func(s *Scene) dispatch.Result {
		if s.Pass("undo") {
			s.Say("undone")
		}
		return value("")
	})
	w.Node("B")
	n := w.Node("A")
	p := n.Start("A/a", "main", "")
	w.Hear("at undo")
	in, err := n.Session().Operator().Invocation(w.ctx, p.ID())
	w.ends(err, nil)
	w.gives(string(in.Status), "waiting")
	return n, p
}
