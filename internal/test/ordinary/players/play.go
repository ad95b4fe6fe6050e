package players

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/ordinary"
)

// play is one attempt of a run.
type play struct {
	*bank
	act func(ctx context.Context, name string, pay payment, bill Bill, opts ...pawl.ActOption) (string, error)
	// sideBySide runs count branches, at most limit at a time. The first error cancels the others, and is returned.
	sideBySide func(ctx context.Context, count, limit int, branch func(ctx context.Context, n int) error) error

	mu    sync.Mutex
	books ordinary.Books
}

func (p *play) run(ctx context.Context, name string, steps []ordinary.Step) (ordinary.Books, error) {
	p.books = ordinary.Books{}
	if err := p.note("attempt", name, "-"); err != nil {
		return nil, err
	}
	return p.books, p.block(ctx, steps)
}

func (p *play) block(ctx context.Context, steps []ordinary.Step) error {
	verbs := map[ordinary.Verb]func(context.Context, ordinary.Step) error{
		ordinary.Charge: p.charge, ordinary.Retry: p.retry, ordinary.Fallback: p.fallback, ordinary.Timeout: p.timeout,
		ordinary.Tell: p.tell, ordinary.Call: p.call, ordinary.Impatient: p.impatient, ordinary.Fail: fail,
		ordinary.Sleep: sleep, ordinary.Receive: p.receive, ordinary.Ask: p.ask, ordinary.Bids: p.bids, ordinary.Poll: p.poll,
		ordinary.Delegate: p.delegate, ordinary.First: p.first, ordinary.Stamp: p.stamp, ordinary.Patched: p.patched,
		ordinary.All: p.all, ordinary.Pool: p.pool, ordinary.Collect: p.collect, ordinary.Race: p.race, ordinary.Decline: p.decline,
		ordinary.Renew: p.renew, ordinary.Arrivals: p.arrivals, ordinary.Final: p.final, ordinary.Rent: p.rent,
	}
	for _, s := range steps {
		if err := verbs[s.Verb](ctx, s); err != nil {
			return err
		}
	}
	return nil
}

func (p *play) enter(debt, receipt string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.books[debt] = receipt
}

func decided(s ordinary.Step, decision any) ordinary.Step {
	s.Debt, s.Millis = fmt.Sprintf("%s=%v", s.Debt, decision), 0
	return s
}

func (p *play) chargeBy(ctx context.Context, s ordinary.Step, pay payment, opts ...pawl.ActOption) error {
	receipt, err := p.act(ctx, s.Name, pay, billOf(s), opts...)
	p.enter(s.Debt, receipt)
	return err
}

func (p *play) charge(ctx context.Context, s ordinary.Step) error { return p.chargeBy(ctx, s, p.pay) }

func (p *play) retry(ctx context.Context, s ordinary.Step) error {
	return p.chargeBy(ctx, s, p.loseFirstAnswer)
}

func (p *play) fallback(ctx context.Context, s ordinary.Step) error {
	first := decided(s, "first")
	first.Undo = false
	if err := p.chargeBy(ctx, first, p.refuseOnce); !isDeclined(err) {
		return err
	}
	return p.charge(ctx, decided(s, "second"))
}

func (p *play) timeout(ctx context.Context, s ordinary.Step) error {
	err := p.chargeBy(ctx, s.Items[0], p.pay, pawl.Backoff{Attempts: 1, Timeout: duration(s)})
	return p.decideUnlessLate(ctx, s, "prompt", pawl.OutcomeUnknown(err), err)
}

// decideUnlessLate pays for a step whose wait has ended with err. Late says that err is the time-out of that wait.
func (p *play) decideUnlessLate(ctx context.Context, s ordinary.Step, decision string, late bool, err error) error {
	if late {
		decision = "late"
	} else if err != nil {
		return err
	}
	return p.charge(ctx, decided(s, decision))
}

func (p *play) tell(ctx context.Context, s ordinary.Step) error {
	err := pawl.Tell(ctx, pawl.Actor[*Desk](s.Name), (*Desk).Book, billOf(s))
	if err == nil {
		p.enter(s.Debt, s.Debt)
	}
	return err
}

func (p *play) call(ctx context.Context, s ordinary.Step) error {
	receipt, err := pawl.Call(ctx, pawl.Actor[*Desk](s.Name), (*Desk).Book, billOf(s), refundOf[pawl.CallOption](billOf(s))...)
	p.enter(s.Debt, receipt)
	return err
}

func (p *play) impatient(ctx context.Context, s ordinary.Step) error {
	limited, cancel := context.WithTimeout(ctx, duration(s))
	defer cancel()
	err := p.call(limited, s.Items[0])
	return p.decideUnlessLate(ctx, s, "prompt", errors.Is(err, context.DeadlineExceeded), err)
}

func (p *play) stamp(ctx context.Context, s ordinary.Step) error {
	return p.charge(ctx, decided(s, fmt.Sprintf("%d,%v,%s", pawl.Now(ctx).UnixNano(), pawl.Random(ctx, ""), pawl.UUID(ctx, s.Name))))
}

func (p *play) patched(ctx context.Context, s ordinary.Step) error {
	if !pawl.Patched(ctx, s.Debt) {
		return nil
	}
	return p.charge(ctx, s)
}

func fail(context.Context, ordinary.Step) error { return errDeclined }
