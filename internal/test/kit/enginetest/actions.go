package enginetest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Act runs f as an action, with at most one undo. It returns the outcome as Call does. The value
// "no" is an error.
func (s *Scene) Act(name string, f func() string, undo ...dispatch.Call) string {
	var u *dispatch.Call
	if len(undo) > 0 {
		u = &undo[0]
	}
	a, err := s.beginLong(name, u)
	if err == nil && a.Kept == nil {
		defer a.Close()
		if a.Kept = (&engine.Outcome{Value: []byte(f())}); text(a.Kept) == "no" {
			a.Kept = &engine.Outcome{Failure: &engine.Failure{Message: "no"}}
		}
		err = a.End(a.Kept)
	}
	if err != nil {
		return "?" + string(engine.CodeOf(err))
	}
	return text(a.Kept)
}

// says returns the code of an action that says its result.
func (s *Scene) says(v string) func() string {
	return func() string { s.Say("%s", v); return v }
}

// gives fails the test unless an outcome is the wanted one.
func (w *World) gives(got, want string) {
	w.Helper()
	if got != want {
		w.Errorf("got %q, want %q; heard: %s", got, want, w.Heard())
	}
}

// ends fails the test at once unless err is want, which may be nil.
func (w *World) ends(err, want error) {
	w.Helper()
	if !errors.Is(err, want) {
		w.Fatalf("got %v, want %v; heard: %s", err, want, w.Heard())
	}
}

var actions = []test{
	{"an action reads its own actor as a client does, which waits for the commit", func(w *World) {
		w.On("A.set", func(s *Scene) dispatch.Result { s.Set("v", s.arg); return value("") })
		w.On("A.get", func(s *Scene) dispatch.Result { return value(s.Get("v")) })
		w.Reads("A.get")
		w.On("A.export", func(s *Scene) dispatch.Result {
			s.Set("v", "unrecorded")
			return value(s.Act("export", func() string {
				_, refusal := s.Node.ReadInAction(s.attempt, Call("A/a", "set", "2"))
				o, err := s.Node.ReadInAction(s.attempt, Call("A/a", "get", ""))
				if err != nil {
					return err.Error()
				}
				return fmt.Sprint(text(o), ", ", refusal)
			}))
		})
		n := w.Node()
		n.Ask("A/a", "set", "1")
		w.gives(n.Ask("A/a", "export", ""), "1, the method is not read-only")
		if !slices.ContainsFunc(w.Trace(), func(e trace.Event) bool { return e.Kind == trace.Release && e.Op == "read" }) {
			w.Error("the trace has no release of the read, so nothing checks that it follows the commit")
		}
	}},
	{"results outlast a failure and a crash, but not their step", func(w *World) {
		w.On("A.main", func(s *Scene) dispatch.Result {
			got := s.Act("one", s.says("1")) + s.Act("refused", s.says("no"))
			return tail("A/a", "next", got+s.Act("two", func() string { s.Pass("two"); return "2" }))
		})
		w.On("A.next", func(s *Scene) dispatch.Result {
			return value(s.arg + s.Act("one", s.says("3")) + s.Act("one", s.says("4")))
		})
		n := w.Node()
		id := n.Tell("A/a", "main", "")
		w.Hear("at two")
		n.Kill()
		w.Node()
		w.Hear("at two", "at two")
		w.Crash()
		w.Open("two")
		w.gives(w.Wait(w.Node().Attach(id)), "1!no23?key_reused")
		w.Times("1", 1)
		w.Times("no", 1)
	}},
	{"a retry repeats the refused action only", func(w *World) {
		w.On("A.main", func(s *Scene) dispatch.Result {
			if got := s.Act("one", s.says("1")) + s.Act("two", s.says([]string{"no", "2"}[s.attempt.Number()-1])); got != "1!no" {
				return value(got)
			}
			return retry(0)
		})
		w.gives(w.Node().Ask("A/a", "main", ""), "12")
		w.Expect("1", "no", "2")
	}},
	{"an action that is repeated shows why, and a cancel ends its wait", func(w *World) {
		w.On("A.main", func(s *Scene) dispatch.Result {
			a, err := s.attempt.BeginAction(s.attempt, "charge", nil)
			if err == nil {
				err = a.Again(s.attempt, &engine.Failure{Message: "the bank is away"}, time.Hour)
			}
			s.Say("%s %s", string(engine.CodeOf(err)), s.Act("later", s.says("later")))
			return value("")
		})
		n := w.Node()
		p, op := n.Start("A/a", "main", ""), n.Session().Operator()
		w.Until(func() bool {
			in, _ := op.Invocation(w.ctx, p.ID())
			return in.Status == engine.StatusRetrying && strings.Contains(in.Why, `action "charge": the bank is away`)
		})
		w.ends(op.Cancel(w.ctx, p.ID(), "", false), nil)
		w.gives(w.Wait(p), "!canceled")
		w.Expect("canceled ?canceled")
	}},
	{"labels travel with everything that a request causes, over a crash", func(w *World) {
		w.On("B.say", func(s *Scene) dispatch.Result {
			s.Say("%s %s", s.arg, dispatch.LabelsOf(s.attempt).Get("tenant"))
			return failure("the end")
		})
		w.On("A.main", func(s *Scene) dispatch.Result {
			s.Act("act", s.says("acted"), parse("B/b", "say", "undo"))
			s.Tell("B/b", "say", "tell")
			_ = s.attempt.Remind(s.attempt, engine.ReminderChange{Reminder: engine.Reminder{
				Actor: engine.Actor{Type: "B", ID: "b"}, Name: "r", Method: "say", Payload: []byte("reminder"), Due: time.Now().Add(300 * time.Millisecond),
			}})
			return s.OnAnswer("next", 0)
		})
		w.On("A.next", func(s *Scene) dispatch.Result { s.Call("B/b", "say", "call"); return tail("B/b", "say", "tail") })
		n := w.Node("A")
		id, err := n.Worker.Tell(dispatch.WithLabels(w.ctx, "tenant=t"), parse("A/a", "main", ""))
		w.ends(err, nil)
		q := n.Asleep(id)
		w.Crash()
		w.ends(w.Node().reply(q, ""), nil)
		w.Hear("undo t", "tell t", "reminder t", "call t", "tail t")
	}},
}

