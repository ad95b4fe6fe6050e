package enginetest

import (
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// hasActs checks the actions and statuses in the audit trail of an actor, the newest first.
func (w *World) hasActs(n *Node, of engine.Actor, want ...string) {
	w.Helper()
	acts, _, err := audit.List(w.ctx, n.Session(), audit.Query{Type: of.Type, ID: of.ID, Limit: 10})
	var got []string
	for _, a := range acts {
		got = append(got, a.Action+" "+string(a.Status))
	}
	if err != nil || !slices.Equal(got, want) {
		w.Errorf("the trail has %q, want %q: %v", got, want, err)
	}
}

// twoActs records an act that has ended, and the intent of another one.
func (w *World) twoActs(n *Node, on engine.Actor) {
	w.Helper()
	now := time.Now()
	pause, purge := audit.New("pause", now), audit.New("purge", now.Add(1))
	pause.End(audit.Done, "", now)
	for _, a := range []*audit.Act{pause, purge} {
		a.Objects = []audit.Object{{Type: on.Type, ID: on.ID}}
		if err := new(audit.Writer).Write(w.ctx, n.Session(), a); err != nil {
			w.Fatal(err)
		}
	}
}

var audits = []test{
	{"the audit trail outlasts a crash, is no type of the application, and cannot be purged", func(w *World) {
		n, a := w.Node(), engine.Actor{Type: "A", ID: "a"}
		w.twoActs(n, a)
		n = w.restart(n)
		op := n.Session().Operator()
		if types, err := op.Types(w.ctx); err != nil || slices.Contains(types, audit.Type) {
			w.Errorf("the types are %q: %v", types, err)
		}
		_, erased := engine.Erase(w.ctx, op, audit.Actor(0, 1))
		if purged := op.Purge(w.ctx, audit.Actor(0, 1)); !errors.Is(purged, engine.ErrReadOnly) || !errors.Is(erased, engine.ErrReadOnly) {
			w.Errorf("a purge of the trail gives %v, and an erasure %v", purged, erased)
		}
		w.hasActs(n, a, "purge unknown", "pause done")
	}},
	{"a backup has the audit trail", func(w *World) {
		n, a := w.afterLongJournal(), engine.Actor{Type: "A", ID: "a"}
		w.twoActs(n, a)
		w.hasActs(w.restore(n), a, "purge unknown", "pause done")
	}},
}
