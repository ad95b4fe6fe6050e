package local

import (
	"encoding/json"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// A step that waits for many is asleep, and waits for one question without a name: its join (engine.Join). The
// answers to its other questions are kept in its row. Those of its delegates go into the ledger, and the sweep
// counts them, so that the row is not read for each. The sweep then answers the join (engine_joins.go).

// joinCount is the sweep's count of the delegates of a join. It is stored as JSON.
type joinCount struct {
	For       engine.ID     `json:"for"`
	All       bool          `json:"all,omitempty"`
	Total     int           `json:"total"` // with the questions
	Delegates int           `json:"delegates"`
	Ended     int           `json:"ended,omitempty"`
	Failed    int           `json:"failed,omitempty"`
	Failures  []engine.Link `json:"failures,omitempty"` // the first ones
}

func (t *joinCount) encode() []byte {
	b, _ := json.Marshal(t) // numbers and texts always encode
	return b
}

func resultKey(join engine.ID, index int) string { return idKey(join) + numberKey(uint64(index)) }

// join returns the wait for many of p, or nil.
func (p *pending) join() *engine.Join {
	if p.status != asleep || p.req.After == nil {
		return nil
	}
	return p.req.After.Join
}

// waitsFor reports whether a step, which may begin with no answer, waits for a question.
func waitsFor(after *engine.After, question engine.ID) bool {
	return after != nil && (after.Question == question || after.Join != nil && partOf(after.Join, question) != nil)
}

func partOf(j *engine.Join, question engine.ID) *engine.Part {
	if i := slices.IndexFunc(j.Questions, func(q engine.Part) bool { return q.ID == question }); i >= 0 {
		return &j.Questions[i]
	}
	return nil
}

// openJoin opens the join of t, which is the next step of p. It returns t without the list of its delegates, and the
// answers that are there already. The row is touched already.
func (f *flow) openJoin(p *pending, t *engine.Request) (_ *engine.Request, early []kept) {
	id, j := t.After.Question, *t.After.Join
	x := record.AskOp(&engine.Ask{ID: id, Invocation: t.ID, Actor: t.Actor, Method: p.req.Method})
	f.openQuestion(x)
	_ = p.owe(record.OpAsk, x, nil) // only an undo is decoded
	f.book(mapTallies, idKey(id), (&joinCount{For: t.ID, All: j.All, Total: j.Total, Delegates: len(j.Delegates)}).encode())
	f.book(mapDelegates, idKey(id), record.PackIDs(j.Delegates))
	f.addChore(chore{kind: joinChanged, join: id})
	if m := p.mark(); m != nil {
		f.addChore(chore{kind: joinStopped, join: id, text: m.Reason})
	}
	for _, k := range p.keeps {
		if k.kind == keptAnswer && k.o != nil && partOf(&j, k.id) != nil {
			early = keepPart(early, k)
		}
	}
	if early != nil && !j.All {
		f.withdraw(p, &engine.After{Question: id})
	}
	next := *t
	j.Delegates, next.After = nil, &engine.After{Question: id, Join: &j}
	return &next, early
}

// keepPart adds the answer to a question of a join, within the limit of all answers.
func keepPart(keeps []kept, k kept) []kept {
	size := len(k.o.Value)
	for _, old := range keeps {
		size += len(old.o.Value)
	}
	if size > engine.AnswersLimit && keeps != nil {
		k.o = &engine.Outcome{Failure: engine.DroppedValue}
	}
	return append(keeps, k)
}

// answerPart applies the op reply for a question of the join of p. The first answer of a wait for any withdraws the
// other questions at once, so that they take no offer. The row is touched already.
func (f *flow) answerPart(p *pending, x *record.ProgressOp, at engine.Position) {
	after := p.req.After
	p.keeps = keepPart(p.keeps, kept{id: x.ID, o: &x.Out, at: at, kind: keptAnswer})
	if !after.Join.All {
		f.withdraw(p, &engine.After{Question: after.Question})
	}
	f.addChore(chore{kind: joinChanged, join: after.Question})
}

// sleepOn applies the op stored to an invocation that was loaded, and still waits for its join.
func (f *flow) sleepOn(p *pending) {
	f.count[asleep]--
	f.store(p)
}

// deliverResult books the outcome of a delegate for its join, whether or not that is still open. The body
// of a success is the request for the case that it is unused.
func (f *flow) deliverResult(r *engine.Request, o *engine.Outcome) {
	g := r.Delegation
	result := &record.ProgressOp{ID: r.ID, Name: g.Name, Out: *o}
	if o.Failure == nil {
		if u := ifUnused(r); u != nil {
			result.Body = record.UndoOp(g.For, u).Body
		}
	}
	var w record.Encoder
	w.ProgressBody(result)
	f.book(mapResults, resultKey(g.Join, g.Index), w.Buf)
	f.addChore(chore{kind: delegateEnded, join: g.Join, delegate: r.ID, index: g.Index, failed: o.Failure != nil, text: g.Name})
}

// tally describes the progress of the join of p without its delegates, which Engine.addDelegates adds.
func (p *pending) tally() *engine.Tally {
	j := p.join()
	t := &engine.Tally{All: j.All, Total: j.Total, Answered: len(p.keeps)}
	for _, q := range j.Questions {
		switch k := p.keptOf(q.ID); {
		case k == nil:
			t.Open = append(t.Open, engine.Link{Name: q.Name})
		case k.failed():
			t.Failed, t.Failures = t.Failed+1, append(t.Failures, engine.Link{Name: q.Name})
		}
	}
	return t
}

// delegator returns the invocation in memory that cannot go on without the delegate p, or nil.
func (f *flow) delegator(p *pending) *pending {
	g := p.req.Delegation
	if g == nil || p.status == ended {
		return nil
	}
	if by := f.reqs[g.For]; by != nil && by.join() != nil && by.req.After.Question == g.Join && (by.join().All || by.join().Total == 1) {
		return by
	}
	return nil
}

// delegatesAbove maps each invocation that waits for p through a delegate to that delegate. It is nil for none.
func (f *flow) delegatesAbove(p *pending) (edges map[*pending]*pending) {
	for seen := 0; p != nil && seen < perHold/2; seen++ { // waits for detached calls may form a cycle
		above := p.parent
		if by := f.delegator(p); by != nil {
			if edges == nil {
				edges = map[*pending]*pending{}
			}
			edges[by], above = p, by
		}
		p = above
	}
	return edges
}