// Flushes checks the commits that actions cost, on an engine that flushes when it is asked to.
func Flushes(t *testing.T, h Harness) {
	w := NewWorld(t, h)
	w.On("A.main", func(s *Scene) dispatch.Result {
		for name := range strings.FieldsSeq(s.arg) {
			if name == "undo" {
				s.Act(name, s.says(name), parse("A/a", "main", ""))
			} else {
				s.Act(name, s.says(name))
			}
		}
		return value("")
	})
	n := w.Node()
	for actions, want := range map[string]int{"": 2, "one": 2, "undo": 3, "one two three": 4} {
		var counts []int
		for range 21 { // the median, since the journal also flushes by itself
			before := len(w.Trace())
			n.Ask("A/a", "main", actions)
			counts = append(counts, len(slices.DeleteFunc(slices.Clone(w.Trace()[before:]), func(e trace.Event) bool { return e.Kind != trace.Commit })))
		}
		if slices.Sort(counts); counts[10] != want {
			t.Errorf("a call with the actions %q has %v commits, want %d", actions, counts, want)
		}
	}
}

// beginLong begins an action that a cancel interrupts, and whose undo does not wait for a lost attempt. The scenes run in real time.
func (s *Scene) beginLong(name string, undo *dispatch.Call) (*dispatch.Action, error) {
	a, err := s.attempt.NewAction(name, nil, undo)
	if err != nil {
		return nil, err
	}
	a.Backoff.ProgressTimeout = time.Hour
	if err = a.Begin(s.attempt); err == nil && a.Finding() != nil {
		err = a.Accept(a.Finding())
	}
	return a, err
}
