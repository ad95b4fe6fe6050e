// Command large counts the reads and bytes of a leader whose store is larger than its cache. It starts its own
// PostgreSQL, or Kafka and Redis, on loopback, and prints JSON. The rows are described in internal/bench/README.md.
//
//	go run ./internal/bench/large --on postgres
//	go run ./internal/bench/large --on kafka --divide 8
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"strconv"
	"syscall"

	_ "github.com/pawl-go/pawl/engine/kafka"    // for --on
	_ "github.com/pawl-go/pawl/engine/postgres" // likewise
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

func main() {
	on := flag.String("on", "postgres", "the engine: postgres or kafka")
	actors := flag.Int("actors", 245_000, "actors with 4 kB of state; 0: leave their rows out")
	runs := flag.Int("runs", 75_000, "waiting runs with 2 kB of input; 0: leave their rows out")
	divide := flag.Int("divide", 1, "divides these numbers, the caches and the size of a checkpoint")
	flag.Parse()
	if err := run(*on, *actors, *runs, *divide); err != nil {
		fmt.Fprintln(os.Stderr, "large:", err)
		os.Exit(1)
	}
}

func run(on string, actors, runs, divide int) (err error) {
	if on != "postgres" && on != "kafka" || divide < 1 || divide > 1000 {
		return errors.New("--on must be postgres or kafka, and --divide from 1 to 1000")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	dir, err := os.MkdirTemp("", "pawl-large")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	fleet, err := servers.StartFleet(ctx, on, dir, true)
	if err != nil {
		return err
	}
	defer fleet.Close()
	rows := map[string]cost{}
	for _, job := range []struct {
		name string
		n    int
		do   func(*site, context.Context, int) map[string]cost
	}{{"documents", actors, (*site).documents}, {"orders", runs, (*site).orders}} {
		if job.n <= 0 {
			continue
		}
		s, err := siteAt(ctx, fleet.URL(job.name), job.name)
		if err != nil {
			return err
		}
		s.shrink(divide)
		maps.Copy(rows, job.do(s, ctx, max(job.n/divide, clients)))
		if s.close(); s.err != nil {
			return fmt.Errorf("measure %s: %w", job.name, s.err)
		}
	}
	return json.NewEncoder(os.Stdout).Encode(rows)
}

// siteAt prepares the engine of an application at a URL.
func siteAt(ctx context.Context, engineURL, name string) (*site, error) {
	u, err := engine.ParseURL(engineURL)
	if err != nil {
		return nil, err
	}
	s := &site{name: name}
	s.System, s.config, err = leader.Resolve(ctx, u, engine.Options{App: name})
	return s, err
}

// shrink divides the default sizes of the caches, of a checkpoint and of a cycle.
func (s *site) shrink(by int) {
	s.config.Engine.Set("cache", strconv.Itoa(96<<20/by))
	s.config.Engine.Set("checkpoint", strconv.Itoa(8<<20/by))
	s.config.Log.CacheBytes, s.config.Log.CycleBytes = tape.DefaultCacheBytes/by, int64(32<<20/by)
}
