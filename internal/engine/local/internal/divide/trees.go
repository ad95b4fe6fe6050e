package divide

import (
	"context"
	"unique"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// trees knows where the ids of one part of a copy belong.
type trees struct {
	homes     map[engine.ID]home
	aftermath map[engine.ID][]engine.ID // of the ended runs
	// noLastRow has the ended invocations that a redo or a renewal must not open again, since their rows have links to other groups.
	noLastRow map[engine.ID]bool
	noRedo    int // counts the runs among them
}

// home is the place of an invocation, a question, a join or a request.
type home struct {
	actor  engine.Actor
	method unique.Handle[string] // of an invocation
	above  engine.ID             // the caller, the run or method of a delegate or join, or the run that has left an undo
	open   bool                  // it is an invocation that has not ended, or a join or question of one
	serves bool                  // it is an undo or a delegate
}

// findTrees gives each part its trees, and returns the open trees that span groups.
func (c *copied) findTrees(ctx context.Context) (*SpanError, error) {
	err := c.visit(ctx, func(p *copiedShard) partVisitor {
		p.trees = &trees{homes: map[engine.ID]home{}, aftermath: map[engine.ID][]engine.ID{}, noLastRow: map[engine.ID]bool{}}
		return &surveyVisitor{to: homeFinder{p.trees, p.counts}}
	})
	if err != nil {
		return nil, err
	}
	spans := &SpanError{}
	err = c.visit(ctx, func(p *copiedShard) partVisitor {
		p.trees.adoptAftermath()
		return &surveyVisitor{to: &linkChecker{trees: p.trees, spans: spans, reported: map[engine.ID]bool{}}}
	})
	return spans, err
}

// surveyVisitor passes the rows in memory and the content of the ledger to a surveyor.
type surveyVisitor struct {
	to     ledger.Surveyor
	survey ledger.Survey
}

func (v *surveyVisitor) entry(e record.Entry) error { return v.survey.Add(e, v.to) }

func (v *surveyVisitor) record(_ []byte, x *flow.CopyRecord) error {
	switch x.Step {
	case flow.ImportRow:
		return v.to.Row(x.Row)
	case flow.ImportEnd:
		return v.survey.End()
	}
	return nil
}

// homeFinder is the ledger.Surveyor that fills the trees.
type homeFinder struct {
	*trees
	counts flow.Counts
}

func (t homeFinder) Row(row []byte) error {
	p, err := flow.DecodeCopied(row)
	if err != nil {
		return err
	}
	t.counts.NotePlace(p)
	r := p.Request
	h := homeOf(r)
	h.open, h.above, h.serves = true, p.WaitingCaller(), r.Undo != nil || r.Delegation != nil
	if r.Delegation != nil {
		h.above = r.Delegation.For
	}
	if callers := p.FormerCallers(); len(callers) > 0 {
		h.above = callers[0]
	}
	t.homes[r.ID] = h
	for _, join := range append(p.OpenJoins(), p.EndedJoins()...) {
		t.homes[join] = home{actor: h.actor, method: h.method, above: r.ID, open: true}
	}
	return nil
}

func homeOf(r *engine.Request) home {
	return home{actor: engine.Actor{Type: unique.Make(r.Actor.Type).Value(), ID: r.Actor.ID}, method: unique.Make(r.Method)}
}

func (t homeFinder) EndedRun(x *ledger.EndedRun) {
	if x.Request.Actor == (engine.Actor{}) || t.homes[x.ID].open { // every shard keeps the id of an erased run
		return
	}
	if t.homes[x.ID] = homeOf(x.Request); x.Aftermath != nil {
		t.aftermath[x.ID] = x.Aftermath
	}
}

func (t homeFinder) Awaited(id engine.ID, on engine.Actor) {
	if _, known := t.homes[id]; !known {
		t.homes[id] = homeOf(&engine.Request{Frame: engine.Frame{Actor: on}})
	}
}

func (homeFinder) LastRow([]byte) error                { return nil }
func (homeFinder) IfUnused(engine.ID, *engine.Request) {}

// adoptAftermath counts the open undos of an ended run as one tree.
func (t *trees) adoptAftermath() {
	for run, ids := range t.aftermath {
		for _, id := range ids {
			if h := t.homes[id]; h.serves && h.above.IsZero() {
				h.above = run
				t.homes[id] = h
			}
		}
	}
}

// rootOf returns the outermost known invocation of a tree.
func (t *trees) rootOf(id engine.ID) engine.ID {
	for seen := map[engine.ID]bool{}; !seen[id]; { // waits for detached calls may form a cycle
		seen[id] = true
		if _, known := t.homes[t.homes[id].above]; known {
			id = t.homes[id].above
		}
	}
	return id
}

// actorOf returns the actor of an owner. It returns false if every shard gets the owner's entries: the copy does not name the actor
// of an erased run, for example.
func (t *trees) actorOf(o ledger.Owner) (engine.Actor, bool) {
	if o.ID.IsZero() {
		return o.Actor, o.Actor != engine.Actor{}
	}
	h, known := t.homes[o.ID]
	return h.actor, known
}
