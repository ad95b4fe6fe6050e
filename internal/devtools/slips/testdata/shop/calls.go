package shop

import (
	"context"
	"iter"
	"slices"
	"time"

	"example.org/library"
	"github.com/pawl-go/pawl"

	"shop/flows"
	"shop/store"
)

type shop struct {
	prices interface{ Price(context.Context) }
	now    func() time.Time
}

func register(app *pawl.App) {
	s := &shop{now: time.Now}
	pawl.RegisterWorkflow(app, "order", s.order)
	pawl.RegisterWorkflow[int, int](app, "again", s.order)
	pawl.RegisterWorkflow(app, "made", newFlow())
	pawl.RegisterWorkflow(app, "stamped", flows.Stamped) // want clock: time.Now .* at shop/store/store.go:15, through flows.Stamped
	host(app, flows.Logged(func(context.Context, int) (int, error) {
		return time.Now().Day(), nil // want clock
	}))
	pawl.RegisterUndo(app, "undo", func(context.Context, int, string, *int) error {
		repeat(1, func() { time.Sleep(1) })
		return nil
	})
}

func host(app *pawl.App, f flows.Func) { flows.Host(app, f) }

func newFlow() flows.Func {
	_ = time.Now()
	return func(context.Context, int) (int, error) {
		return time.Now().Day(), nil // want clock
	}
}

func (s *shop) order(ctx context.Context, _ int) (int, error) {
	usual(ctx)
	harmless(ctx)
	recorded(ctx)
	silenced()
	functionValues(ctx)
	orderMatters(ctx, nil)
	orderIsHarmless(ctx, nil)
	s.now()             // want clock
	s.prices.Price(ctx) // want database: .*store.go:11
	store.Stamp()       // want clock: .*store.go:15
	store.Now()         // want clock
	return 0, nil
}

func functionValues(ctx context.Context) {
	pawl.Branches[int](ctx, 0).Go(func(context.Context) (int, error) {
		return time.Now().Day(), nil // want clock
	})
	pawl.CleanUp(ctx, func(context.Context) error {
		time.Sleep(1) // want timer
		return nil
	})
	defer func() { time.Sleep(1) }()                                             // want timer
	repeat(2, func() { time.Sleep(1) })                                          // want timer
	library.Span(func() { time.Sleep(1) })                                       // want timer
	flows.Each(nil, time.Now)                                                    // want clock
	(*shop).with(nil, func() { time.Sleep(1) })                                  // want timer
	slices.IndexFunc([]int{}, func(n int) bool { return n == time.Now().Day() }) // want clock
	for range days() {
	}
	for _, f := range map[string][]func(){"a": {nap}}["a"] {
		f()
	}

	step := func(f func() time.Time) { flows.Step(ctx, f) }
	step(time.Now)
	for _, action := range slices.Concat(append([]func() time.Time{}, time.Now)) {
		step(action)
	}
}

func (*shop) with(f func()) { f() }

func nap() { time.Sleep(1) } // want timer

func repeat(n int, f func()) {
	if n > 0 {
		repeat(n-1, f)
		f()
	}
}

func days() iter.Seq[int] {
	return func(yield func(int) bool) { yield(time.Now().Day()) } // want clock
}
