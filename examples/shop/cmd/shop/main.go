// Command shop runs the shop of package shop for a day, and prints whether its books
// are correct. It needs go, node 26 or newer, python3, and a JDK.
package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/examples/shoprun"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "wrong result:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	d := shoprun.Day{Out: os.Stdout}
	flag.IntVar(&d.Orders, "orders", 400, "total number of orders")
	flag.IntVar(&d.Customers, "customers", 8, "number of customers, each with one order at a time")
	flag.IntVar(&d.Kills, "kills", 20, "number of times to kill one of the processes")
	flag.Uint64Var(&d.Seed, "seed", rand.Uint64(), "seed for the times and the victims of the kills")
	flag.Parse()
	var err error
	if d.Dir, err = os.MkdirTemp("", "pawl"); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(d.Dir) }() // a temporary directory
	if d.Pawl, err = spawn.Pawl(ctx, d.Dir); err != nil {
		return err
	}
	if d.Order, err = spawn.Build(ctx, d.Dir, "./examples/shop/cmd/order"); err != nil {
		return err
	}
	fmt.Printf("seed %d: node, Go, Java and Python behind one pawl serve; %d orders of %d customers\n", d.Seed, d.Orders, d.Customers)
	r, err := d.Run(ctx)
	if err != nil {
		return err
	}
	fmt.Printf("correct: %d orders, each paid once and shipped once; %d kills; customers repeated their request %d times, the longest wait was %v\n",
		r.Orders, r.Kills, r.Again, r.Longest.Round(time.Millisecond))
	return nil
}
