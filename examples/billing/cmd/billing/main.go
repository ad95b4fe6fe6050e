// Command billing runs the shop of package billing on three hosts, and kills them.
//
//	billing                     # place 5,000 orders, kill a source 10 times, check
//	billing --dir d init        # write d/hosts.yaml and a secret
//	billing --dir d serve one   # run one host, until interrupted
//	billing --dir d order 100   # place further orders
//	billing --dir d check       # check the invoices
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"strconv"
	"syscall"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/examples/billingrun"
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
	dir := flag.String("dir", "", "directory of the hosts (default a temporary one)")
	count := flag.Int("orders", 5000, "orders to place")
	kills := flag.Int("kills", 10, "number of times to kill a host")
	seed := flag.Uint64("seed", rand.Uint64(), "seed for the times and the victims of the kills")
	flag.Parse()
	verb := flag.Arg(0)
	switch {
	case verb == "":
		return ordeal(ctx, *dir, *count, *kills, *seed)
	case *dir == "":
		return fmt.Errorf("%s needs --dir", verb)
	case verb == "init":
		return billingrun.Init(*dir)
	}
	shop, err := billingrun.Open(*dir)
	if err != nil {
		return err
	}
	switch verb {
	case "serve":
		return shop.Serve(ctx, flag.Arg(1))
	case "order":
		n, err := strconv.Atoi(flag.Arg(1))
		if err != nil {
			return errors.New("order needs a number of orders")
		}
		return shop.Order(ctx, n)
	case "check":
		return verdict(shop.Check(ctx))
	}
	return fmt.Errorf("there is no command %q: use init, serve, order, check, or none", verb)
}

func ordeal(ctx context.Context, dir string, count, kills int, seed uint64) error {
	if kills < 1 || count < kills {
		return errors.New("there must be at least one kill, and an order for each")
	}
	if dir == "" {
		var err error
		if dir, err = os.MkdirTemp("", "shop"); err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(dir) }()
	}
	fmt.Printf("seed %d\n", seed)
	o := billingrun.Ordeal{Dir: dir, Orders: count, Kills: kills, Seed: seed, Out: os.Stdout}
	return verdict(o.Run(ctx))
}

func verdict(r billingrun.Report, err error) error {
	if err != nil {
		return fmt.Errorf("wrong result: %w", err)
	}
	fmt.Printf("correct: %d orders, %d of them refused; invoices 1 to %d without gaps; %d mails were repeated\n",
		r.Orders, r.Orders-r.Invoices, r.Invoices, r.Repeated)
	return nil
}
