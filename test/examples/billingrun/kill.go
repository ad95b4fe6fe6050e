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
	"github.com/pawl-go/pawl/test/crash"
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
var Roles = spawn.Roles{"serve": crash.Role(func(ctx context.Context, args []string) error {
	fmt.Printf("ready {\"pid\":%d}\n", os.Getpid())
	return billing.Serve(ctx, args[0], slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn})))
})}

var items = []string{"book", "lamp", "desk", "chair", "clock"}

// Run publishes the orders, kills the process at times that depend on the seed, lets it
// complete its work, and checks the result.
func (o *Ordeal) Run(ctx context.Context) (Report, error) {
	in, err := queue.Open(filepath.Join(o.Dir, "orders"), queue.Config{Logger: o.Log})
	if err != nil {
		return Report{}, err
	}
	defer in.Close()
	// The process also creates these queues; Run creates them before, to watch them.
	for _, name := range []string{"reservations", "invoices"} {
		q, err := queue.Open(filepath.Join(o.Dir, name), queue.Config{Logger: o.Log})
		if err == nil {
			err = q.Close()
		}
		if err != nil {
			return Report{}, err
		}
	}
	services := &crash.Member{Name: "the services", Command: crash.Self("serve", o.Dir)}
	cast := &crash.Cast{Members: []*crash.Member{services}, Kills: o.Kills, Seed: o.Seed, Unit: "orders", Units: o.Orders, Out: o.Out}
	cast.Work = func(ctx context.Context) error {
		return crash.All(ctx,
			func(ctx context.Context) error {
				return publish(in, o.Orders, o.Seed, func(unit int) error { return cast.Admit(ctx, unit) })
			},
			func(ctx context.Context) error {
				types, err := o.await(ctx, "reservations", o.Orders, cast.Advance)
				if err == nil {
					_, err = o.await(ctx, "invoices", types["Reserved"], func() {})
				}
				return err
			})
	}
	// The services must also end without an error when they are asked to.
	cast.Audit = func(ctx context.Context) error { return services.Replace(ctx, services.Command) }
	if _, err := cast.Run(ctx); err != nil {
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
	return errors.Join(publish(q, n, seed, func(int) error { return nil }), q.Close())
}

// publish appends n orders. It calls admit before each, with the number of earlier orders.
func publish(q *queue.Queue, n int, seed uint64, admit func(int) error) error {
	p, r := service.NewPublisher(q, service.PublisherConfig{}), rand.New(rand.NewPCG(seed, 0))
	for id := 1; id <= n; id++ {
		if err := admit(id - 1); err != nil {
			return err
		}
		if _, err := p.Publish(billing.Order{ID: id, Item: items[r.IntN(len(items))], Count: 1 + r.IntN(5)}); err != nil {
			return err
		}
	}
	return nil
}

// await reads a queue until it has n messages, calls each for every message, and returns
// their number by type.
func (o *Ordeal) await(ctx context.Context, name string, n int, each func()) (map[string]int, error) {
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
			each()
		}
	}
	return types, nil
}
