// Command philosophers runs the evening of package philosophers and prints whether the
// result is correct. It needs go, node 26 or newer, and npm.
package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"syscall"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/examples/philosophersrun"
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
	e := philosophersrun.Evening{Out: os.Stdout}
	flag.IntVar(&e.Meals, "meals", 100, "meals for each of the five philosophers")
	flag.IntVar(&e.Kills, "kills", 20, "number of times to kill one of the processes")
	flag.IntVar(&e.Hosts, "hosts", 3, "number of pairs of a runtime and node that host the actors")
	flag.Uint64Var(&e.Seed, "seed", rand.Uint64(), "seed for the times and the victims of the kills")
	flag.Parse()
	var err error
	if e.Dir, err = os.MkdirTemp("", "pawl"); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(e.Dir) }() // a temporary directory
	if e.Pawl, err = spawn.Pawl(ctx, e.Dir); err != nil {
		return err
	}
	fmt.Printf("seed %d\n", e.Seed)
	r, err := e.Run(ctx)
	if err != nil {
		return err
	}
	fmt.Printf("correct: %d meals, %d of them repeated after a crash; %d kills; no fork was used twice at a time, no dinner was lost\n",
		r.Meals, r.Again, r.Kills)
	return nil
}
