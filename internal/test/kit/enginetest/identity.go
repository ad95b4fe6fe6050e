package enginetest

import (
	"context"
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

var once = []test{
	{"call once: a retry joins the call that is running", func(w *World) {
		charge(w)
		w.Open("pay")
		client, a := w.Node("None"), w.Node("Order")
		w.Node("Bank")
		p := client.Start("Order/o", "pay", "")
		w.Hear("at charge")
		a.Kill()
		w.Node("Order")
		w.Open("charge")
		if got := w.Wait(p); got != "charged" {
			w.Errorf("got %q", got)
		}
		w.Times("charge", 1)
	}},
	{"call once: a retry gets the outcome of the ended call", func(w *World) {
		charge(w)
		w.Open("charge")
		n := w.Node()
		p := n.Start("Order/o", "pay", "")
		w.Hear("at pay")
		w.Crash()
		n = w.Node()
		if got := w.Wait(n.Attach(p.ID())); got != "charged" {
			w.Errorf("got %q", got)
		}
		w.Times("charge", 1)
		w.Times("order 2", 1)
	}},
	{"a retry makes a call again that has changed nothing", func(w *World) {
		charge(w)
		w.Open("charge")
		n := w.Node()
		p := n.Start("Order/o", "payTwice", "")
		w.Hear("at pay")
		w.Crash()
		n = w.Node()
		w.Wait(n.Attach(p.ID()))
		w.Times("charge", 2)
	}},
}

// The attempts tests are about calls made once whose caller is run again at its own
// request, or by an operator.
var attempts = []test{
	{"call once: a requested retry repeats the failed call, and no other", func(w *World) {
		shelf(w, 3)
		client, a := w.Node("None"), w.Node("Order")
		w.Node("Bank", "Shelf")
		p := client.Start("Order/o", "buy", "retry")
		w.Hear("take 1", "at take 2")
		a.Kill() // the next attempt waits for this action attempt, and gets its error
		w.Node("Order")
		w.Open("take 2")
		w.Hear("take 3", "at bought")
		w.Crash()
		client = w.Node()
		w.Open("bought")
		if got := w.Wait(client.Attach(p.ID())); got != "charged, taken" {
			w.Errorf("got %q", got)
		}
		w.Times("charge", 1)
		w.Times("take 4", 0)
	}},
	{"call once: a parked step that is resumed does not repeat successful calls", func(w *World) {
		w.Type("Order", dispatch.Type{MaxAttempts: 1})
		shelf(w, 1)
		client, a := w.Node("None"), w.Node("Order")
		w.Node("Bank", "Shelf")
		id := client.Tell("Order/o", "buy", "")
		w.Hear("at bought")
		a.Kill()
		w.Node("Order")
		w.resume(client, id, engine.StatusParked)
		w.Open("bought")
		w.becomes(client, id, engine.StatusDone)
		w.Times("charge", 1)
		w.Times("take 2", 0)
	}},
	{"call once: a failed tell that is resumed repeats the failed call, and no other", func(w *World) {
		shelf(w, 2)
		w.Open("take 2")
		w.Open("bought")
		n := w.Node()
		id := n.Tell("Order/o", "buy", "")
		w.becomes(n, id, engine.StatusParked)
		w.Crash()
		n = w.Node()
		w.resume(n, id, engine.StatusParked)
		w.becomes(n, id, engine.StatusDone)
		w.Times("charge", 1)
		w.Times("take 2", 1)
	}},
}

// shelf scripts an order that charges once and takes an item once from a shelf, which
// has none before the nth attempt.
func shelf(w *World, nth int) {
	asked := map[engine.ID]bool{}
	w.On("Order.buy", func(s *Scene) dispatch.Result {
		got := s.CallOnce("charge", "Bank/b", "charge", "") + ", " + s.CallOnce("take", "Shelf/s", "take", "")
		switch {
		case strings.Contains(got, "!") && s.arg == "retry":
			return retry(0)
		case strings.Contains(got, "!"):
			return failure(got)
		}
		s.Pass("bought")
		return value(got)
	})
	w.On("Bank.charge", func(s *Scene) dispatch.Result { s.Say("charge"); return value("charged") })
	w.On("Shelf.take", func(s *Scene) dispatch.Result {
		s.mu.Lock()
		asked[s.attempt.ID()] = true // each attempt is an invocation of its own
		n := len(asked)
		s.mu.Unlock()
		s.Say("take %d", n)
		if n == 2 {
			s.Pass("take 2")
		}
		if n < nth {
			return failure("none")
		}
		return value("taken")
	})
}

// becomes waits for the status of an invocation.
func (w *World) becomes(n *Node, id engine.ID, want engine.Status) {
	w.Helper()
	w.Until(func() bool {
		info, err := n.Session().Operator().Invocation(w.ctx, id)
		return err == nil && info.Status == want
	})
}

// resume resumes an invocation as an operator, once it has the status.
func (w *World) resume(n *Node, id engine.ID, is engine.Status) {
	w.Helper()
	w.becomes(n, id, is)
	if err := n.Session().Operator().Resume(w.ctx, id); err != nil {
		w.Fatal(err)
	}
}

func charge(w *World) {
	order := func(call func(s *Scene) string) Script {
		return func(s *Scene) dispatch.Result {
			s.Say("order %d", s.attempt.Number())
			got := call(s)
			if s.attempt.Number() == 1 {
				s.Pass("pay")
			}
			return value(got)
		}
	}
	w.On("Order.pay", order(func(s *Scene) string { return s.CallOnce("charge", "Bank/b", "charge", "") }))
	w.On("Order.payTwice", order(func(s *Scene) string { return s.Call("Bank/b", "charge", "") }))
	w.On("Bank.charge", func(s *Scene) dispatch.Result {
		s.Say("charge")
		s.Pass("charge")
		return value("charged")
	})
	w.On("Bank.get", func(*Scene) dispatch.Result { return value("") })
}

func keyed(to, arg, key string) dispatch.Call {
	c := parse(to, "add", arg)
	c.Key = key
	return c
}

var identity = []test{
	{"calls, tells and tail calls require an actor id", func(w *World) {
		w.On("A.go", func(s *Scene) dispatch.Result {
			s.Say("called %s", s.Call("A/", "go", ""))
			s.Tell("A/", "go", "")
			return tail("A/", "go", "")
		})
		if got := w.Node().Ask("A/a", "go", ""); got != "!bad_method" {
			w.Errorf("got %q", got)
		}
		w.Expect("called ?bad_method", "tell failed: pawl: bad_method: the actor has no id (A/)")
	}},
	{"a key: repeated after the end, after a crash, and while it runs", func(w *World) {
		counterScripts(w)
		n := w.Node()
		call := func(c dispatch.Call) string {
			w.Helper()
			o, err := n.Call(w.ctx, c)
			if err != nil {
				return "?" + string(engine.CodeOf(err))
			}
			return text(o)
		}
		k := keyed("C/c", "", "k1")
		for range 3 {
			if got := call(k); got != "1" {
				w.Errorf("got %q", got)
			}
		}
		w.Crash()
		n = w.Node()
		if got := call(k); got != "1" {
			w.Errorf("after a crash: got %q", got)
		}
		if got := call(keyed("C/c", "other", "k1")); got != "?key_reused" {
			w.Errorf("another request under the key: %q", got)
		}
		slow := keyed("C/d", "stop", "k2")
		p, err := n.Go(w.ctx, slow)
		if err != nil {
			w.Fatal(err)
		}
		w.Hear("at stop")
		q, err := n.Go(w.ctx, slow)
		if err != nil || p.ID() != q.ID() {
			w.Fatalf("not the same invocation: %v", err)
		}
		w.Open("stop")
		if got := w.Wait(p) + w.Wait(q); got != "11" {
			w.Errorf("while it runs: %q", got)
		}
	}},
	{"a key names one request to one actor, and finds it after a tail call", func(w *World) {
		counterScripts(w)
		w.On("A.add", func(*Scene) dispatch.Result { return tail("C/c", "add", "") })
		n := w.Node()
		for range 2 {
			for _, c := range []struct{ to, key, want string }{
				{"C/c", "k", "1"}, {"C/d", "k", "1"}, {"A/c", "k", "11"}, {"C/d", "other", "11"},
			} {
				if o, err := n.Call(w.ctx, keyed(c.to, "", c.key)); err != nil || text(o) != c.want {
					w.Fatalf("%+v: got %+v, %v", c, o, err)
				}
			}
		}
		var found []string
		for in, err := range n.Session().Operator().Invocations(w.ctx, engine.Query{Key: "k"}) {
			if err != nil {
				w.Fatal(err)
			}
			found = append(found, in.Request.Actor.String()+"="+text(in.Outcome))
		}
		if got := strings.Join(found, " "); got != "C/c=11 C/d=1 C/c=1" {
			w.Errorf("found by the key: %s", got)
		}
	}},
	{"a key of a tell", func(w *World) {
		counterScripts(w)
		n := w.Node()
		for range 3 {
			if _, err := n.Worker.Tell(w.ctx, keyed("C/c", "", "t")); err != nil {
				w.Fatal(err)
			}
		}
		if got := n.Ask("C/c", "get", ""); got != "1" {
			w.Errorf("state is %q", got)
		}
	}},
	{"attach: pending, ended, after a crash, unknown", func(w *World) {
		counterScripts(w)
		n := w.Node()
		p := n.Start("C/c", "add", "stop")
		w.Hear("at stop")
		if q := n.Attach(p.ID()); true {
			w.Open("stop")
			if got := w.Wait(q); got != "1" {
				w.Errorf("pending: %q", got)
			}
		}
		if got := w.Wait(n.Attach(p.ID())); got != "1" {
			w.Errorf("ended: %q", got)
		}
		w.Crash()
		n = w.Node()
		if got := w.Wait(n.Attach(p.ID())); got != "1" {
			w.Errorf("after a crash: %q", got)
		}
		if _, err := n.Attach(engine.Derive("no", "such")).Outcome(w.ctx); engine.CodeOf(err) != engine.ErrNotFound {
			w.Errorf("unknown: %v", err)
		}
	}},
	{"acknowledged requests survive a crash, in their order", func(w *World) {
		w.On("L.log", func(s *Scene) dispatch.Result {
			s.Set("log", s.Get("log")+s.arg)
			return value(s.Get("log"))
		})
		n := w.Node("None")
		var want strings.Builder
		for i := range 20 {
			n.Tell("L/l", "log", fmt.Sprint(i, ","))
			fmt.Fprint(&want, i, ",")
		}
		w.Crash()
		n = w.Node("L")
		if got := n.Ask("L/l", "log", "."); got != want.String()+"." {
			w.Errorf("got  %q\nwant %q", got, want.String()+".")
		}
	}},
	{"ids are never repeated", func(w *World) {
		counterScripts(w)
		n := w.Node()
		p := n.Start("C/c", "get", "")
		w.Wait(p)
		w.Crash()
		n = w.Node()
		q := n.Start("C/c", "get", "")
		if p.ID() == q.ID() {
			w.Errorf("the id %v was repeated", p.ID())
		}
	}},
	{"limits for requests from outside", func(w *World) {
		w.options.Mailbox, w.options.Pending = 3, 5
		w.On("A.go", func(s *Scene) dispatch.Result {
			s.Pass("go")
			return value("")
		})
		n := w.Node()
		for range 3 {
			n.Tell("A/a", "go", "")
		}
		over := func(to string) {
			w.Helper()
			if _, err := n.Worker.Tell(w.ctx, parse(to, "go", "")); engine.CodeOf(err) != engine.ErrOverloaded {
				w.Errorf("to %s: %v, not overloaded", to, err)
			}
		}
		over("A/a")
		n.Tell("A/b", "go", "")
		n.Tell("A/c", "go", "")
		over("A/d")
		w.Open("go")
	}},
	{"the backlog has a limit in bytes", func(w *World) {
		w.options.PendingBytes = 25
		w.On("A.go", func(s *Scene) dispatch.Result {
			s.Pass("go")
			return value("")
		})
		n := w.Node()
		n.Tell("A/a", "go", "0123456789")
		n.Tell("A/b", "go", "0123456789")
		if _, err := n.Worker.Tell(w.ctx, parse("A/c", "go", "0123456789")); engine.CodeOf(err) != engine.ErrOverloaded {
			w.Errorf("%v, not overloaded", err)
		}
		w.Open("go")
	}},
	{"reads return recorded state, also while the actor is locked", func(w *World) {
		counterScripts(w)
		n := w.Node()
		n.Ask("C/c", "add", "")
		n.Start("C/c", "add", "stop")
		w.Hear("at stop")
		fields, err := n.Session().Load(context.Background(), engine.Actor{Type: "C", ID: "c"})
		if err != nil || len(fields) != 1 || string(fields[0].Value) != "1" {
			w.Errorf("got %v, %v", fields, err)
		}
		w.Open("stop")
	}},
}
