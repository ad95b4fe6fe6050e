package enginetest

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// counterScripts scripts a durable counter: the argument of add selects how it ends.
func counterScripts(w *World) {
	w.On("C.add", func(s *Scene) dispatch.Result {
		s.Set("n", s.Get("n")+"1")
		switch s.arg {
		case "fail":
			return failure("no")
		case "panic":
			panic("no")
		case "retry":
			if s.attempt.Number() == 1 {
				return retry(0)
			}
		case "stop":
			if s.attempt.Number() == 1 {
				s.Pass("stop")
			}
		}
		return value(s.Get("n"))
	})
	w.On("C.get", func(s *Scene) dispatch.Result { return value(s.Get("n")) })
}

var effects = []test{
	{"tells stand in line before the answer, and before the next step", func(w *World) {
		w.On("C.note", func(s *Scene) dispatch.Result {
			s.Set("n", s.Get("n")+s.arg)
			return value(s.Get("n"))
		})
		w.On("B.tell", func(s *Scene) dispatch.Result {
			s.Tell("C/c", "note", s.arg)
			return value("")
		})
		w.On("A.go", func(s *Scene) dispatch.Result {
			s.Call("B/b", "tell", "3")
			s.Call("C/c", "note", "4")
			s.Tell("C/c", "note", "5")
			return tail("C/c", "note", "6")
		})
		w.Node("B")
		w.Node("C")
		n := w.Node("A")
		n.Ask("B/b", "tell", "1")
		n.Ask("C/c", "note", "2")
		if got := n.Ask("A/a", "go", ""); got != "123456" {
			w.Errorf("got %q", got)
		}
	}},
	{"state commits with the outcome, over a crash", func(w *World) {
		counterScripts(w)
		n := w.Node()
		n.Ask("C/c", "add", "")
		p := n.Start("C/c", "add", "stop")
		w.Hear("at stop")
		w.Crash()
		n = w.Node()
		if got := w.Wait(n.Attach(p.ID())); got != "11" {
			w.Errorf("got %q", got)
		}
		if got := n.Ask("C/c", "get", ""); got != "11" {
			w.Errorf("state is %q", got)
		}
	}},
	{"an error, a panic and a retry discard the writes", func(w *World) {
		counterScripts(w)
		n := w.Node()
		for arg, want := range map[string]string{"fail": "!no", "panic": "!no"} {
			if got := n.Ask("C/"+arg, "add", arg); got != want {
				w.Errorf("%s: got %q", arg, got)
			}
			if got := n.Ask("C/"+arg, "get", ""); got != "" {
				w.Errorf("%s: state is %q", arg, got)
			}
		}
		if got := n.Ask("C/r", "add", "retry"); got != "1" {
			w.Errorf("retry: got %q", got)
		}
	}},
	{"state and control move together in a tail call", func(w *World) {
		w.On("A.take", func(s *Scene) dispatch.Result {
			s.Set("n", s.Get("n")+"-")
			return tail("B/b", "give", "")
		})
		w.On("B.give", func(s *Scene) dispatch.Result {
			if s.attempt.Number() == 1 {
				s.Pass("give")
			}
			s.Set("n", s.Get("n")+"+")
			return value(s.Get("n"))
		})
		w.On("A.get", func(s *Scene) dispatch.Result { return value(s.Get("n")) })
		n := w.Node()
		p := n.Start("A/a", "take", "")
		w.Hear("at give")
		w.Crash()
		n = w.Node()
		if got := w.Wait(n.Attach(p.ID())) + n.Ask("A/a", "get", ""); got != "+-" {
			w.Errorf("got %q", got)
		}
	}},
	{"flush at re-entry: the callback sees earlier writes, and they remain", func(w *World) {
		w.On("M.main", func(s *Scene) dispatch.Result {
			if s.attempt.Number() == 1 {
				s.Set("n", "outer")
			}
			return value(s.Call("T/t", "task", ""))
		})
		w.On("T.task", func(s *Scene) dispatch.Result { return value(s.Call("M/m", "back", "")) })
		w.On("M.back", func(s *Scene) dispatch.Result {
			if s.attempt.Number() == 1 {
				s.Pass("back")
			}
			return value(s.Get("n"))
		})
		n := w.Node()
		p := n.Start("M/m", "main", "")
		w.Hear("at back")
		w.Crash()
		w.Open("back")
		n = w.Node()
		if got := w.Wait(n.Attach(p.ID())); got != "outer" {
			w.Errorf("got %q", got)
		}
	}},
	{"Sync records the writes so far", func(w *World) {
		w.On("C.go", func(s *Scene) dispatch.Result {
			if s.attempt.Number() == 1 {
				s.Set("n", "synced")
				s.Sync()
				s.Set("n", "lost")
				s.Pass("go")
			}
			return value(s.Get("n"))
		})
		n := w.Node()
		p := n.Start("C/c", "go", "")
		w.Hear("at go")
		w.Crash()
		n = w.Node()
		if got := w.Wait(n.Attach(p.ID())); got != "synced" {
			w.Errorf("got %q", got)
		}
	}},
	{"tells at the end of a method: a retry does not repeat them, a failed attempt sends none", func(w *World) {
		w.On("A.go", func(s *Scene) dispatch.Result {
			s.Tell("B/b", "note", "x")
			if s.attempt.Number() == 1 {
				s.Pass("go")
			}
			if s.arg == "fail" {
				return failure("no")
			}
			return value("")
		})
		w.On("B.note", func(s *Scene) dispatch.Result {
			s.Say("note %s", s.arg)
			return value("")
		})
		n := w.Node()
		p := n.Start("A/a", "go", "")
		w.Hear("at go")
		w.Crash()
		n = w.Node()
		w.Wait(n.Attach(p.ID()))
		w.Open("go")
		if got := n.Ask("A/f", "go", "fail"); got != "!no" {
			w.Errorf("got %q", got)
		}
		n.Ask("B/b", "note", "last")
		w.Times("note x", 1)
	}},
	{"tells leave with the outcome, in program order, also after a later call", func(w *World) {
		w.On("A.go", func(s *Scene) dispatch.Result {
			s.Tell("B/b", "note", "2")
			s.Tell("B/b", "note", "3")
			s.Call("B/b", "note", "1")
			s.Tell("B/b", "note", "4")
			return value("")
		})
		w.On("B.note", func(s *Scene) dispatch.Result {
			s.Say("%s", s.arg)
			return value("")
		})
		n := w.Node()
		n.Ask("A/a", "go", "")
		w.Hear("4")
		w.Expect("1", "2", "3", "4")
	}},
	{"a tell sent at once does not wait for the outcome, and is sent again by a retry", func(w *World) {
		w.On("A.go", func(s *Scene) dispatch.Result {
			s.Tell("B/b", "note", "with the outcome")
			s.Tell("B/b", "note", "now", func(c *dispatch.Call) { c.AtOnce = true })
			if s.attempt.Number() == 1 {
				s.Pass("gate")
				return retry(0)
			}
			return value("")
		})
		w.On("B.note", func(s *Scene) dispatch.Result {
			s.Say("%s", s.arg)
			return value("")
		})
		n := w.Node()
		p := n.Start("A/a", "go", "")
		w.Hear("now") // while A.go runs
		w.Open("gate")
		w.Wait(p)
		w.Hear("with the outcome")
		w.Times("now", 2)
		w.Times("with the outcome", 1)
	}},
	{"a delayed tell begins at its time, also after a crash", func(w *World) {
		w.On("B.note", func(s *Scene) dispatch.Result {
			s.Say("%s", s.arg)
			return value("")
		})
		n := w.Node()
		c := parse("B/b", "note", "late")
		c.NotBefore = time.Now().Add(time.Second)
		if _, err := n.Worker.Tell(w.ctx, c); err != nil {
			w.Fatal(err)
		}
		n.Ask("B/b", "note", "early")
		w.Crash()
		w.Node()
		w.Hear("late")
		w.Expect("early", "late")
		if time.Now().Before(c.NotBefore) {
			w.Errorf("it began early")
		}
	}},
	{"fence tokens increase with every placement and epoch", func(w *World) {
		tokens := make(chan uint64, 3)
		w.On("A.go", func(s *Scene) dispatch.Result {
			tokens <- s.attempt.Token()
			return value("")
		})
		client, a := w.Node("None"), w.Node("A")
		client.Ask("A/a", "go", "")
		a.Kill()
		w.Node("A")
		client.Ask("A/a", "go", "")
		w.Crash()
		w.Node().Ask("A/a", "go", "")
		one, two, three := <-tokens, <-tokens, <-tokens
		if one >= two || two >= three {
			w.Errorf("tokens %d, %d, %d do not increase", one, two, three)
		}
	}},
	{"an instance that was moved is not used again", func(w *World) {
		counterScripts(w)
		client, a := w.Node("None"), w.Node("C")
		client.Ask("C/c", "add", "")
		a.Kill()
		b := w.Node("C")
		client.Ask("C/c", "add", "")
		b.Kill()
		w.Node("C")
		if got := client.Ask("C/c", "add", ""); got != "111" {
			w.Errorf("got %q", got)
		}
	}},
	{"members join and leave", func(w *World) {
		counterScripts(w)
		a := w.Node("C")
		b := w.Node("None")
		c := w.Node("None")
		for _, n := range []*Node{a, b, c} { // members that joined earlier are informed
			waitForMembers(w, n, 3)
		}
		if got := a.Session().Members().Hosting("C"); len(got) != 1 || len(got[0].Methods) == 0 {
			w.Errorf("C is hosted as %v", got)
		}
		if err := a.Close(w.ctx); err != nil {
			w.Error(err)
		}
		waitForMembers(w, b, 2)
		if got := b.Session().Members().Hosting("C"); len(got) != 0 {
			w.Errorf("C is still listed as %v", got)
		}
		if _, err := a.Call(w.ctx, parse("C/c", "get", "")); engine.CodeOf(err) != engine.ErrFenced {
			w.Errorf("a call by a component that has left: %v", err)
		}
	}},
	{"components ask each other", func(w *World) {
		a, b := w.Node("None"), w.Node("None")
		for _, x := range []struct {
			to, question, want string
			code               engine.Code
		}{
			{a.name, "who", a.name + " hears hello", ""},
			{b.name, "who", b.name + " hears hello", ""},
			{a.name, "what", "", engine.ErrNoMethod},
			{"nobody", "who", "", engine.ErrNotFound},
		} {
			got, err := b.Session().Ask(w.ctx, &engine.Question{Worker: x.to, Name: x.question, Body: []byte("hello")})
			if string(got) != x.want || engine.CodeOf(err) != x.code {
				w.Errorf("%s, asked %q, answers %q, %v", x.to, x.question, got, err)
			}
		}
	}},
}

// waitForMembers waits until a node knows the given number of members.
func waitForMembers(w *World, n *Node, want int) {
	w.Helper()
	for {
		m := n.Session().Members()
		if len(m.All()) == want {
			return
		}
		select {
		case <-m.Changed():
		case <-w.ctx.Done():
			w.Fatalf("%s knows of %d members, not %d", n.name, len(m.All()), want)
		}
	}
}
