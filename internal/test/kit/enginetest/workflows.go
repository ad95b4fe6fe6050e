package enginetest

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// flow is the script of the workflow A, whose run A/a takes the offers of Node.Offer.
const flow = "A." + engine.WorkflowMethod

// sleep lets a run sleep for an hour, and returns the error of that.
func (s *Scene) sleep(name string) string {
	q, err := s.attempt.Run().Sleep(s.attempt, name, time.Now().Add(time.Hour))
	return s.await(true, err, q)
}

// await waits in a run, unless err is set, and returns the answers with their names.
func (s *Scene) await(all bool, err error, parts ...*dispatch.Question) string {
	var answers []engine.Answered
	if err == nil {
		answers, _, err = s.attempt.Run().Await(s.attempt, &dispatch.Join{All: all, Parts: parts})
	}
	if err != nil {
		return "?" + string(engine.CodeOf(err)) + " "
	}
	var got strings.Builder
	for i := range answers {
		got.WriteString(answers[i].Name + "=" + text(&answers[i].Outcome) + " ")
	}
	return got.String()
}

// AwaitInMemory is the script of a run that stays in memory, and waits for the question q in two waits at once.
func AwaitInMemory(s *Scene) dispatch.Result {
	run, answers := s.attempt.Run(), make(chan string, 2)
	var got []string
	run.Main(func() {
		one, err1 := s.attempt.Ask(s.attempt, "q", nil, nil, 0)
		two, err2 := s.attempt.Ask(s.attempt, "q", nil, nil, 0)
		go func() { answers <- s.await(true, err1, one) }()
		go func() { answers <- s.await(true, err2, two) }()
		got = []string{<-answers, <-answers}
		slices.Sort(got)
	})
	return value(strings.Join(got, ""))
}

// AwaitTimeUp is the script of a run that lets a question lose against a sleep, behind the gate "race".
func AwaitTimeUp(s *Scene) dispatch.Result {
	nap, err1 := s.attempt.Run().Sleep(s.attempt, "nap", time.Now())
	q, err2 := s.attempt.Ask(s.attempt, "q", nil, nil, 0)
	s.Pass("race")
	return value(s.await(false, errors.Join(err1, err2), q, nap))
}

// Waiting returns when a run is shown with a number of waits.
func (w *World) Waiting(n *Node, id engine.ID, waits int) {
	w.Helper()
	w.shown(n, id, func(in *engine.Info) bool { return len(in.Waits) == waits })
}

// echo says its argument, and returns it.
func echo(s *Scene) dispatch.Result {
	s.Say("%s", s.arg)
	return value(s.arg)
}

// suspended waits until a run is on disk for a reason.
func (w *World) suspended(n *Node, id engine.ID, why string) engine.Info {
	w.Helper()
	return w.shown(n, id, func(in *engine.Info) bool { return in.Worker == "" && strings.Contains(in.Why, why) })
}

