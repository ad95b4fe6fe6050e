package local

import (
	"bytes"
	"cmp"
	"context"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Questions implements engine.Operator.
func (o operator) Questions(ctx context.Context, q engine.AskQuery) (page []engine.Ask, next string, err error) {
	if q.Offers {
		return o.e.listOffers(ctx, &q)
	}
	if !q.Question.IsZero() {
		a, err := o.e.ledger.Question(q.Question)
		if a == nil || !q.Selects(a) {
			return nil, "", err
		}
		return []engine.Ask{*a}, "", nil
	}
	return o.e.ledger.ListQuestions(ctx, &q)
}

// Reply implements engine.Operator.
func (o operator) Reply(ctx context.Context, id engine.ID, answer []byte) error {
	answer, err := engine.ValueApart(ctx, o.e, answer, large.From)
	if err != nil {
		return err
	}
	o, answer = o.as(ctx), bytes.Clone(answer) // the flow keeps the answer
	at, err := o.close(id, func(a *engine.Ask) (engine.Outcome, error) {
		if a.Name == "" { // only the sweep answers a join
			return engine.Outcome{}, engine.NoQuestion(id.String())
		}
		_, misfit, err := o.e.checkAnswer(a, answer)
		return engine.Outcome{Value: answer}, cmp.Or(err, misfit)
	})
	if err != nil {
		return err
	}
	if at != 0 {
		return o.acted(ctx, at)
	}
	known, same, err := o.e.wasAnswered(id, answer)
	if known && !same && large.Is(answer) && large.Size(answer) <= large.Inspected { // format 47 has recorded it whole
		if answer, err = large.Fetch(ctx, o.e, answer); err == nil {
			_, same, err = o.e.wasAnswered(id, answer)
		}
	}
	switch err = cmp.Or(err, o.e.wait(ctx, engine.Position(o.e.last.Load()))); {
	case err != nil:
		return err
	case !known:
		return engine.NoQuestion(id.String())
	case !same:
		return &engine.Error{Code: engine.ErrAnswered, Err: fmt.Errorf("the wait %v already received a different event, and only the first event counts", id)}
	}
	return nil
}

// wasAnswered is Reader.Answered, also for a question that takes a batch.
func (e *Engine) wasAnswered(question engine.ID, answer []byte) (known, same bool, err error) {
	if known, same, err = e.ledger.Answered(question, answer); known && !same {
		_, same, err = e.ledger.Answered(question, engine.EncodeAnswers([]engine.Answered{{Outcome: engine.Outcome{Value: answer}}}))
	}
	return known, same, err
}

// close records the outcome of a question. It returns 0 if the question is not open.
func (o operator) close(question engine.ID, outcome func(*engine.Ask) (engine.Outcome, error)) (engine.Position, error) {
	a, err := o.e.ledger.Question(question)
	if a == nil {
		return 0, err
	}
	out, err := outcome(a)
	if err != nil {
		return 0, err
	}
	o.e.awaitRoom(len(out.Value))
	return o.locked(func(*flow.Flow) (engine.Position, error) {
		p, err := o.e.fetch(a.Invocation, a.ID)
		if p == nil || err != nil {
			return 0, err
		}
		s, w, x := sweeper{o}, record.NewEncoder(), &ledger.Changes{}
		defer w.Free()
		w.Call = o.call
		reply := s.e.replyOp(a, engine.Answered{Name: a.Name, Outcome: out})
		if out.Failure == nil && p.Request.IsRun() {
			event := o.e.numberAnswer(a, x)
			event.Value = out.Value
			reply.Out.Value, reply.Body = ledger.Pack(a, []*ledger.Offer{event})
		}
		return s.recordReply(w, p, reply, x)
	})
}
