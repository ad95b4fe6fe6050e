package local

import (
	"testing"

	"github.com/pawl-go/pawl/engine"
)

// order sends a request with a key, and ends it in its second step. It returns the key of the action
// "charge" there. If charges is set, it performs that action, after a crash.
func (w *world) order(key string, charges bool) engine.ID {
	w.t.Helper()
	s, p := w.join("c", "A")
	id := keyed(s, "A", "1", key).ID
	w.send(s, engine.Attempt{}, keyed(s, "A", "1", key))
	r := p.delivery(w.t, id, 1).Request
	w.finish(s, attempt(r, 1), nil, &engine.Outcome{Tail: r.Tail(r.Actor, "next", nil, true)})
	if charges {
		w.crash()
		s, p = w.join("c", "A")
		r = p.delivery(w.t, id, 1).Request
	} else {
		r = p.delivery(w.t, id, 2).Request
	}
	charge := engine.ActionID(r.Scope(), r.Step, "charge")
	if charges {
		if _, err := s.Send(attempt(r, 2), &engine.Effects{Progress: &engine.Progress{Results: []engine.Result{{ID: charge}}}}); err != nil {
			w.t.Fatal(err)
		}
	}
	w.finish(s, attempt(r, 2), nil, value(""))
	for range 2 { // the key is forgotten
		w.traffic(s, 40)
		w.seal()
		w.dropOld()
	}
	w.lookFor([]engine.ID{id}, false)
	w.reopen()
	return charge
}

func TestGenerationsOfAKey(t *testing.T) {
	t.Parallel()
	const parameters = "durability=process&cycle=64KiB&retain=0s"
	w := newWorld(t, parameters)
	first := w.order("k", true)
	if id := w.e.origin.KeyID(engine.Actor{Type: "A", ID: "1"}, "k"); first != engine.ActionID(id, 2, "charge") {
		t.Error("the first run has another key than in earlier releases")
	}
	backup := w.export()
	w.order("other", true)
	second, third := w.order("k", true), w.order("k", true)
	if first == second || second == third || first == third {
		t.Errorf("three runs have the keys %v, %v and %v", first, second, third)
	}
	if plain := w.order("plain", false); plain != w.order("plain", false) {
		t.Error("a key without actions has left a trace")
	}

	restored := newWorld(t, parameters)
	if err := restored.e.Import(t.Context(), listed(backup)); err != nil {
		t.Fatal(err)
	}
	restored.reopen()
	if again := restored.order("k", true); again != second {
		t.Errorf("after a restore has undone the run with the key %v, its repetition has %v", second, again)
	}
}
