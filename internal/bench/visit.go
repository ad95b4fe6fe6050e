package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/devtools/counter"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
)

// Visitor is hosted by the workers that join and leave, and never called.
type Visitor struct{}

// Visit does nothing.
func (*Visitor) Visit(context.Context, pawl.None) (pawl.None, error) { return pawl.None{}, nil }

const (
	visitEvery     = 50 * time.Millisecond // time between two joins; the workers leave at once
	visitedClients = 4                     // clients that call meanwhile
)

// visits returns the job that measures calls while other workers join and leave an engine, and while none do.
func visits(engine string, calls func(context.Context) (rounds.Figure, error)) rounds.Job {
	visited := func(ctx context.Context) (rounds.Figure, error) {
		done, ended := make(chan struct{}), make(chan error, 1)
		go func() { ended <- visit(ctx, engine, done) }()
		f, err := calls(ctx)
		close(done)
		return f, errors.Join(err, <-ended)
	}
	return rounds.Job{Name: fmt.Sprintf("calls of %d clients", visitedClients), Sides: []rounds.Side{
		{Name: "joins and leaves", Do: visited}, {Name: "no joins or leaves", Do: calls},
	}}
}

// visit lets workers join and leave until done is closed.
func visit(ctx context.Context, url string, done <-chan struct{}) error {
	tick := time.NewTicker(visitEvery)
	defer tick.Stop()
	for n := 0; ; n++ {
		app, err := pawl.Open(ctx, url, counter.Config(fmt.Sprintf("visitor-%d", n)))
		if err != nil {
			return err
		}
		pawl.Register[Visitor](app)
		if err := errors.Join(app.Start(ctx), app.Close()); err != nil {
			return err
		}
		select {
		case <-tick.C:
		case <-done:
			return nil
		}
	}
}
