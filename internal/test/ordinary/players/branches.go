package players

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/ordinary"
)

func inBranches(ctx context.Context, count, limit int, branch func(ctx context.Context, n int) error) error {
	group := pawl.Branches[pawl.None](ctx, limit)
	for n := range count {
		group.Go(func(ctx context.Context) (pawl.None, error) { return pawl.None{}, branch(ctx, n) })
	}
	_, err := group.Wait()
	return err
}

func inGoroutines(ctx context.Context, count, limit int, branch func(ctx context.Context, n int) error) (first error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var running sync.WaitGroup
	var failed sync.Once
	room := make(chan struct{}, limit)
	for n := range count {
		room <- struct{}{}
		running.Go(func() {
			defer func() { <-room }()
			if err := branch(ctx, n); err != nil {
				failed.Do(func() { first = err })
				cancel()
			}
		})
	}
	running.Wait()
	return first
}

// each runs the branches of a step side by side, and calls then in each branch that has succeeded.
func (p *play) each(ctx context.Context, s ordinary.Step, then func(ctx context.Context, n int) error) error {
	return p.sideBySide(ctx, len(s.Branches), len(s.Branches), func(ctx context.Context, n int) error {
		if err := p.block(ctx, s.Branches[n]); err != nil {
			return err
		}
		return then(ctx, n)
	})
}

func (p *play) all(ctx context.Context, s ordinary.Step) error {
	return p.each(ctx, s, func(context.Context, int) error { return nil })
}

func (p *play) pool(ctx context.Context, s ordinary.Step) error {
	return p.sideBySide(ctx, len(s.Branches), 2, func(ctx context.Context, n int) error { return p.block(ctx, s.Branches[n]) })
}

func (p *play) collect(ctx context.Context, s ordinary.Step) error {
	arrivals := make(chan int, len(s.Branches))
	err := p.each(ctx, s, func(_ context.Context, n int) error {
		arrivals <- n
		return nil
	})
	for rank := 0; err == nil && len(arrivals) > 0; rank++ {
		if err = p.charge(ctx, decided(s.Items[<-arrivals], rank)); err == nil {
			err = sleep(ctx, s)
		}
	}
	return err
}

func (p *play) race(ctx context.Context, s ordinary.Step) error {
	var won atomic.Bool
	return p.each(ctx, s, func(ctx context.Context, n int) error {
		if won.Swap(true) {
			return nil
		}
		return p.charge(ctx, decided(s, n))
	})
}

func (p *play) decline(ctx context.Context, s ordinary.Step) error {
	err := p.sideBySide(ctx, 2, 2, func(ctx context.Context, n int) error {
		if n == 0 {
			return p.all(ctx, s)
		}
		err := sleep(ctx, s)
		if err == nil {
			_, err = p.act(ctx, "card "+s.Name, refuse, Bill{})
		}
		return err
	})
	if !isDeclined(err) {
		return err
	}
	p.mu.Lock()
	progress := len(p.books)
	p.mu.Unlock()
	return p.charge(ctx, decided(s, progress))
}
