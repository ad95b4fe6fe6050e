package flow

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A step that waits for many is asleep, and waits for one question without a name: its join (engine.Join). The
// answers to its other questions are kept in its row. Those of its delegates go into the ledger, and the sweep
// counts them, so that the row is not read for each. The sweep then answers the join (internal/engine/local/sweep_joins.go).
// The joins of a run have only delegates, and their answers are kept like those of its other questions.

// Join returns the wait for many of p, or nil.
func (p *Pending) Join() *engine.Join {
	if p.Status != Asleep || p.Request.After == nil {
		return nil
	}
	return p.Request.After.Join
}

// waitsFor reports whether a step, which may begin with no answer, waits for a question.
func waitsFor(after *engine.After, question engine.ID) bool {
	return after != nil && (after.Question == question || after.Join != nil && PartOf(after.Join, question) != nil)
}

// PartOf returns the question of a join with an id, or nil.
func PartOf(j *engine.Join, question engine.ID) *engine.Part {
	if i := slices.IndexFunc(j.Questions, func(q engine.Part) bool { return q.ID == question }); i >= 0 {
		return &j.Questions[i]
	}
	return nil
}

// openJoin opens the join of t, which is the next step of p. It returns t without the list of its delegates, and the
// answers that are there already. The row is touched already.
func (f *Flow) openJoin(p *Pending, t *engine.Request) (_ *engine.Request, early []Kept) {
	id, j := t.After.Question, *t.After.Join
	f.beginJoin(p, t, id, &j, false)
	f.addChore(ledger.Chore{Kind: ledger.JoinChanged, Join: id})
	for _, k := range p.Keeps {
		if k.kind == keptAnswer && k.Outcome != nil && PartOf(&j, k.ID) != nil {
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

// beginJoin opens the question of a join for which a step of p waits. The row is touched already.
func (f *Flow) beginJoin(p *Pending, step *engine.Request, id engine.ID, j *engine.Join, shielded bool) {
	x := record.AskOp(&engine.Ask{ID: id, Invocation: step.ID, Actor: step.Actor, Method: p.Request.Method, Shielded: shielded})
	f.Ledger.Questions.Open(x)
	_ = p.owe(record.OpAsk, x, nil) // only an undo is decoded
	f.Ledger.Joins.Open(id, step.ID, j)
	if m := p.recordedCancel(); m != nil && !shielded {
		f.addChore(ledger.Chore{Kind: ledger.JoinCanceled, Join: id, Text: m.Reason})
	}
}

// OpenJoins returns the join of a step that is asleep, or the open joins of a run.
func (p *Pending) OpenJoins() (joins []engine.ID) {
	for _, a := range p.Asks() {
		if a.Name == "" {
			joins = append(joins, a.ID)
		}
	}
	for _, j := range p.joinsInOrder() {
		joins = append(joins, j.ID)
	}
	return joins
}

// keepPart adds the answer to a question of a join, within the limit of all answers.
func keepPart(keeps []Kept, k Kept) []Kept {
	size := len(k.Outcome.Value)
	for _, old := range keeps {
		size += len(old.Outcome.Value)
	}
	if size > engine.AnswersLimit && keeps != nil {
		k.Outcome = &engine.Outcome{Failure: engine.DroppedValue}
	}
	return append(keeps, k)
}

// answerPart applies the op reply for a question of the join of p. The first answer of a wait for any withdraws the
// other questions at once, so that they take no offer. The row is touched already.
func (f *Flow) answerPart(p *Pending, x *record.ProgressOp, at engine.Position) {
	after := p.Request.After
	p.Keeps = keepPart(p.Keeps, Kept{ID: x.ID, Outcome: &x.Out, At: at, kind: keptAnswer})
	p.reindex(len(p.Keeps) - 1)
	if !after.Join.All {
		f.withdraw(p, &engine.After{Question: after.Question})
	}
	f.addChore(ledger.Chore{Kind: ledger.JoinChanged, Join: after.Question})
}

// SleepOn applies the op stored to an invocation that was loaded, and still waits for its join.
func (f *Flow) SleepOn(p *Pending) {
	f.Count[Asleep]--
	f.store(p)
}

// deliverResult books the outcome of a delegate for its join, whether or not that is still open. The body
// of a success is the request for the case that it is unused. A run gets the result when the delegate's Finallys have ended, since
// its next step may take the same lock.
func (f *Flow) deliverResult(p *Pending, o *engine.Outcome) {
	r, g := p.Request, p.Request.Delegation
	result := &record.ProgressOp{ID: r.ID, Name: g.Name, Out: *o}
	if o.Failure == nil {
		if u := ifUnused(r, o); u != nil {
			result.Body = record.UndoOp(g.For, u).Body
		}
	}
	f.Ledger.Joins.AddResult(g.Join, g.Index, result)
	c := ledger.Chore{Kind: ledger.DelegateEnded, Join: g.Join, Delegate: r.ID, Index: g.Index, Failed: o.Failure != nil, Text: g.Name}
	if g.OfRun { // the caller of a method may hold an actor that the Finally needs
		c.Awaits = f.finallysOf(p, o)
	}
	f.addChore(c)
}

// tally describes the progress of the join of p without its delegates, which Engine.addDelegates adds.
func (p *Pending) tally() *engine.Tally {
	j := p.Join()
	t := &engine.Tally{All: j.All, Total: j.Total, Answered: len(p.Keeps)}
	for _, q := range j.Questions {
		switch k := p.KeptOf(q.ID); {
		case k == nil:
			t.Open = append(t.Open, engine.Link{Name: q.Name})
		case k.failed():
			t.Failed, t.Failures = t.Failed+1, append(t.Failures, engine.Link{Name: q.Name})
		}
	}
	return t
}

// delegator returns the invocation in memory that cannot continue without the delegate p, or nil.
func (f *Flow) delegator(p *Pending) *Pending {
	g := p.Request.Delegation
	if g == nil || p.Status == Ended {
		return nil
	}
	if by := f.Requests[g.For]; by != nil && by.Join() != nil && by.Request.After.Question == g.Join && (by.Join().All || by.Join().Total == 1) {
		return by
	}
	return nil
}

// delegatesAbove maps each invocation that waits for p through a delegate to that delegate. It is nil for none.
func (f *Flow) delegatesAbove(p *Pending) (edges map[*Pending]*Pending) {
	for seen := 0; p != nil && seen < PerHold/2; seen++ { // waits for detached calls may form a cycle
		above := p.Parent
		if by := f.delegator(p); by != nil {
			if edges == nil {
				edges = map[*Pending]*Pending{}
			}
			edges[by], above = p, by
		}
		p = above
	}
	return edges
}

// DelegateOf reports whether p is a delegate of a join. The id of a delegate does not say so if it is that of a run.
func (p *Pending) DelegateOf(join engine.ID) bool {
	return p.Request.Delegation != nil && p.Request.Delegation.Join == join
}
