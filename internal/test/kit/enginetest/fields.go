package enginetest

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// declare lets workers started later host a type A with some durable fields.
func (w *World) declare(names ...string) {
	w.On("A.set", func(s *Scene) dispatch.Result { s.Set(s.arg, "1"); return value("set") })
	w.On("A.convert", func(s *Scene) dispatch.Result {
		s.Set(s.arg, "1")
		s.attempt.ActivateWrote([]engine.Write{{Key: engine.Key{Field: s.arg}}})
		return value("converted")
	})
	t := dispatch.Type{StatesFields: true}
	for _, name := range names {
		t.Fields = append(t.Fields, engine.FieldName{Name: name})
	}
	w.Type("A", t)
}

// sets requires the outcome of a write of the durable field v.
func (n *Node) sets(actor, want string) {
	n.w.Helper()
	if got := n.Ask(actor, "set", "v"); got != want {
		n.w.Errorf("the write of %s gives %s, want %s", actor, got, want)
	}
}

// withNewerFields leaves actors with the fields of a second release, and lets later workers have the first release again.
func (w *World) withNewerFields() *Node {
	w.declare("v")
	w.Node().Kill()
	w.declare("v", "added", "converted")
	n := w.Node()
	n.Ask("A/added", "set", "added")
	n.Ask("A/converted", "convert", "converted")
	n.Ask("A/raw", "set", "raw")
	w.declare("v")
	return n
}

func (n *Node) stopsOnlyForTheConversion() {
	n.w.Helper()
	n.sets("A/added", "set")
	n.sets("A/raw", "set")
	n.sets("A/converted", "!"+string(engine.ErrOutcomeUnknown))
}

var fields = []test{
	{"older code stops only for a field that Activate has written, also after a crash", func(w *World) {
		w.withNewerFields()
		w.Crash()
		w.Node().stopsOnlyForTheConversion()
	}},
	{"a backup has the sets of fields", func(w *World) {
		w.declare("v")
		w.afterLongJournal().Kill()
		w.restore(w.withNewerFields()).stopsOnlyForTheConversion()
	}},
	{"an actor moves to the worker that has its field", func(w *World) {
		w.declare("v")
		w.Node().sets("A/a", "set")
		w.Crash()
		w.declare("renamed")
		n := w.Node()
		w.declare("v")
		w.Node()
		n.sets("A/a", "set")
	}},
}
