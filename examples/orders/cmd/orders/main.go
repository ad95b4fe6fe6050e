// Command orders runs the shop of package orders, kills its processes, and checks its books. It needs
// the programs of PostgreSQL, and starts a server of its own.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"syscall"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/examples/ordersrun"
)

func main() {
	spawn.Main(ordersrun.Roles)
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "orders:", err)
		os.Exit(1)
	}
}

func run() (err error) {
	o := ordersrun.Ordeal{Out: os.Stdout}
	flag.IntVar(&o.Orders, "orders", 600, "orders to place; 0 leaves the shop to you")
	flag.IntVar(&o.Kills, "kills", 20, "kills of replicas and of PostgreSQL")
	flag.Uint64Var(&o.Seed, "seed", rand.Uint64(), "seed of the orders and the victims")
	flag.StringVar(&o.Shards, "shards", "", "postgres or kafka: the shop has tenants, and moves to four shards there after a quarter of the kills")
	flag.Parse()
	if o.Orders < 0 || o.Kills < 0 {
		return errors.New("--orders and --kills cannot be negative")
	}
	if o.Log, err = os.CreateTemp("", "orders-*.log"); err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := o.Run(ctx); err != nil {
		return fmt.Errorf("%w\nthe seed was %d, and the logs are in %s", err, o.Seed, o.Log.Name())
	}
	return errors.Join(o.Log.Close(), os.Remove(o.Log.Name()))
}
