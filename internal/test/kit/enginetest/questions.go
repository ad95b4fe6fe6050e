package enginetest

import (
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// OnAnswer asks the question "q", passes gates, and stores a continuation for the answer, as Pawl 0.10 did.
func (s *Scene) OnAnswer(method string, within time.Duration, gates ...string) dispatch.Result {
	q, err := s.attempt.Ask(s.attempt, "q", []byte(s.arg), nil, within)
	if err != nil {
		return failure(err.Error())
	}
	for _, name := range gates {
		s.Pass(name)
	}
	return s.continuation(method, &engine.After{Question: q.ID(), Name: q.Name()})
}

// continuation ends a step as no SDK can any more. The scenes with it check that such stored steps still get their answers.
func (s *Scene) continuation(method string, after *engine.After) dispatch.Result {
	return dispatch.Result{Tail: &dispatch.Tail{To: s.attempt.Self(), Method: method, Release: true, After: after}}
}

// AwaitAnswer is a script that asks the question "q", says "asked", and returns the answer.
func AwaitAnswer(s *Scene) dispatch.Result {
	q, err := s.attempt.Ask(s.attempt, "q", nil, nil, 0)
	if err != nil {
		return failure(err.Error())
	}
	s.Say("asked")
	o, err := q.Wait(s.attempt)
	if err != nil {
		return failure(err.Error())
	}
	return value(text(o))
}

// Asleep waits until it is committed that an invocation's next step waits for a question, and
// returns that question.
func (n *Node) Asleep(id engine.ID) engine.ID {
	var in engine.Info
	n.w.Until(func() bool {
		in, _ = n.Session().Operator().Invocation(n.w.ctx, id)
		return in.Question != nil
	})
	n.w.ends(n.Session().Wait(n.w.ctx, n.Session().Last()), nil)
	return in.Question.ID
}

// open returns the open questions, of which there must be so many.
func (n *Node) open(want int) (all []engine.Ask) {
	n.w.Helper()
	op := n.Session().Operator()
	for q := (engine.AskQuery{Limit: 2}); ; {
		page, next, err := op.Questions(n.w.ctx, q)
		n.w.ends(err, nil)
		if all, q.From = append(all, page...), next; next == "" {
			break
		}
	}
	if st, err := op.Stats(n.w.ctx); len(all) != want || st.Questions != want {
		n.w.Fatalf("open questions: %v, counted %d, %v; want %d", all, st.Questions, err, want)
	}
	return all
}

func (n *Node) reply(q engine.ID, answer string) error {
	return n.Session().Operator().Reply(n.w.ctx, q, []byte(answer))
}

// asker starts a worker whose method A.ask acts with an undo, asks, and ends with the answer.
func asker(w *World, within time.Duration, gates ...string) *Node {
	w.On("A.say", sayArg)
	w.On("B.say", sayArg)
	w.On("A.ask", func(s *Scene) dispatch.Result {
		s.Act("charge", s.says("charged"), parse("B/b", "say", "refund"))
		return s.OnAnswer("decided", within, gates...)
	})
	w.On("A.decided", func(s *Scene) dispatch.Result {
		return dispatch.Result{Value: []byte(s.arg), Failure: s.attempt.Request().After.Failure}
	})
	return w.Node()
}

var questions = []test{
	{"the actor is free, the key holds, and the first answer counts, over crashes", func(w *World) {
		n, call := asker(w, 0), parse("A/a", "ask", "subject")
		call.Key = "k"
		p, err := n.Go(w.ctx, call)
		w.ends(err, nil)
		q := n.Asleep(p.ID())
		n.Ask("A/a", "say", "free")
		w.Crash()
		n = w.Node()
		w.gives(string(n.open(1)[0].Subject), "subject")
		p, err = n.Go(w.ctx, call)
		w.ends(err, nil)
		attached := w.Node().Attach(p.ID())
		w.ends(n.reply(q, "yes"), nil)
		w.gives(w.Wait(p)+w.Wait(attached), "yesyes")
		w.Crash()
		n = w.Node()
		w.ends(n.reply(q, "yes"), nil)
		w.ends(n.reply(q, "no"), engine.ErrAnswered)
		w.ends(n.reply(q.Again(), "no"), engine.ErrNotFound)
		n.open(0)
		w.Expect("charged", "free")
	}},
	{"a retry finds its question, and an early answer", func(w *World) {
		n := asker(w, 0, "asked")
		id := n.Tell("A/a", "ask", "")
		w.Hear("at asked")
		n.Kill()
		n = w.Node()
		w.Hear("at asked", "at asked")
		w.ends(n.reply(n.open(1)[0].ID, "early"), nil)
		w.Open("asked")
		w.gives(w.Wait(n.Attach(id)), "early")
	}},
	{"a question expires", func(w *World) {
		n := asker(w, 50*time.Millisecond)
		w.gives(n.Ask("A/a", "ask", ""), "!expired")
		w.Hear("refund")
		n.open(0)
	}},
	{"waiting invocations are listed, and a cancel and a purge end them", func(w *World) {
		n := asker(w, time.Hour)
		op := n.Session().Operator()
		var waits []*dispatch.Wait
		var want, got []engine.ID
		for _, to := range []string{"A/a", "A/b", "A/b"} {
			p := n.Start(to, "ask", "")
			n.Asleep(p.ID())
			done := n.Start(to, "say", "")
			w.Wait(done)
			waits, want = append(waits, p), append(want, p.ID(), done.ID())
		}
		q := engine.Query{Limit: 1}
		for range 7 {
			for in, err := range op.Invocations(w.ctx, q) {
				w.ends(err, nil)
				got, q.Behind = slices.Insert(got, 0, in.Request.ID), in.Cursor
			}
		}
		w.gives(fmt.Sprint(got), fmt.Sprint(want))
		first, b := n.open(3)[0], engine.Actor{Type: "A", ID: "b"}
		w.ends(engine.ReplyByName(w.ctx, op, b, "q", nil), engine.ErrKeyReused)
		w.ends(op.Cancel(w.ctx, first.Invocation, "", false), nil)
		w.ends(n.reply(first.ID, "late"), engine.ErrNotFound)
		n.open(2)
		w.Until(func() bool { return op.Purge(w.ctx, b) == nil })
		for _, p := range waits {
			w.gives(w.Wait(p), "!canceled")
		}
		w.Hear("refund", "refund", "refund")
		n.open(0)
	}},
	{"a caller is not retried while its callee waits for an answer", func(w *World) {
		w.On("M.main", func(s *Scene) dispatch.Result { s.Say("main"); return value(s.CallOnce("ask", "A/a", "ask", "")) })
		n := asker(w, 0, "asked")
		id := n.Tell("M/m", "main", "")
		w.Open("asked")
		w.Hear("at asked")
		q := n.Asleep(n.open(1)[0].Invocation)
		w.Crash()
		n = w.Node()
		n.Ask("A/a", "say", "free")
		w.Times("main", 1)
		w.ends(n.reply(q, "yes"), nil)
		w.gives(w.Wait(n.Attach(id)), "yes")
	}},
	{"a method waits for its answer, or for a cancel", func(w *World) {
		w.On("A.wait", AwaitAnswer)
		n := w.Node()
		a, b := n.Start("A/a", "wait", ""), n.Start("A/b", "wait", "")
		w.Hear("asked", "asked")
		w.ends(n.reply(n.open(2)[0].ID, "yes"), nil)
		w.ends(n.Session().Operator().Cancel(w.ctx, b.ID(), "", false), nil)
		w.gives(w.Wait(a)+w.Wait(b), "yes!canceled")
		n.open(0)
	}},
}
