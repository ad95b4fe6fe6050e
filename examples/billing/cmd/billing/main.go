// Command billing runs the shop of package billing and kills it.
//
//	billing                    # publish 5,000 orders, kill the services 20 times, check
//	billing --dir d serve      # only run the services on d, until interrupted
//	billing --dir d order 100  # only publish orders to d
//	billing --dir d check      # only check
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"os/signal"
	"strconv"
	"syscall"

	"github.com/pawl-go/pawl/examples/billing"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
	"github.com/pawl-go/pawl/test/examples/billingrun"
)

func main() {
	spawn.Main(billingrun.Roles)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "billing:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	dir := flag.String("dir", "", "directory of the queues (default a temporary one)")
	count := flag.Int("orders", 5000, "orders to publish")
	kills := flag.Int("kills", 20, "number of times to kill the services")
	seed := flag.Uint64("seed", rand.Uint64(), "seed for the orders and the times of the kills")
	flag.Parse()
	log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
	verb := flag.Arg(0)
	if verb != "" && *dir == "" {
		return fmt.Errorf("%s needs --dir", verb)
	}
	switch verb {
	case "":
		return ordeal(ctx, *dir, *count, *kills, *seed, log)
	case "serve":
		return billing.Serve(ctx, *dir, log)
	case "order":
		n, err := strconv.Atoi(flag.Arg(1))
		if err != nil {
			return errors.New("order needs a number of orders")
		}
		return billingrun.Publish(*dir, n, *seed, log)
	case "check":
		return verdict(billingrun.Check(*dir))
	}
	return fmt.Errorf("there is no command %q: use serve, order, check, or none", verb)
}

func ordeal(ctx context.Context, dir string, count, kills int, seed uint64, log *slog.Logger) error {
	if kills < 1 || count < kills {
		return errors.New("there must be at least one kill, and an order for each")
	}
	if dir == "" {
		var err error
		if dir, err = os.MkdirTemp("", "orders"); err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(dir) }()
	}
	fmt.Printf("seed %d\n", seed)
	o := billingrun.Ordeal{Dir: dir, Orders: count, Kills: kills, Seed: seed, Out: os.Stdout, Log: log}
	return verdict(o.Run(ctx))
}

func verdict(r billingrun.Report, err error) error {
	if err != nil {
		return fmt.Errorf("wrong result: %w", err)
	}
	fmt.Printf("correct: %d orders, each decided once: %d reserved, %d refused; invoices 1 to %d without gaps\n",
		r.Orders, r.Reserved, r.Refused, r.Invoices)
	return nil
}
