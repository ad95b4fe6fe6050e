// Command failover runs the examples on an engine for many hosts, and kills its processes with
// -9 in turn: the leader, a worker, and those of the systems below, such as a broker and Redis.
//
//	go run ./internal/test/failover --engine hosts|kafka|postgres [--kills 1000] [--victims keeper] [--apps airline]
//
//	this process: callers --+                     +-- pawl serve (leader) --+
//	worker 1 ------------+-- the engine's URL -+   pawl serve            +-- Kafka, Redis
//	worker 2 ------------+                         pawl serve -----------+
//	     +--> a file with a line for each run of a method
//
// It runs in rounds, each on new data. The callers use no idempotency keys and repeat no call.
// A round fails if a caller sees an error, if the books of an application are wrong, if a method
// runs again although its worker lives, or if the trace violates the semantics. Then the
// program keeps the data and logs, and exits with 1. Methods may run again after a broker or a
// database was away for longer than sessions wait, which the output reports.
//
// The pause of a kill lasts until eight calls of different actors, made right after it, are answered.
package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

func main() {
	spawn.Main(roles)
	p := plan{out: os.Stdout}
	name := flag.String("engine", "hosts", "one of "+strings.Join(servers.FleetNames(), ", "))
	small := flag.Bool("small", false, "one broker instead of three")
	flag.IntVar(&p.kills, "kills", 1000, "total number of kills")
	flag.IntVar(&p.round, "round", 50, "kills in a round")
	flag.StringVar(&p.victims, "victims", "all", "all, or only the keeper")
	flag.IntVar(&p.systemEvery, "system-every", 25, "with all victims, one kill in so many hits a system below the engine")
	flag.StringVar(&p.apps, "apps", "airline,bank,orders", "the applications")
	flag.IntVar(&p.rate, "rate", 20, "flights, transfers and orders per second, each")
	flag.IntVar(&p.units, "units", 0, "least number of each in a round; the kills are spread over them")
	flag.Uint64Var(&p.seed, "seed", rand.Uint64(), "seed of the moments of the kills")
	flag.BoolVar(&p.actionsOnly, "actions-only", false, "give types the option ActionsOnly; only internal/test/soak has them in the keeper's process, where they begin early")
	flag.BoolVar(&p.backlog, "backlog", false, "let every tell wait on disk that may")
	flag.BoolVar(&p.verbose, "v", false, "print a line for each kill")
	flag.StringVar(&p.pawl, "pawl", "", "path of the command pawl (default: it is built)")
	flag.Parse()
	if err := run(p, *name, *small); err != nil {
		fmt.Fprintln(os.Stderr, "failover:", err)
		os.Exit(1)
	}
}

func run(p plan, name string, small bool) (err error) {
	if err := p.validate(); err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if p.dir, err = os.MkdirTemp("", "failover-"); err != nil {
		return err
	}
	defer func() {
		if err == nil || ctx.Err() != nil || p.engine == nil {
			_ = os.RemoveAll(p.dir) // it is temporary
		}
	}()
	fmt.Printf("starting %s; seed %d\n", name, p.seed)
	if p.engine, err = servers.StartFleet(ctx, name, p.dir, small); err != nil {
		return err
	}
	defer p.engine.Close()
	if p.backlog {
		p.engine.Flags = []string{"--in-memory", "1"}
	}
	if p.pawl == "" {
		if p.pawl, err = spawn.Pawl(ctx, p.dir); err != nil {
			return err
		}
	}
	return p.run(ctx)
}
