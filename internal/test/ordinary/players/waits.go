package players

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/ordinary"
)

func sleep(ctx context.Context, s ordinary.Step) error { return pawl.Sleep(ctx, s.Name, duration(s)) }

func (p *play) receive(ctx context.Context, s ordinary.Step) error {
	var opts []pawl.AskOption
	if s.Millis > 0 {
		opts = append(opts, pawl.Within(duration(s)))
	}
	answer, err := pawl.Receive[string](ctx, s.Name, opts...)
	return p.decideUnlessLate(ctx, s, answer, errors.Is(err, pawl.ErrExpired), err)
}

func (p *play) ask(ctx context.Context, s ordinary.Step) error {
	question := pawl.Ask[string](ctx, s.Name, nil)
	if err := question.Err(); err != nil {
		return err
	}
	mail := func(context.Context) (pawl.None, error) {
		return pawl.None{}, p.note("question", s.Debt, question.ID())
	}
	if _, err := pawl.Act(ctx, "mail "+s.Name, mail); err != nil {
		return err
	}
	answer, err := question.Wait(ctx)
	if err != nil {
		return err
	}
	return p.charge(ctx, decided(s, answer))
}

func (p *play) bids(ctx context.Context, s ordinary.Step) error {
	end := pawl.Timer(ctx, "end "+s.Name, pawl.After(duration(s)))
	var bids []byte
	inTime := 0
	for open := true; len(bids) < 3; {
		question := pawl.Ask[string](ctx, s.Name, nil)
		if open {
			first, err := pawl.Any(ctx, question, end)
			if err != nil {
				return err
			}
			if open = first == question; !open {
				continue
			}
			inTime++
		}
		bid, err := question.Wait(ctx)
		if err != nil {
			return err
		}
		bids = append(bids, bid...)
	}
	return p.charge(ctx, decided(s, fmt.Sprintf("%d%s", inTime, bids)))
}

func (p *play) delegates(ctx context.Context, s ordinary.Step) (questions []*pawl.Question[string]) {
	for n, item := range s.Items {
		p.enter(item.Debt, "")
		name, bill := fmt.Sprint(s.Name, "/", n), billOf(item)
		if undo := refundOf[pawl.TellOption](bill); item.Verb == ordinary.Call {
			questions = append(questions, pawl.Delegate(ctx, name, pawl.Actor[*Desk](item.Name), (*Desk).Book, bill, undo...))
		} else {
			questions = append(questions, pawl.Delegate(ctx, name, errand.Ref(item.Debt), errand.Run, bill, undo...))
		}
	}
	return questions
}

func (p *play) delegate(ctx context.Context, s ordinary.Step) error {
	results, err := pawl.All(ctx, p.delegates(ctx, s)...)
	for n, r := range results {
		if r.Err != nil {
			return r.Err
		}
		p.enter(s.Items[n].Debt, r.Value)
	}
	return err
}

func (p *play) first(ctx context.Context, s ordinary.Step) error {
	questions := p.delegates(ctx, s)
	first, err := pawl.Any(ctx, questions[0], questions[1])
	if err != nil {
		return err
	}
	winner := slices.IndexFunc(questions, func(q *pawl.Question[string]) bool { return q == first })
	receipt, err := questions[winner].Wait(ctx)
	if err != nil {
		return err
	}
	p.mu.Lock()
	p.books[s.Items[winner].Debt] = receipt
	delete(p.books, s.Items[1-winner].Debt)
	p.mu.Unlock()
	return p.charge(ctx, decided(s, winner))
}
