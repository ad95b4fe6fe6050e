package enginetest

import (
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Join stores the continuation joined, which waits for all or any of some parts, as Pawl 0.10 did. A part is the name of a
// question, or a delegate such as "B/x.work", whose name and argument are the id of its actor.
func (s *Scene) Join(all bool, within time.Duration, parts ...string) dispatch.Result {
	id, j := s.attempt.Session().NewID(), &engine.Join{All: all, Total: len(parts)}
	for i, part := range parts {
		to, method, delegated := strings.Cut(part, ".")
		if !delegated {
			q, err := s.attempt.Ask(s.attempt, part, nil, nil, 0)
			if err != nil {
				return dispatch.Result{Failure: engine.FailureOf(err)}
			}
			j.Questions = append(j.Questions, engine.Part{ID: q.ID(), Name: part, Index: i})
			continue
		}
		_, name, _ := strings.Cut(to, "/")
		call := parse(to, method, name)
		call.Within = within
		told, err := s.attempt.Tell(s.attempt, call)
		if err != nil {
			return dispatch.Result{Failure: engine.FailureOf(err)}
		}
		s.attempt.Held()[len(j.Delegates)].Delegation = &engine.Delegation{For: s.attempt.ID(), Join: id, Name: name, Index: i, Any: !all}
		j.Delegates = append(j.Delegates, told)
	}
	if s.attempt.Self().ID == "slow" {
		s.Pass("joining")
	}
	return s.continuation("joined", &engine.After{Question: id, Join: j})
}

// Joiners adds the methods A.all and A.any, which wait for the parts in their argument and return "name=answer" for each,
// and methods of B for delegates: work passes the gate of its actor's id, and ask waits for a question.
func (w *World) Joiners() {
	w.On("A.all", func(s *Scene) dispatch.Result { return s.Join(true, 0, strings.Fields(s.arg)...) })
	w.On("A.any", func(s *Scene) dispatch.Result { return s.Join(false, 0, strings.Fields(s.arg)...) })
	w.On("A.say", sayArg)
	w.On("A.joined", func(s *Scene) dispatch.Result {
		after := s.attempt.Request().After
		all := []engine.Answered{{Name: after.Name, Outcome: engine.Outcome{Value: []byte(s.arg), Failure: after.Failure}}}
		if after.Join.All {
			all, _ = engine.DecodeAnswers([]byte(s.arg))
		}
		var texts []string
		for _, a := range all {
			texts = append(texts, a.Name+"="+text(&a.Outcome))
		}
		return value(strings.Join(texts, " "))
	})
	w.On("B.echo", func(s *Scene) dispatch.Result { return value(s.arg) })
	w.On("B.work", func(s *Scene) dispatch.Result { s.Pass(s.arg); return value(s.arg) })
	w.On("B.fail", func(*Scene) dispatch.Result { return failure("no") })
	w.On("B.onward", func(s *Scene) dispatch.Result { return tail("B/next", "echo", s.arg+"!") })
	w.On("B.ask", func(s *Scene) dispatch.Result { return s.OnAnswer("decided", 0) })
	w.On("B.decided", func(s *Scene) dispatch.Result {
		return dispatch.Result{Value: []byte(s.arg), Failure: s.attempt.Request().After.Failure}
	})
}

// Joining waits until an invocation waits for many, of which so many have answered.
func (n *Node) Joining(id engine.ID, answered int) engine.Info {
	n.w.Helper()
	in := n.w.shown(n, id, func(in *engine.Info) bool { return in.Tally != nil && in.Tally.Answered == answered })
	n.w.ends(n.Session().Wait(n.w.ctx, n.Session().Last()), nil)
	return in
}

// answer answers the question of an actor, as soon as that is open.
func (n *Node) answer(actor, name, answer string) {
	n.w.Helper()
	n.w.Until(func() bool {
		return engine.ReplyByName(n.w.ctx, n.Session().Operator(), parse(actor, "", "").To, name, []byte(answer)) == nil
	})
}

func joiner(w *World) *Node {
	w.Joiners()
	return w.Node()
}

var joins = []test{
	{"all answers come in the given order, over crashes, and the actor is free meanwhile", func(w *World) {
		n := joiner(w)
		id := n.Tell("A/a", "all", "B/x.ask boss B/y.fail B/z.onward legal")
		in := n.Joining(id, 2)
		w.gives(in.Why, "waits: 2 of 5 answered, 1 with an error")
		w.gives(in.Tally.Failures[0].Name+in.Tally.Open[0].Name+in.Tally.Open[2].Name, "ybossx")
		x, err := n.Session().Operator().Invocation(w.ctx, in.Tally.Open[2].Delegate)
		w.ends(err, nil)
		w.gives(x.Request.Delegation.For.String(), id.String())
		n.Ask("A/a", "say", "free")
		n.answer("A/a", "legal", "fine")
		w.Crash()
		n = w.Node()
		n.Joining(id, 3)
		n.answer("B/x", "q", "done")
		w.Crash()
		n = w.Node()
		n.Joining(id, 4)
		n.open(1)
		w.ends(n.reply(in.Request.After.Question, "[]"), engine.ErrNotFound)
		n.offerTo("boss", "yes", "")
		w.gives(w.Wait(n.Attach(id)), "x=done boss=yes y=!no z=z! legal=fine")
		st, err := n.Session().Operator().Stats(w.ctx)
		if err != nil || st.Parked+st.Questions > 0 {
			w.Errorf("at the end: %+v, %v", st, err)
		}
	}},
	{"answers that come before the end of the step count", func(w *World) {
		n := joiner(w)
		p := n.Start("A/slow", "any", "B/x.ask boss legal")
		w.Hear("at joining")
		n.answer("A/slow", "legal", "first")
		n.answer("A/slow", "boss", "second")
		w.Open("joining")
		w.gives(w.Wait(p), "legal=first")
		w.Until(func() bool { st, _ := n.Session().Operator().Stats(w.ctx); return st.InFlow+st.Questions == 0 })
	}},
	{"the first answer withdraws the other questions, and cancels the other delegates", func(w *World) {
		n := joiner(w)
		p := n.Start("A/a", "any", "B/x.ask B/y.work boss")
		loser := n.Joining(p.ID(), 0).Tally.Open[1].Delegate
		n.Asleep(loser)
		w.Open("y")
		w.gives(w.Wait(p), "y=y")
		n.reaches(loser, engine.StatusCanceled)
		n.open(0)
	}},
	{"a wait for any takes one offer, the oldest", func(w *World) {
		n := joiner(w)
		n.offerTo("paid", "1", "")
		n.offerTo("refused", "2", "")
		w.gives(n.Ask("A/a", "any", "refused paid"), "paid=1")
		n.unused("2")
	}},
	{"a cancel reaches questions and delegates, and the step gets what there is", func(w *World) {
		n := joiner(w)
		id := n.Tell("A/a", "all", "B/x.echo B/y.ask boss legal")
		n.Asleep(n.Joining(id, 1).Tally.Open[2].Delegate)
		holders, err := n.Session().Operator().Holders(w.ctx, engine.Actor{Type: "A", ID: "a"})
		w.ends(err, nil)
		n.Cancel(holders...)
		w.Crash()
		n = w.Node()
		w.gives(w.Wait(n.Attach(id)), "x=x y=!canceled boss=!canceled legal=!canceled")
		n.open(0)
	}},
	{"a cancel ends the delegates that wait in a line, and lets the running one end", func(w *World) {
		n := joiner(w)
		p := n.Start("A/a", "all", strings.Repeat("B/x.work ", 12))
		w.Hear("at x")
		n.Joining(p.ID(), 0)
		n.Cancel(p.ID())
		n.Joining(p.ID(), 11)
		w.Open("x")
		w.gives(w.Wait(p), "x=x"+strings.Repeat(" x=!canceled", 11))
	}},
	{"a cancel that comes before the wait reaches its delegates", func(w *World) {
		n := joiner(w)
		p := n.Start("A/slow", "all", "B/x.ask")
		w.Hear("at joining")
		n.Cancel(p.ID())
		w.Open("joining")
		w.gives(w.Wait(p), "x=!canceled")
	}},
	{"an operator's cancel and a purge end the wait, and cancel its delegates", func(w *World) {
		n := joiner(w)
		op := n.Session().Operator()
		a, b := n.Start("A/a", "all", "B/x.ask"), n.Start("A/b", "all", "B/y.ask")
		x, y := n.Joining(a.ID(), 0).Tally.Open[0].Delegate, n.Joining(b.ID(), 0).Tally.Open[0].Delegate
		n.Asleep(x)
		n.Asleep(y)
		w.ends(op.Cancel(w.ctx, a.ID(), "", false), nil)
		w.Until(func() bool { return op.Purge(w.ctx, engine.Actor{Type: "A", ID: "b"}) == nil })
		w.gives(w.Wait(a)+w.Wait(b), "!canceled!canceled")
		n.reaches(x, engine.StatusCanceled)
		n.reaches(y, engine.StatusCanceled)
	}},
	{"a parked delegate answers once", func(w *World) {
		w.On("B.stuck", func(s *Scene) dispatch.Result {
			if s.attempt.Number() == 1 {
				s.Act("work", func() string { return "" })
				_ = s.attempt.Fault("work", engine.ErrBadPayload)
			}
			return value("resumed")
		})
		n := joiner(w)
		p := n.Start("A/a", "all", "B/x.stuck B/y.ask")
		stuck := n.Joining(p.ID(), 1).Tally.Failures[0].Delegate
		w.ends(n.Session().Operator().Resume(w.ctx, stuck), nil)
		n.reaches(stuck, engine.StatusDone)
		n.answer("B/y", "q", "done")
		w.gives(w.Wait(p), "x=!parked y=done")
	}},
	{"a delegate has a deadline", func(w *World) {
		w.On("A.hurry", func(s *Scene) dispatch.Result { return s.Join(false, 50*time.Millisecond, "B/x.ask") })
		w.gives(joiner(w).Ask("A/a", "hurry", ""), "x=!canceled")
	}},
	{"a method cannot delegate", func(w *World) {
		w.On("A.forget", func(s *Scene) dispatch.Result {
			_, err := s.attempt.Delegate(s.attempt, "x", parse("A/b", "say", "left"))
			return dispatch.Result{Failure: engine.FailureOf(err)}
		})
		n := joiner(w)
		w.gives(n.Ask("A/a", "forget", ""), "!bad_method")
		n.Ask("A/b", "say", "last")
		w.Expect("last")
	}},
	{"a delegate that needs the actor of a waiting caller is a deadlock", func(w *World) {
		w.On("M.main", func(s *Scene) dispatch.Result { return value(s.Call("A/a", "all", s.arg)) })
		w.On("M.say", sayArg)
		w.On("B.back", func(s *Scene) dispatch.Result { return value(s.Call("M/m", "say", "never")) })
		n := joiner(w)
		w.gives(n.Ask("M/m", "main", "B/x.echo"), "x=x")
		w.gives(n.Ask("M/m", "main", "B/x.back"), "x=!deadlock")
	}},
}
