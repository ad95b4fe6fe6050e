package local_test

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/engine/local"
)

// An operator cancels a run whose worker has left, before the run is placed anew. The other worker cleans up.
func TestACancelWaitsForTheNextPlaceOfARun(t *testing.T) {
	const booking pawl.Workflow[int, int] = "booking"
	dir, booked := t.TempDir(), make(chan struct{})
	var released atomic.Bool
	start := func(name string) *pawl.App {
		app, err := pawl.Open(t.Context(), "local:"+dir, pawl.Config{App: "shop", Component: name, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		pawl.RegisterWorkflow(app, booking, func(ctx context.Context, _ int) (int, error) {
			_, _ = pawl.Act(ctx, "book", func(context.Context) (int, error) { return 1, nil })
			if name == "first" {
				close(booked)
			}
			_, err := pawl.Receive[int](ctx, "paid")
			if errors.Is(err, pawl.ErrCanceled) && name == "second" {
				released.Store(true)
			}
			return 0, err
		})
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { app.Close() })
		return app
	}
	id := booking.Start(start("first").Context(t.Context()), "1", 0).ID()
	<-booked
	second := start("second")
	ctx := second.Context(t.Context())
	finish, err := local.BeginLeave(dir, "first")
	if err = errors.Join(err, second.Admin().Cancel(ctx, id, "not wanted"), finish()); err != nil {
		t.Fatal(err)
	}
	if _, err := booking.Attach(ctx, "1").Wait(ctx); !errors.Is(err, pawl.ErrCanceled) || !released.Load() {
		t.Errorf("the run ends with %v; its code has seen the cancel: %v", err, released.Load())
	}
}
