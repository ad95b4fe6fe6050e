package flows

import (
	"context"
	"time"

	"github.com/pawl-go/pawl"

	"shop/store"
)

type Func = func(context.Context, int) (int, error)

func Host(app *pawl.App, f Func) { pawl.RegisterWorkflow(app, "hosted", f) }

func Stamped(context.Context, int) (int, error) { return store.Stamp().Day(), nil }

func Logged(f Func) Func {
	_ = time.Now()
	return func(ctx context.Context, n int) (int, error) { return f(ctx, n) }
}

func Step[T any](ctx context.Context, f func() T) (T, error) {
	return pawl.Act(ctx, "step", func(context.Context) (T, error) { return f(), nil })
}

func Each[T any](fs ...func() T) {
	for _, f := range fs {
		f()
	}
}
