package flow

import (
	"cmp"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// closeQuestions closes those open questions of p that which selects. The row is touched already.
func (f *Flow) closeQuestions(p *Pending, which func(engine.ID) bool) {
	var rest []engine.Ask
	for _, a := range p.Asks() {
		if !which(a.ID) {
			rest = append(rest, a)
			continue
		}
		f.Ledger.Questions.Close(&a)
		delete(f.Awaited, a.ID)
		if a.Name == "" {
			f.addChore(ledger.Chore{Kind: ledger.JoinClosed, Join: a.ID})
		}
	}
	p.owing().asks = rest
}

// withdraw closes the questions of a step that ends, but for those that the next step waits for.
func (f *Flow) withdraw(p *Pending, but *engine.After) {
	if p.owed != nil {
		f.closeRunJoins(p)
		f.closeQuestions(p, func(id engine.ID) bool { return !waitsFor(but, id) })
	}
}

// reply applies the op reply: the question has an answer, or has expired.
func (f *Flow) reply(p *Pending, x *record.ProgressOp, at engine.Position) {
	joined := p.Join() != nil && x.ID == p.Request.After.Question
	kind := keptAnswer
	if a := p.OpenAsk(x.ID); a != nil && a.Name == "" || x.Workflow == record.Closes {
		kind = keptJoin
		f.closeRunJoin(p, x.ID)
	}
	for _, rival := range f.Awaited[x.ID] {
		delete(f.Awaited, rival)
	}
	f.closeQuestions(p, func(id engine.ID) bool { return id == x.ID || joined })
	if x.Kind.InDoubt() {
		p.learn(doubtBelow)
	}
	if x.Out.Failure == nil && kind != keptJoin {
		f.Ledger.Questions.RememberAnswer(x.ID, x.Out.Value, x.When)
	}
	if p.Join() != nil && !joined {
		f.answerPart(p, x, at)
		return
	}
	if p.Status == Asleep && !p.Suspended() {
		p.Request = answered(p.Request, &x.Out)
		if !p.Request.IsRun() {
			p.Request.Arrival = x.When.Sub(p.Request.Created)
		}
		p.replaceKeeps(nil)
		if joined {
			p.Request.After.Name = x.Name
		}
		f.wake(p, x.When, false, at)
		return
	}
	k := Kept{ID: x.ID, Outcome: new(x.Out), At: at, kind: kind, when: record.Nanos(cmp.Or(x.Due, x.When)), envelope: string(x.Body)}
	f.keep(p, k)
	if p.Suspended() {
		f.wake(p, x.When, p.wakesByTime(x), at)
	} else if p.Worker != nil {
		p.Worker.Respond(k.response())
	}
}

// answered returns a step that waits for a question, with the question's outcome.
func answered(r *engine.Request, o *engine.Outcome) *engine.Request {
	c, after := *r, *cmp.Or(r.After, &engine.After{})
	c.Payload, c.After, after.Failure = o.Value, &after, o.Failure
	return &c
}

// repeatAnswers tells a worker that has resumed the answers of p's step.
func (p *Pending) repeatAnswers() {
	for _, k := range p.Keeps {
		if k.isAnswer() {
			p.Worker.Respond(k.response())
		}
	}
}
