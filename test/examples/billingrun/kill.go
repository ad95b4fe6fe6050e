package billingrun

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"

	"github.com/pawl-go/pawl/examples/billing"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/service"
)

// Ordeal is a run in which the process of the services is killed.
type Ordeal struct {
	Dir    string // directory of the queues
	Orders int    // number of orders to publish
	Kills  int
	Seed   uint64
	Out    io.Writer // receives a line for each kill
	Log    *slog.Logger
}

// Roles must be passed to spawn.Main by a program that runs an ordeal.
var Roles = spawn.Roles{"serve": func(args []string) error {
	return billing.Serve(context.Background(), args[0], slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn})))
}}

var items = []string{"book", "lamp", "desk", "chair", "clock"}

// Run publishes the orders, kills the process at times that depend on the seed, lets it
// complete its work, and checks the result.
func (o *Ordeal) Run(ctx context.Context) (Report, error) {
	in, err := queue.Open(filepath.Join(o.Dir, "orders"), queue.Config{Logger: o.Log})
	if err != nil {
		return Report{}, err
	}
	defer in.Close()
	// The process also creates this queue; Run creates it before, to watch it.
	watched := filepath.Join(o.Dir, "reservations")
	q, err := queue.Open(watched, queue.Config{Logger: o.Log})
	if err == nil {
		err = q.Close()
	}
	if err != nil {
		return Report{}, err
	}
	r := rand.New(rand.NewPCG(o.Seed, 0))
	published := 0
	for kill := range o.Kills {
		upTo := o.Orders * (kill + 1) / o.Kills
		if err := publish(in, r, published, upTo); err != nil {
			return Report{}, err
		}
		published = upTo
		at := r.IntN(o.Orders/o.Kills + 1)
		if err := o.life(ctx, watched, at); err != nil {
			return Report{}, err
		}
		fmt.Fprintf(o.Out, "kill %d of %d, after %d of %d orders\n", kill+1, o.Kills, at, published)
	}
	if err := o.last(ctx); err != nil {
		return Report{}, err
	}
	return Check(o.Dir)
}

// Publish appends n orders to the queue in dir.
func Publish(dir string, n int, seed uint64, log *slog.Logger) error {
	q, err := queue.Open(filepath.Join(dir, "orders"), queue.Config{Logger: log})
	if err != nil {
		return err
	}
	return errors.Join(publish(q, rand.New(rand.NewPCG(seed, 0)), 0, n), q.Close())
}

// publish appends the orders after from, up to upTo.
func publish(q *queue.Queue, r *rand.Rand, from, upTo int) error {
	p := service.NewPublisher(q, service.PublisherConfig{})
	for id := from + 1; id <= upTo; id++ {
		if _, err := p.Publish(billing.Order{ID: id, Item: items[r.IntN(len(items))], Count: 1 + r.IntN(5)}); err != nil {
			return err
		}
	}
	return nil
}

// life starts the process, and kills it when it has written the given number of
// decisions.
func (o *Ordeal) life(ctx context.Context, watched string, decisions int) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	q, err := queue.OpenReadOnly(watched, queue.Config{Logger: o.Log})
	if err != nil {
		return err
	}
	defer q.Close()
	t := q.NewTailer(q.Last() + 1)
	defer t.Close()
	p, err := spawn.StartChild(spawn.Command(ctx, "serve", o.Dir))
	if err != nil {
		return err
	}
	go func() {
		_ = p.Wait() // the error is returned below
		cancel()
	}()
	for range decisions {
		if _, _, err = t.Next(ctx); err != nil {
			break
		}
	}
	p.Kill()
	if err != nil {
		return fmt.Errorf("the process has ended by itself: %w", p.Wait())
	}
	return nil
}

// last runs the services in this process until every order is processed.
func (o *Ordeal) last(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ended := make(chan error, 1)
	go func() {
		defer cancel()
		ended <- billing.Serve(ctx, o.Dir, o.Log)
	}()
	types, err := o.await(ctx, "reservations", o.Orders)
	if err == nil {
		_, err = o.await(ctx, "invoices", types["Reserved"])
	}
	cancel()
	return errors.Join(err, <-ended)
}

// await reads a queue until it has n messages, and returns their number by type.
func (o *Ordeal) await(ctx context.Context, name string, n int) (map[string]int, error) {
	q, err := queue.OpenReadOnly(filepath.Join(o.Dir, name), queue.Config{Logger: o.Log})
	if err != nil {
		return nil, err
	}
	defer q.Close()
	t := q.NewTailer(0)
	defer t.Close()
	types := map[string]int{}
	for seen := 0; seen < n; {
		_, p, err := t.Next(ctx)
		if err != nil {
			return nil, err
		}
		e, err := service.Decode(p)
		if err != nil {
			return nil, err
		}
		if e.Kind == service.Message {
			types[e.Type]++
			seen++
		}
	}
	return types, nil
}
