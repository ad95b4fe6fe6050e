package main

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"os"
	"strconv"

	"github.com/pawl-go/pawl"
	_ "github.com/pawl-go/pawl/engine/kafka"
	_ "github.com/pawl-go/pawl/engine/postgres"
	"github.com/pawl-go/pawl/internal/bench/internal/pages"
	"github.com/pawl-go/pawl/internal/bench/internal/shape"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

// roles makes this program Pawl's worker in Go.
func roles() spawn.Roles { return spawn.Roles{"worker": work} }

func work(args []string) error {
	setup, text, err := shape.ReadSetup(args[0])
	if err != nil {
		return err
	}
	ctx, warnings := context.Background(), slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
	app, err := pawl.Open(ctx, setup.URL, pawl.Config{App: "main", Logger: warnings})
	if err != nil {
		return err
	}
	defer app.Close()
	pages.Register(app, text, setup.Retention())
	pawl.Register[Counter](app)
	if err := app.Start(ctx); err != nil {
		return err
	}
	ctx = app.Context(ctx)
	return shape.Serve(func(id string, s shape.Shape) (int, error) {
		if s == call {
			_, err := pawl.Call(ctx, pawl.Actor[*Counter](strconv.Itoa(rand.IntN(counters))), (*Counter).Add, 1)
			return 0, err
		}
		return pages.Workflow.Start(ctx, id, s).Wait(ctx)
	})
}

// call is the shape of no workflow: it stands for a call to one of the counters.
var call shape.Shape

const counters = 1000

// Counter is the actor of a call.
type Counter struct{ count pawl.Value[int] }

// Add returns the new count.
func (c *Counter) Add(ctx context.Context, amount int) (int, error) {
	return c.count.Update(ctx, func(n int) int { return n + amount }), nil
}
