package enginetest

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// deferring returns a test of a chain that defers twice, has an undo, and stops in its next step,
// with a request queued behind it. End ends it. The events must then be those of want.
func deferring(end func(w *World, host *Node, id engine.ID), want ...string) func(*World) {
	return func(w *World) {
		w.On("A.say", sayArg)
		w.On("A.ended", func(s *Scene) dispatch.Result {
			how := "ended well"
			if f := s.attempt.Request().After.Failure; f != nil {
				how = "ended " + text(&engine.Outcome{Failure: f})
			}
			return value(s.Act("tidy", s.says(how)))
		})
		w.On("A.main", func(s *Scene) dispatch.Result {
			s.ends(s.attempt.Defer(s.attempt, "ended"), nil)
			s.Act("charge", s.Arg, parse("A/a", "say", "refund"))
			return tail("A/a", "next", "")
		})
		w.On("A.next", func(s *Scene) dispatch.Result {
			if s.attempt.Defer(s.attempt, "ended") != nil || !s.Pass("next") {
				return failure("fenced")
			}
			if s.Act("ship", s.Arg) != "" {
				return dispatch.Result{Failure: engine.FailureOf(s.attempt.Canceled())}
			}
			return value("")
		})
		n := w.Node()
		id := n.Tell("A/a", "main", "")
		n.Tell("A/a", "say", "queued")
		w.Hear("at next")
		end(w, n, id)
		w.Hear(want...)
		w.Node().Ask("A/a", "say", "last")
		w.Expect(append(want, "last")...)
	}
}

var defers = []test{
	{"a deferred method runs once after a value, before the next request", deferring(func(w *World, _ *Node, _ engine.ID) {
		w.Open("next")
	}, "at next", "ended well", "queued")},
	{"also after a crash", deferring(func(w *World, _ *Node, _ engine.ID) {
		w.Crash()
		w.Node()
		w.Open("next")
	}, "at next", "at next", "ended well", "queued")},
	{"after a cancel it follows the undos, and has actions", deferring(func(w *World, n *Node, id engine.ID) {
		n.Cancel(id)
		n.Ask("A/other", "say", "heard")
		w.Open("next")
	}, "at next", "heard", "refund", "ended !canceled", "queued")},
	{"it runs after an operator's answer", deferring(func(w *World, n *Node, id engine.ID) {
		w.ends(n.Session().Operator().Answer(w.ctx, id, &engine.Outcome{}), nil)
		w.Open("next")
	}, "at next", "ended well", "queued")},
	{"and after a cancel by force, before the next request too", deferring(func(w *World, n *Node, id engine.ID) {
		w.ends(n.Session().Operator().Cancel(w.ctx, id, "", true), nil)
	}, "at next", "refund", "ended !canceled", "queued")},
	{"a cancel does not reach it, also in a cancelled caller", func(w *World) {
		w.On("A.main", func(s *Scene) dispatch.Result { return value(s.CallOnce("take", "A/a", "take", "")) })
		w.On("A.take", func(s *Scene) dispatch.Result {
			s.ends(s.attempt.Defer(s.attempt, "ended"), nil)
			return s.Linger("take", "taken")
		})
		w.On("A.ended", func(s *Scene) dispatch.Result {
			s.Pass("ended")
			return value(s.Act("tidy", s.says("tidied")))
		})
		n := w.Node()
		p := n.Start("A/a", "main", "")
		w.Hear("at take")
		n.Cancel(p.ID())
		w.Hear("at ended")
		in, err := n.Session().Operator().Invocation(w.ctx, p.ID())
		w.ends(err, nil)
		n.Cancel(append(in.Callees, p.ID())...)
		w.Open("ended")
		w.gives(w.Wait(p), "taken")
		w.Expect("at take", "at ended", "tidied")
	}},
}