var workflows = []test{
	{"a run waits on disk for a sleep, a try and an offer, over restarts", func(w *World) {
		w.On("B.say", echo)
		w.On(flow, func(s *Scene) dispatch.Result {
			got := s.Act("mail", s.says("mailed")) + s.Call("B/b", "say", "called") + " "
			s.Tell("B/b", "say", "told")
			got += s.sleep("nap") + s.failing(&dispatch.Backoff{First: time.Hour, Attempts: 2})[:5] + " "
			for range 2 {
				q, err := s.attempt.AskForWait(s.attempt, "q", nil, nil, 0)
				got += s.await(true, err, q) //nolint:modernize // a few rounds
			}
			return value(got + s.arg)
		})
		n := w.Node()
		id := n.Tell("A/a", engine.WorkflowMethod, "first")
		n.Offer("1", "")
		for _, why := range []string{"(nap)", "attempt 2 at"} {
			w.suspended(n, id, why)
			n = w.restart(n)
			if in := w.suspended(n, id, why); in.Attempts != 1 || in.Lost != 0 {
				w.Errorf("after a crash: %+v", in)
			}
			w.tryNow(n, id)
		}
		w.suspended(n, id, "waits for q")
		second := n.Start("A/a", engine.WorkflowMethod, "second")
		n.Offer("2", "")
		const want = "mailedcalled nap= !give q=1 q=2 first"
		w.gives(w.Wait(second), want)
		w.gives(w.restart(n).Ask("A/a", engine.WorkflowMethod, "third"), want)
		for _, once := range []string{"mailed", "called", "told", "try 1", "try 2"} {
			w.Times(once, 1)
		}
	}},
	{"a run waits for its delegates, and a later attempt finds which one was first", func(w *World) {
		w.On("B.say", echo)
		w.On("B.ask", func(s *Scene) dispatch.Result { return s.OnAnswer("say", 0) })
		w.On(flow, func(s *Scene) dispatch.Result {
			delegate := func(name, method string) *dispatch.Question {
				q, _ := s.attempt.Delegate(s.attempt, name, parse("B/"+name, method, name))
				return q
			}
			got := s.await(true, nil, delegate("x", "say"), delegate("y", "say"))
			q, err := s.attempt.Ask(s.attempt, "q", nil, nil, 0)
			if err != nil {
				return failure(err.Error())
			}
			got += s.await(false, nil, q, delegate("never", "ask"), delegate("z", "say"))
			return value(got + s.sleep("nap"))
		})
		n := w.Node()
		id := n.Tell("A/a", engine.WorkflowMethod, "")
		w.suspended(n, id, "(nap)")
		n.answer("A/a", "q", "late")
		w.suspended(n, id, "(nap)")
		n = w.restart(n)
		w.suspended(n, id, "(nap)")
		w.tryNow(n, id)
		w.gives(w.Wait(n.Attach(id)), "x=x y=y z=z nap= ")
		for _, once := range []string{"x", "y", "z"} {
			w.Times(once, 1)
		}
	}},
	{"a run that waits in memory is shown, woken and purged, and a crash loses no attempt of it", func(w *World) {
		w.linger = 24 * time.Hour
		w.On(flow, func(s *Scene) dispatch.Result { return value(s.sleep("nap") + s.sleep("night")) })
		n := w.Node()
		id := n.Tell("A/a", engine.WorkflowMethod, "")
		sleeps := func(name string) {
			in := w.shown(n, id, func(in *engine.Info) bool { return len(in.Waits) == 1 && in.Waits[0].Name == name })
			if in.Status != engine.StatusWaiting || in.Attempts != 1 || in.Lost != 0 {
				w.Errorf("in the sleep %s: %+v", name, in)
			}
		}
		sleeps("nap")
		w.tryNow(n, id)
		sleeps("night")
		w.ends(n.Session().Operator().Purge(w.ctx, engine.Actor{Type: "A", ID: "a"}), nil)
		n.Tell("A/a", engine.WorkflowMethod, "")
		sleeps("nap")
		n.Offer("commits the records before it", "")
		n = w.restart(n)
		sleeps("nap")
	}},
	{"an answer that a run has not received outlasts its tail call, and restarts", func(w *World) {
		w.On(flow, func(s *Scene) dispatch.Result {
			if s.arg == "first" {
				_, _ = s.attempt.Ask(s.attempt, "q", nil, nil, 0)
				s.sleep("nap")
				return dispatch.Result{Tail: &dispatch.Tail{To: s.attempt.Self(), Method: engine.WorkflowMethod}}
			}
			got := s.sleep("night")
			q, err := s.attempt.Ask(s.attempt, "q", nil, nil, 0)
			return value(got + s.await(true, err, q))
		})
		n := w.Node()
		id := n.Tell("A/a", engine.WorkflowMethod, "first")
		w.suspended(n, id, "(nap)")
		n.answer("A/a", "q", "early")
		n.Offer("late", "key")
		for _, why := range []string{"(nap)", "(night)"} {
			w.suspended(n, id, why)
			n = w.restart(n)
			w.suspended(n, id, why)
			w.tryNow(n, id)
		}
		w.gives(w.Wait(n.Attach(id)), "night= q=early ")
		late := engine.Offer{Actor: engine.Actor{Type: "A", ID: "a"}, Name: "q", Key: "key", UnlessEnded: true}
		w.ends(n.Worker.Offer(w.ctx, dispatch.Offer{Offer: late}), engine.ErrNotFound)
	}},
	{"a cancel wakes a run, and a purge ends it and frees its id", func(w *World) {
		w.On(flow, func(s *Scene) dispatch.Result { return value(s.sleep("nap") + s.arg) })
		n := w.Node()
		id := n.Tell("A/a", engine.WorkflowMethod, "purged")
		w.suspended(n, id, "(nap)")
		w.ends(n.Session().Operator().Purge(w.ctx, engine.Actor{Type: "A", ID: "a"}), nil)
		n.Tell("A/a", engine.WorkflowMethod, "canceled")
		w.suspended(n, id, "(nap)")
		n = w.restart(n)
		n.Cancel(id)
		w.gives(w.Wait(n.Attach(id)), "?canceled canceled")
	}},
}
