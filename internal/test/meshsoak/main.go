// Command meshsoak sends millions of messages between two processes while it kills
// connections at random, and checks what the mesh promises: of each sender to each
// actor no message is handled twice or late, and every message is accounted for.
//
//	go run ./internal/test/meshsoak --messages 10000000
//
// Half the messages go each way, from eight senders to eight actors on each side,
// most of up to 100 bytes, some of 50,000, which travel in fragments. After a random
// number of messages a connection, or now and then all of them, is reset; senders
// then wait for the link and continue. The seed decides when and which.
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
)

func main() {
	spawn.Main(roles)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var o options
	flag.IntVar(&o.messages, "messages", 10_000_000, "number of messages, both directions together")
	flag.Uint64Var(&o.seed, "seed", 0, "seed that selects the connections to kill; 0: random")
	flag.Parse()
	o.progress = os.Stdout
	if err := run(ctx, o); err != nil {
		fmt.Fprintln(os.Stderr, "soak:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, o options) error {
	if o.seed == 0 {
		o.seed = rand.Uint64()
	}
	fmt.Printf("%d messages, seed %d\n", o.messages, o.seed)
	begun := time.Now()
	r, err := soak(ctx, o)
	if err != nil {
		return fmt.Errorf("seed %d: %w", o.seed, err)
	}
	fmt.Printf("%v in %v\n", r, time.Since(begun).Round(time.Second))
	return r.verdict()
}
