package local

import (
	"maps"
	"slices"
	"time"

	"pgregory.net/rapid"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

// These are acts of the machine that drives an engine at random, with checkpoints, crashes and copies.

// stop cancels an invocation that is in memory or waits for an answer.
func (m *machine) stop(*rapid.T) {
	m.e.mu.Lock()
	ps := slices.Collect(maps.Values(m.e.mu.flow.Requests))
	flow.InOrder(ps)
	var ids []engine.ID
	for _, p := range ps {
		ids = append(ids, p.Request.ID)
	}
	m.e.mu.Unlock()
	open, _, err := operator{e: m.e}.Questions(bg, engine.AskQuery{})
	for _, a := range open {
		ids = append(ids, a.Invocation)
	}
	if len(ids) > 0 && err == nil {
		x := engine.Stop{ID: rapid.SampledFrom(ids).Draw(m.rt, "cancelled"), Reason: "enough"}
		_, err = m.node().s.Send(engine.Attempt{}, &engine.Effects{Stops: []engine.Stop{x}})
	}
	if err != nil {
		m.rt.Fatal(err)
	}
}

func (m *machine) deferMethod(*rapid.T) {
	n, r, by := m.running(false)
	u := undoOf(engine.DeferredID(r.Scope(), r.Actor, "M"), r.Actor)
	u.Undo.When = engine.UndoDeferred
	if _, err := n.s.Send(by, &engine.Effects{Progress: &engine.Progress{Undo: u}}); err != nil {
		m.rt.Fatal(err)
	}
}

func (m *machine) sendWithDeadline(*rapid.T) {
	n, to := m.node(), m.actor()
	r := tell(n.s, to.Type, to.ID)
	r.Created, r.Within = m.now, time.Duration(rapid.IntRange(1, 120).Draw(m.rt, "within"))*time.Second
	if _, err := n.s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{r}}); err != nil && engine.CodeOf(err) != engine.ErrNoMethod {
		m.rt.Fatal(err)
	}
}
