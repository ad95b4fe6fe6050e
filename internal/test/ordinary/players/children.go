package players

import (
	"cmp"
	"context"
	"sync"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/ordinary"
)

const (
	foreman pawl.Workflow[Bill, string] = "foreman"
	courier pawl.Workflow[Bill, string] = "courier"
)

func runForeman(ctx context.Context, bill Bill) (string, error) {
	child := pawl.Delegate(ctx, "courier", courier.Ref(bill.Debt), courier.Run, bill)
	if _, err := pawl.Receive[bool](ctx, "ready"); err != nil {
		return "", err
	}
	receipt, err := child.Wait(ctx)
	if isDeclined(err) {
		err = pawl.RetryAfter(err, bill.Time)
	}
	return receipt, err
}

func (b *bank) runCourier(ctx context.Context, bill Bill) (string, error) {
	if err := pawl.Offer(ctx, foreman.Ref(bill.Debt), "ready", true); err != nil {
		return "", err
	}
	receipt, err := b.runErrand(ctx, bill)
	if err == nil {
		_, err = act(ctx, "gate", b.openAtSecondAttempt, bill)
	}
	return receipt, err
}

func (b *bank) openAtSecondAttempt(_ context.Context, bill Bill) (string, error) {
	if _, tried := b.tried.Swap(bill.Debt, true); tried {
		return "open", nil
	}
	return "", errDeclined
}

func (p *play) renew(ctx context.Context, s ordinary.Step) error {
	receipt, err := pawl.Delegate(ctx, s.Name, foreman.Ref(s.Debt), foreman.Run, billOf(s)).Wait(ctx)
	p.enter(s.Debt, receipt)
	return err
}

func (p *play) arrivals(ctx context.Context, s ordinary.Step) error {
	var once sync.Once
	children, first := p.delegates(ctx, s), 0
	err := p.sideBySide(ctx, len(children)+1, len(children)+1, func(ctx context.Context, n int) error {
		defer once.Do(func() { first = n })
		if n == len(children) {
			return sleep(ctx, s)
		}
		receipt, err := children[n].Wait(ctx)
		p.enter(s.Items[n].Debt, receipt)
		return err
	})
	if err != nil {
		return err
	}
	return p.charge(ctx, decided(s, first))
}

func (p *play) final(ctx context.Context, s ordinary.Step) error {
	if err := pawl.DropUndos(ctx); err != nil {
		return err
	}
	return pawl.CleanUp(ctx, func(ctx context.Context) error { return p.charge(ctx, s) })
}

func (p *play) rent(ctx context.Context, s ordinary.Step) (err error) {
	defer func() {
		err = cmp.Or(err, pawl.CleanUp(ctx, func(ctx context.Context) error { return p.block(ctx, s.Branches[1]) }))
	}()
	return p.block(ctx, s.Branches[0])
}
