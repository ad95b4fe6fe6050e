// Command soak kills the examples with -9, a thousand times by default, and audits each
// after a number of kills: nothing may be lost or doubled. It also checks the traces of
// the programs against the semantics.
//
//	go run ./internal/test/soak [--kills 1000] [--seed N] [--app bank] [--durability disk] [--actions-only] [--trace=false] [--limit 20m]
//
// It runs in rounds, over every application and durability, each round on new data with
// its own seed. With durability replicated it uses three hosts, and kills the active
// one (not for the counter, which has an external store). With postgres or kafka it starts that
// system, and the program that it kills is the leader. If a round fails, the program
// prints the seed to run it alone, keeps its data, and exits with 1.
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
	"syscall"
	"time"

	_ "github.com/pawl-go/pawl/engine/kafka"    // for its URLs
	_ "github.com/pawl-go/pawl/engine/postgres" // likewise
	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/examples/bankrun"
	"github.com/pawl-go/pawl/internal/test/examples/counterrun"
	"github.com/pawl-go/pawl/internal/test/examples/flightsrun"
)

// children holds the roles in which this program can be started.
var children = map[string]crash.App{
	"airline": flightsrun.Child,
	"bank":    bankrun.Child,
	"counter": counterrun.Child,
}

func main() {
	crash.Main(children)
	slog.SetLogLoggerLevel(slog.LevelError) // of the audits; the report contains the errors of a run
	var s soak
	flag.IntVar(&s.kills, "kills", 1000, "total number of kills")
	flag.IntVar(&s.round, "round", 25, "kills in a round")
	flag.Uint64Var(&s.seed, "seed", rand.Uint64(), "seed of the first round")
	flag.StringVar(&s.app, "app", "", "run only flights, bank or counter (default all)")
	flag.StringVar(&s.durability, "durability", "", "run only process, disk or replicated (default these three), or postgres or kafka")
	flag.BoolVar(&s.actionsOnly, "actions-only", false, "give the bank and the flights the option ActionsOnly")
	flag.BoolVar(&s.trace, "trace", true, "record traces, and check them against the semantics after each round")
	flag.StringVar(&s.tuning, "journal", "", "run only large or small: size of the journal between checkpoints (default both)")
	limit := flag.Duration("limit", 20*time.Minute, "time limit for the whole run")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeoutCause(ctx, *limit, fmt.Errorf("not done within the limit of %v", *limit))
	defer cancel()
	s.tell = func(line string) { fmt.Println(line) }
	sum, err := s.run(ctx)
	if sum != nil {
		fmt.Println(sum)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "soak:", err)
		if cause := context.Cause(ctx); cause != nil && !errors.Is(err, cause) {
			fmt.Fprintln(os.Stderr, "soak:", cause)
		}
		os.Exit(1)
	}
}
