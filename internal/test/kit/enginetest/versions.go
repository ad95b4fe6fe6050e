package enginetest

import (
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// twoVersions scripts a type whose methods differ between workers, like two versions
// of an application. The methods of Order announce their node, and add their argument
// to the state.
func twoVersions(w *World) {
	add := func(method string) Script {
		return func(s *Scene) dispatch.Result {
			s.Set("log", s.Get("log")+s.arg)
			s.Say("%s %s on %s", method, s.arg, s.Node.name)
			if s.arg == "stop" {
				s.Pass("stop")
			}
			return value(s.Get("log"))
		}
	}
	w.On("Order.old", add("old"))
	w.On("Order.both", add("both"))
	w.On("Order.new", add("new"))
	w.On("Other.ask", func(s *Scene) dispatch.Result { return value(s.Call("Order/o", "new", s.arg)) })
}

// missing waits until an invocation needs Order.new, which no worker has.
func (w *World) missing(n *Node) {
	w.Helper()
	w.Until(func() bool {
		for info, err := range n.Session().Operator().Invocations(w.ctx, engine.Query{}) {
			if err != nil {
				w.Fatal(err)
			}
			if info.Missing == "Order.new" {
				return true
			}
		}
		return false
	})
}

var versions = []test{
	{"a request goes to the component that has the method, in its order", func(w *World) {
		twoVersions(w)
		client, _, _ := w.Node("None"), w.Node("Order.old", "Order.both"), w.Node("Order.both", "Order.new")
		client.Tell("Order/o", "old", "stop")
		w.Hear("at stop")
		client.Tell("Order/o", "new", "1")
		client.Tell("Order/o", "both", "2")
		client.Tell("Order/o", "old", "3")
		last := client.Start("Order/o", "new", "4")
		w.Open("stop")
		if got := w.Wait(last); got != "stop1234" {
			w.Errorf("state %q", got)
		}
		w.Expect("old stop on node2", "at stop", "deactivated Order/o", "new 1 on node3", "both 2 on node3",
			"deactivated Order/o", "old 3 on node2", "deactivated Order/o", "new 4 on node3")
	}},
	{"while no component has its method, a request waits, and so do those after it", func(w *World) {
		twoVersions(w)
		n := w.Node("Order.old", "Order.both")
		n.Ask("Order/o", "old", "1")
		n.Tell("Order/o", "new", "2")
		behind := n.Start("Order/o", "both", "3")
		w.missing(n)
		if got := n.Ask("Order/other", "both", ""); got != "" {
			w.Errorf("another actor: %q", got)
		}
		w.Crash()
		n = w.Node("Order.old", "Order.both")
		w.missing(n)
		w.Node("Order.both", "Order.new")
		if got := w.Wait(n.Attach(behind.ID())); got != "123" {
			w.Errorf("state %q", got)
		}
		w.Before("new 2 on node3", "both 3 on node3")
	}},
	{"requests after one that no component can run continue when that is cancelled", func(w *World) {
		twoVersions(w)
		n := w.Node("Order.old")
		id := n.Tell("Order/o", "new", "1")
		behind := n.Start("Order/o", "old", "2")
		w.missing(n)
		if err := n.Session().Operator().Cancel(w.ctx, id, "", false); err != nil {
			w.Fatal(err)
		}
		if got := w.Wait(behind); got != "2" {
			w.Errorf("state %q", got)
		}
	}},
	{"a method that no component has: an outside call fails at once, a nested call waits", func(w *World) {
		twoVersions(w)
		n := w.Node("Order.old", "Other")
		if _, err := n.Go(w.ctx, Call("Order/o", "new", "")); !errors.Is(err, engine.ErrNoMethod) {
			w.Errorf("a call from outside: %v", err)
		}
		p := n.Start("Other/a", "ask", "1")
		w.missing(n)
		w.Node("Order.new")
		if got := w.Wait(p); got != "1" {
			w.Errorf("a call from a method: %q", got)
		}
	}},
	{"a chain that keeps its lock goes to the component that has its next method", func(w *World) {
		twoVersions(w)
		w.On("Order.begin", func(s *Scene) dispatch.Result {
			s.Set("log", "0")
			s.Pass("begin")
			return tail("Order/o", "new", "1")
		})
		old := w.Node("Order.begin", "Order.old")
		p := old.Start("Order/o", "begin", "")
		w.Hear("at begin")
		behind := old.Start("Order/o", "old", "2")
		w.Node("Order.new")
		w.Open("begin")
		if got := w.Wait(p); got != "01" {
			w.Errorf("the chain: %q", got)
		}
		if got := w.Wait(behind); got != "012" {
			w.Errorf("after it: %q", got)
		}
	}},
	{"a callback whose method the component of the locked actor lacks waits for another component", func(w *World) {
		twoVersions(w)
		w.On("Order.begin", func(s *Scene) dispatch.Result {
			s.Say("begin %d on %s", s.attempt.Number(), s.Node.name)
			return value(s.Call("Other/a", "ask", "1"))
		})
		client, old := w.Node("None"), w.Node("Order.begin")
		w.Node("Other")
		p := client.Start("Order/o", "begin", "")
		w.missing(client)
		w.Node("Order.begin", "Order.new")
		if err := old.Drain(w.ctx); err != nil { // does not wait for attempts that cannot end here
			w.Fatal(err)
		}
		if err := old.Close(w.ctx); err != nil {
			w.Fatal(err)
		}
		if got := w.Wait(p); got != "1" {
			w.Errorf("got %q", got)
		}
		w.Before("new 1 on node4", "begin 2 on node4")
	}},
	{"a read-only method runs on a component that has it, and on another if that fails", func(w *World) {
		twoVersions(w)
		w.Reads("Order.see")
		w.On("Order.see", func(s *Scene) dispatch.Result {
			if s.Say("see on %s", s.Node.name); s.Node.name == "node2" {
				s.Pass("see")
			}
			return value(s.Get("log"))
		})
		client := w.Node("None")
		read := make(chan string)
		see := func() {
			o, err := client.Read(w.ctx, Call("Order/o", "see", ""))
			if err != nil {
				read <- "?" + string(engine.CodeOf(err))
				return
			}
			read <- text(o)
		}
		go see() // while no worker hosts the type
		fails := w.Node("Order.see")
		w.Hear("at see")
		old := w.Node("Order.old")
		old.Ask("Order/o", "old", "1")
		w.Node("Order.see")
		fails.Kill()
		w.Open("see")
		if got := <-read; got != "" && got != "1" {
			w.Errorf("while its component fails: %q", got)
		}
		go see()
		if got := <-read; got != "1" {
			w.Errorf("for an actor on a component that lacks it: %q", got)
		}
	}},
}
