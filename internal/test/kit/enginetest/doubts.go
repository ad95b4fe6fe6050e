package enginetest

import (
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// charge begins the action "charge", which has an undo, and says whether its key is the first one.
func (s *Scene) charge() *dispatch.Action {
	a, err := s.beginLong("charge", new(parse("B/b", "say", "refund")))
	switch {
	case err != nil:
		panic(err)
	case a.Kept != nil:
		s.Say("kept")
	case a.Key() == engine.ActionID(s.attempt.ID(), 1, "charge").String():
		s.Say("first key")
	default:
		s.Say("new key")
	}
	return a
}

func decline(a *dispatch.Action) {
	if a.Kept == nil {
		_ = a.End(&engine.Outcome{Failure: &engine.Failure{Message: "no"}})
	}
}

// parked waits until an invocation is parked.
func (w *World) parked(n *Node, id engine.ID) {
	w.Until(func() bool {
		in, _ := n.Session().Operator().Invocation(w.ctx, id)
		return in.Status == engine.StatusParked
	})
}

var doubts = []test{
	{"a refusal after a try without an answer keeps the undo and the key, over a crash and a retry", func(w *World) {
		w.On("B.say", sayArg)
		w.On("A.main", func(s *Scene) dispatch.Result {
			a := s.charge()
			if s.attempt.Number() == 1 {
				_ = a.Again(s.attempt, &engine.Failure{Message: "time-out"}, 0)
			}
			switch decline(a); s.attempt.Number() {
			case 1:
				s.Sync()
				s.Pass("declined")
			case 2:
				return retry(0)
			}
			return failure("no")
		})
		w.Node().Tell("A/a", "main", "")
		w.Hear("at declined")
		w.Crash()
		w.Node()
		w.Hear("refund")
		w.Expect("first key", "at declined", "kept", "first key", "refund")
	}},
	{"an action of a lost attempt is in doubt", func(w *World) {
		w.On("B.say", sayArg)
		w.On("A.main", func(s *Scene) dispatch.Result {
			a := s.charge()
			if s.attempt.Number() == 1 && !s.Pass("bank") {
				return value("zombie")
			}
			if decline(a); s.attempt.Number() == 2 {
				return retry(0)
			}
			return failure("no")
		})
		n := w.Node()
		n.Tell("A/a", "main", "")
		w.Hear("at bank")
		n.Kill()
		w.Node()
		w.Hear("refund")
		w.Expect("first key", "at bank", "first key", "first key", "refund")
	}},
	{"an action that was given up is in doubt after its request has moved", func(w *World) {
		w.Type("A", dispatch.Type{PassWhileRetrying: true})
		w.On("B.say", sayArg)
		w.On("A.main", func(s *Scene) dispatch.Result {
			a := s.charge()
			if s.attempt.Number() == 1 {
				return retry(0)
			}
			decline(a)
			return failure("no")
		})
		w.Node().Tell("A/a", "main", "")
		w.Hear("refund")
	}},
	{"a key that no lost attempt has had is not in doubt", func(w *World) {
		w.On("B.say", sayArg)
		w.On("A.main", func(s *Scene) dispatch.Result {
			if decline(s.charge()); s.attempt.Number() == 1 {
				s.Sync()
				s.Pass("declined")
			}
			if s.attempt.Number() == 2 {
				return retry(0)
			}
			return failure("no")
		})
		id := w.Node().Tell("A/a", "main", "")
		w.Hear("at declined")
		w.Crash()
		w.parked(w.Node(), id) // since it has sent no undo
		w.Expect("first key", "at declined", "kept", "new key")
	}},
	{"a result that is too large parks the invocation, whatever the method returns", func(w *World) {
		w.PayloadLimit = 4 << 20
		w.On("B.say", sayArg)
		w.On("A.main", func(s *Scene) dispatch.Result {
			s.Set("n", s.Get("n")+"+")
			if s.charge().End(&engine.Outcome{Value: make([]byte, (2-s.attempt.Number())*5<<20)}) != nil {
				return failure("the charge has failed")
			}
			return value(s.Get("n"))
		})
		n := w.Node()
		p := n.Start("A/a", "main", "")
		w.gives(w.Wait(p), "!parked")
		w.ends(n.Session().Operator().Resume(w.ctx, p.ID()), nil)
		w.gives(w.Wait(n.Attach(p.ID())), "+")
		w.Expect("first key", "first key")
	}},
	{"a parked call made once that its caller has repeated cannot be resumed, and a skip sends its undo", func(w *World) {
		w.PayloadLimit = 4 << 20
		w.On("B.say", sayArg)
		parked := make(chan engine.ID, 1)
		w.On("A.pay", func(s *Scene) dispatch.Result {
			size := 0
			if s.attempt.Request().KeyScope == 0 { // the first call
				size = 5 << 20
				parked <- s.attempt.ID()
			}
			_ = s.charge().End(&engine.Outcome{Value: make([]byte, size)})
			return value("paid")
		})
		w.On("A.main", func(s *Scene) dispatch.Result {
			if s.CallOnce("pay", "A/pay", "pay", "") != "paid" {
				return retry(0)
			}
			return value("done")
		})
		n := w.Node()
		w.gives(n.Ask("A/a", "main", ""), "done")
		id := <-parked
		w.shown(n, id, func(in *engine.Info) bool { return strings.Contains(in.Why, "skip it") })
		if err := n.Session().Operator().Resume(w.ctx, id); err == nil || engine.CodeOf(err) != "" || !strings.Contains(err.Error(), "skip it") {
			w.Errorf("the resume gives %v", err)
		}
		w.ends(n.Session().Operator().Skip(w.ctx, id), nil)
		w.Hear("refund")
		w.Expect("first key", "new key", "refund")
	}},
	{"errors of 40 MiB are shortened, and the undo is sent", func(w *World) {
		huge := &engine.Failure{Message: strings.Repeat("x", 40<<20)}
		w.On("B.say", sayArg)
		w.On("A.main", func(s *Scene) dispatch.Result {
			a := s.charge()
			if a.Kept == nil {
				_ = a.Again(s.attempt, huge, 0)
				s.Say("%v", a.End(&engine.Outcome{Failure: huge}))
			}
			if s.attempt.Number() == 1 {
				return dispatch.Result{Retry: &dispatch.Retry{Cause: &dispatch.FailureError{Failure: huge}}}
			}
			return dispatch.Result{Failure: huge}
		})
		if got := w.Node().Ask("A/a", "main", ""); !strings.HasPrefix(got, "!xxx") || len(got) > 1<<20 {
			w.Errorf("the error has %d bytes: %.100s", len(got), got)
		}
		w.Hear("refund")
		w.Times("<nil>", 2)
	}},
	{"a drain lets a running action end, and begins no other", func(w *World) {
		one := &engine.Limit{Name: "mail", AtOnce: 1}
		w.On("A.main", func(s *Scene) dispatch.Result {
			for _, name := range []string{"first", "second"} {
				a, err := s.attempt.BeginAction(s.attempt, name, nil, dispatch.Use{Limit: *one})
				if err == nil && a.Kept == nil {
					s.Pass(name)
					err = a.End(&engine.Outcome{})
					a.Close()
				}
				if err != nil {
					return failure(err.Error())
				}
			}
			return value("")
		})
		n := w.Node()
		ids := []engine.ID{n.Tell("A/a", "main", ""), n.Tell("A/b", "main", "")}
		w.Hear("at first")
		w.Open("second")
		w.drainsWith(n, func() { w.Open("first") })
		w.Expect("at first")
		w.ends(n.Close(w.ctx), nil)
		n = w.Node()
		w.gives(w.Wait(n.Attach(ids[0]))+w.Wait(n.Attach(ids[1])), "")
		w.Times("at first", 2)
		w.Times("at second", 2)
	}},
	{"a firing that has not begun is removed with its reminder", func(w *World) {
		a := engine.Actor{Type: "A", ID: "a"}
		timeOut := func(name string, in time.Duration) engine.ReminderChange {
			return engine.ReminderChange{Reminder: engine.Reminder{Actor: a, Name: name, Method: "say", Payload: []byte(name), Due: time.Now().Add(in)}}
		}
		w.On("A.say", sayArg)
		w.On("A.pay", func(s *Scene) dispatch.Result {
			s.Pass("pay")
			_ = s.attempt.Remind(s.attempt, engine.ReminderChange{Reminder: engine.Reminder{Actor: a, Name: "removed"}, Remove: true})
			_ = s.attempt.Remind(s.attempt, timeOut("put off", time.Hour))
			return value("paid")
		})
		n := w.Node()
		n.Ask("A/a", "say", "active")
		id := n.Tell("A/a", "pay", "")
		w.Hear("at pay")
		for _, name := range []string{"removed", "put off", "stays"} {
			w.ends(n.Remind(w.ctx, timeOut(name, 0)), nil)
		}
		w.pending(n, 4)
		w.Open("pay")
		w.gives(w.Wait(n.Attach(id)), "paid")
		n.Ask("A/a", "say", "last")
		w.Crash()
		w.pending(w.Node(), 0)
		w.Expect("active", "at pay", "stays", "last")
	}},
}
