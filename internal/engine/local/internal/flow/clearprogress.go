package flow

import (
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/human"
)

// An operator clears the saved progress of an action if the provider has lost the work to which that progress refers
// (engine.WithClearProgress). The action stays in doubt, and keeps its key and its undo.

// clearing finds the actions that an operator has named.
type clearing struct {
	names []string
	found map[string]bool // the names that fit an action
}

func newClearing(names []string) *clearing { return &clearing{names, map[string]bool{}} }

// actionsOf returns the keys and the names of those actions of p, and of its failed calls.
func (c *clearing) actionsOf(p *Pending) (keys []engine.ID, names []string) {
	add := func(key engine.ID, unique string) {
		common, _, _ := strings.Cut(unique, "#")
		fits := false
		for _, name := range c.names {
			if name == unique || human.Matches(name, common) {
				fits, c.found[name] = true, true
			}
		}
		if fits {
			keys, names = append(keys, key), append(names, unique)
		}
	}
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.doubt && k.saved != nil {
			add(k.ID, k.name)
		}
	}
	eachProgress(p.ownKeys(), add)
	return keys, names
}

// eachProgress calls visit for the actions in doubt below some calls that the next repetition would begin with saved progress.
func eachProgress(facts []keyFact, visit func(key engine.ID, name string)) {
	for i := range facts {
		x := &facts[i]
		if x.doubt && x.progress() != nil {
			visit(x.key, x.name)
		}
		eachProgress(x.below, visit)
	}
}

// check returns an error if a name has fit no action, as after a typo.
func (c *clearing) check() error {
	if i := slices.IndexFunc(c.names, func(name string) bool { return !c.found[name] }); i >= 0 {
		return fmt.Errorf("it has no action %q with saved progress: if the action belongs to a called method or a child workflow, use the id of that invocation", c.names[i])
	}
	return nil
}

// WriteClearProgress adds the op to a record that clears the progress of the actions of p with some names, and returns their keys.
func WriteClearProgress(w *record.Encoder, p *Pending, names []string) ([]engine.ID, error) {
	if len(names) == 0 {
		return nil, nil
	}
	c := newClearing(names)
	keys, _ := c.actionsOf(p)
	w.Progress(record.OpWorkflow, &record.ProgressOp{Invocation: p.Request.ID, Body: record.PackIDs(keys), Workflow: record.ClearsProgress})
	return keys, c.check()
}

// clearProgress applies that op. The row is touched already.
func (p *Pending) clearProgress(keys []engine.ID) {
	for _, key := range keys {
		if k := p.KeptOf(key); k != nil {
			k.saved = nil
		}
	}
	if facts := p.ownKeys(); facts != nil && keys != nil {
		p.owing().keys = withoutProgress(facts, engine.SetOf(keys))
	}
}

func withoutProgress(facts []keyFact, cleared map[engine.ID]bool) []keyFact {
	facts = slices.Clone(facts)
	for i := range facts {
		if x := &facts[i]; cleared[x.key] {
			x.saved = nil
		}
		facts[i].below = withoutProgress(facts[i].below, cleared)
	}
	return facts
}
