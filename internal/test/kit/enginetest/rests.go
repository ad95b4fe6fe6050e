package enginetest

import (
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// hourly is a policy whose attempts begin only when an operator says so.
var hourly = &dispatch.Backoff{First: time.Hour, Max: time.Hour, Attempts: 3}

// failing runs an action whose attempts get no answer, and returns its error.
func (s *Scene) failing(b *dispatch.Backoff) string {
	a, err := s.attempt.BeginAction(s.attempt, "charge", nil)
	if err != nil {
		return "?" + string(engine.CodeOf(err))
	}
	defer a.Close()
	o := a.Kept
	for o == nil {
		s.Say("try %d", a.AttemptNumber())
		a.Backoff = *b
		if o, err = a.Failed(s.attempt, fate.Ending{Kind: fate.Network}, &engine.Failure{Message: "503"}); err != nil {
			return "?" + string(engine.CodeOf(err))
		}
	}
	s.attempt.Tested(o.Failure.Steps())
	return text(o)
}

// shown waits until the description of an invocation passes a test, and returns it.
func (w *World) shown(n *Node, id engine.ID, ok func(*engine.Info) bool) (in engine.Info) {
	w.Helper()
	w.Until(func() bool {
		in, _ = n.Session().Operator().Invocation(w.ctx, id)
		return ok(&in)
	})
	return in
}

// rested waits until the code of an invocation does not run, after a number of failed attempts.
func (w *World) rested(n *Node, id engine.ID, attempts uint32) engine.Info {
	w.Helper()
	return w.shown(n, id, func(in *engine.Info) bool {
		return in.Attempts > 0 && in.Status != engine.StatusRunning && in.ActionAttempts == attempts && in.Began.IsZero()
	})
}

// restart makes all that is recorded durable, crashes, and starts a worker.
func (w *World) restart(n *Node) *Node {
	w.ends(n.Session().Operator().Unpause(w.ctx, engine.Actor{Type: "A", ID: "none"}), nil)
	w.ends(n.Session().Wait(w.ctx, n.Session().Last()), nil)
	w.Crash()
	return w.Node()
}

func (w *World) tryNow(n *Node, id engine.ID) {
	w.Helper()
	w.ends(n.Session().Operator().TryNow(w.ctx, id), nil)
}

var rests = []test{
	{"the count and the time of an action's tries outlast crashes, and so does giving up", func(w *World) {
		w.On("A.main", func(s *Scene) dispatch.Result {
			got := s.failing(hourly)
			s.Sync()
			s.Pass("given up")
			return value(got)
		})
		n := w.Node()
		id := n.Tell("A/a", "main", "")
		for attempt := uint32(1); attempt < 3; attempt++ {
			in := w.shown(n, id, func(in *engine.Info) bool { return in.ActionAttempts == attempt })
			if in.Status != engine.StatusRetrying || in.Action != "charge" || time.Until(in.NextAttempt) < 50*time.Minute || !strings.HasSuffix(in.Why, `"charge": 503`) {
				w.Errorf("%+v", in)
			}
			n = w.restart(n)
			if in = w.shown(n, id, func(in *engine.Info) bool { return !in.Began.IsZero() }); in.Lost != 0 || in.ActionAttempts != attempt {
				w.Errorf("after a crash: %+v", in)
			}
			w.tryNow(n, id)
		}
		w.Hear("at given up")
		w.ends(n.Session().Operator().TryNow(w.ctx, id), engine.ErrNotFound)
		w.Crash()
		w.Open("given up")
		w.gives(w.Wait(w.Node().Attach(id)), `!give up the action "charge" after try 3: 503`)
		w.Expect("try 1", "try 2", "try 3", "at given up", "at given up")
	}},
	{"the time of a method's next attempt outlasts a crash", func(w *World) {
		w.On("A.say", sayArg)
		w.On("A.main", func(s *Scene) dispatch.Result {
			if s.Say("attempt %d", s.attempt.Number()); s.attempt.Number() < 3 {
				return retry(time.Hour)
			}
			return value("done")
		})
		n := w.Node()
		id := n.Tell("A/a", "main", "")
		w.shown(n, id, func(in *engine.Info) bool { return in.LastError != nil })
		n = w.restart(n)
		n.Ask("A/b", "say", "other")
		w.Expect("attempt 1", "other")
		w.tryNow(n, id)
		w.shown(n, id, func(in *engine.Info) bool { return in.Attempts == 2 && time.Until(in.NextAttempt) > time.Minute })
		w.tryNow(n, id)
		w.gives(w.Wait(n.Attach(id)), "done")
	}},
	{"a rest keeps the actor, the errors and the keys, and counts for no bound", func(w *World) {
		w.sleepers = -1
		w.Type("A", dispatch.Type{Backoff: &dispatch.Backoff{Attempts: 2, First: time.Millisecond}, MaxAttempts: 1})
		w.On("A.say", sayArg)
		w.On("B.refuse", func(s *Scene) dispatch.Result { s.Say("called"); return failure("no") })
		w.On("A.main", func(s *Scene) dispatch.Result {
			s.Set("n", s.Get("n")+"+")
			got := s.Act("check", s.says("no")) + s.CallOnce("call", "B/b", "refuse", "") + s.failing(hourly)
			if s.attempt.Retry(nil, -1, true) == nil {
				return failure("the attempts are spent")
			}
			return value(s.Get("n") + got[:12]) // also when it rests
		})
		n := w.Node()
		id := n.Tell("A/a", "main", "")
		behind := n.Tell("A/a", "say", "behind")
		w.rested(n, id, 1)
		w.tryNow(n, id)
		w.rested(n, id, 2)
		n = w.restart(n)
		n.Ask("A/b", "say", "other")
		if in := w.rested(n, id, 2); in.Attempts != 2 || in.Lost != 0 {
			w.Errorf("after a crash: %+v", in)
		}
		w.tryNow(n, id)
		w.gives(w.Wait(n.Attach(id)), "+!no!no!give ")
		w.Wait(n.Attach(behind))
		w.Times("no", 1)
		w.Times("called", 1)
		w.Before("try 3", "behind")
	}},
	{"a cancel ends a rest, and the method can catch it", func(w *World) {
		w.sleepers = -1
		w.On("A.main", func(s *Scene) dispatch.Result { return value(s.failing(hourly)) })
		n := w.Node()
		ids := []engine.ID{n.Tell("A/a", "main", ""), n.Tell("A/b", "main", "")}
		for i, id := range ids {
			if w.rested(n, id, 1); i == 1 {
				n = w.restart(n)
			}
			n.Cancel(id)
			w.gives(w.Wait(n.Attach(id)), "?canceled")
		}
		w.Times("try 2", 0)
	}},
	{"an operator's cancel wakes a rest, and the method finds its results and cleans up", func(w *World) {
		w.sleepers = -1
		w.On("B.say", sayArg)
		w.On("A.main", func(s *Scene) dispatch.Result {
			seen := s.Act("reserve", func() string { return "reserved" }) + s.failing(hourly)
			return value(s.Call("B/b", "say", s.arg+" "+seen))
		})
		n := w.Node()
		for _, when := range []string{"soon", "restarted"} {
			id := n.Tell("A/"+when, "main", when)
			if w.rested(n, id, 1); when == "restarted" {
				n = w.restart(n)
			}
			w.ends(n.Session().Operator().Cancel(w.ctx, id, "", false), nil)
			w.gives(w.Wait(n.Attach(id)), "!canceled")
			w.Times(when+" reserved?canceled", 1)
		}
	}},
	{"an attempt that has made a plain call stays in memory", func(w *World) {
		w.sleepers = -1
		w.On("B.say", sayArg)
		w.On("A.main", func(s *Scene) dispatch.Result {
			s.Call("B/b", "say", "called")
			return value(s.failing(&dispatch.Backoff{First: 40 * time.Millisecond, Attempts: 2}))
		})
		w.Node().Ask("A/a", "main", "")
		w.Expect("called", "try 1", "try 2")
	}},
	{"attempts that rest for a permit keep their order", func(w *World) {
		w.sleepers = -1
		w.On("A.main", func(s *Scene) dispatch.Result {
			a, err := s.attempt.BeginAction(s.attempt, "mail", nil, dispatch.Use{Limit: engine.Limit{Name: "mail", AtOnce: 1}})
			if err != nil {
				return failure(err.Error())
			}
			defer a.Close()
			s.Pass(s.arg)
			_ = a.End(&engine.Outcome{})
			return value("")
		})
		n := w.Node()
		n.Tell("A/0", "main", "0")
		w.Hear("at 0")
		var ids []engine.ID
		for _, name := range []string{"1", "2", "3"} {
			ids = append(ids, n.Tell("A/"+name, "main", name))
			if in := w.rested(n, ids[len(ids)-1], 0); !strings.Contains(in.Why, "waits for the limit mail") {
				w.Errorf("%+v", in)
			}
			w.Open(name)
		}
		w.ends(n.Session().Operator().Cancel(w.ctx, ids[1], "", false), nil)
		w.Open("0")
		w.gives(w.Wait(n.Attach(ids[2])), "")
		w.Expect("at 0", "at 1", "at 3")
	}},
}
