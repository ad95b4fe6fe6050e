package enginetest

import (
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Offer makes an offer to the question "q" of A/a.
func (n *Node) Offer(value, key string) { n.offerTo("q", value, key) }

func (n *Node) offerTo(name, value, key string) {
	n.w.Helper()
	n.w.ends(n.Worker.Offer(n.w.ctx, dispatch.Offer{Offer: engine.Offer{Actor: engine.Actor{Type: "A", ID: "a"}, Name: name, Key: key, Value: []byte(value)}}), nil)
}

// unused requires that the unused offers have these values.
func (n *Node) unused(want ...string) {
	n.w.Helper()
	var got []string
	for q := (engine.AskQuery{Limit: 1}); ; {
		page, next, err := engine.Offers(n.w.ctx, n.Session().Operator(), q)
		n.w.ends(err, nil)
		for _, o := range page {
			got = append(got, string(o.Value))
		}
		if q.From = next; next == "" {
			break
		}
	}
	n.w.gives(fmt.Sprint(got), fmt.Sprint(want))
}

var offers = []test{
	{"early offers are used in order, and a key counts once, over crashes", func(w *World) {
		n := asker(w, 0)
		n.Offer("first", "k")
		n.Offer("repeated", "k")
		n.Offer("second", "")
		w.Crash()
		n = w.Node()
		n.unused("first", "second")
		w.gives(n.Ask("A/a", "ask", ""), "first")
		w.Crash()
		n = w.Node()
		n.Offer("late", "k")
		w.gives(n.Ask("A/a", "ask", ""), "second")
		n.unused()
		n.open(0)
	}},
	{"the oldest waiting question takes an offer", func(w *World) {
		n := asker(w, 0)
		var waits []*dispatch.Wait
		for range 3 {
			waits = append(waits, n.Start("A/a", "ask", ""))
			n.Asleep(waits[len(waits)-1].ID())
		}
		n.offerTo("other", "not for them", "")
		for i, p := range waits {
			n.Offer(fmt.Sprint(i), "")
			w.gives(w.Wait(p), fmt.Sprint(i))
		}
		n.unused("not for them")
	}},
	{"a question that is withdrawn takes none, and an offer of another shape is passed over", func(w *World) {
		w.On("A.idle", func(s *Scene) dispatch.Result {
			_, _ = s.attempt.Ask(s.attempt, "q", nil, nil, 0)
			s.Pass("asked")
			return value("")
		})
		w.On("A.number", func(s *Scene) dispatch.Result {
			q, _ := s.attempt.Ask(s.attempt, "q", nil, []byte("0"), 0)
			return s.continuation("decided", &engine.After{Question: q.ID(), Name: q.Name()})
		})
		n := asker(w, 0)
		p := n.Start("A/a", "idle", "")
		w.Hear("at asked")
		n.Offer(`"text"`, "")
		n.Offer("7", "")
		n.unused(`"text"`, "7")
		w.Open("asked")
		w.Wait(p)
		w.gives(n.Ask("A/a", "number", ""), "7")
		n.unused(`"text"`)
	}},
	{"a method that waits takes an early offer, and a later one", func(w *World) {
		w.On("A.wait", AwaitAnswer)
		n := w.Node()
		n.Offer("early", "")
		w.gives(n.Ask("A/a", "wait", ""), "early")
		p := n.Start("A/a", "wait", "")
		w.Hear("asked", "asked")
		n.Offer("later", "")
		w.gives(w.Wait(p), "later")
	}},
	{"the offer of a method leaves with its outcome", func(w *World) {
		w.On("B.offer", func(s *Scene) dispatch.Result {
			_ = s.attempt.Offer(s.attempt, dispatch.Offer{Offer: engine.Offer{Actor: engine.Actor{Type: "A", ID: "a"}, Name: "q", Value: []byte(s.arg)}})
			switch {
			case s.arg == "fails":
				return failure("no")
			case s.attempt.Number() == 1:
				return retry(time.Millisecond)
			}
			return value("")
		})
		n := asker(w, 0)
		n.Ask("B/b", "offer", "fails")
		n.Ask("B/b", "offer", "once")
		n.unused("once")
	}},
	{"a purge drops offers and keys", func(w *World) {
		n := asker(w, 0)
		n.Offer("old", "k")
		w.ends(n.Session().Operator().Purge(w.ctx, engine.Actor{Type: "A", ID: "a"}), nil)
		n.Offer("new", "k")
		w.Crash()
		w.Node().unused("new")
	}},
}
