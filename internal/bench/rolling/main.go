// Command rolling replaces three replicas on PostgreSQL one after another, under a steady load of calls and runs. A tenth of the runs
// have a slow action. The command prints how long the other requests have waited, and how many actions were repeated.
//
//	go run ./internal/bench/rolling
//	go run ./internal/bench/rolling --commit HEAD~1 --log rolling.log
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/server/httpapi/web"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

const replicas = 3

type options struct {
	commit, log        string
	rate, meters       int
	slow, grace, pause time.Duration
}

func main() {
	var o options
	flag.StringVar(&o.commit, "commit", "", "commit whose Pawl the replicas use; the default is the working tree")
	flag.StringVar(&o.log, "log", "", "file for the logs of the replicas, and for each request that has waited long")
	flag.IntVar(&o.rate, "rate", 100, "requests a second: four fifths are calls, and the others runs")
	flag.IntVar(&o.meters, "actors", 200, "number of actors that the calls and runs share")
	flag.DurationVar(&o.slow, "slow", 20*time.Second, "duration of a slow action")
	flag.DurationVar(&o.grace, "grace", 30*time.Second, "time for a drain")
	flag.DurationVar(&o.pause, "pause", 3*time.Second, "time before each replacement, and after the last one")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	r, err := o.run(ctx)
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "rolling:", err)
		os.Exit(1)
	}
	fmt.Print(r)
}

func (o *options) run(ctx context.Context) (*report, error) {
	if o.rate < 1 || o.meters < 1 {
		return nil, errors.New("--rate and --actors must be positive numbers")
	}
	events := log.New(io.Discard, "", log.Lmicroseconds)
	if o.log != "" {
		file, err := os.Create(o.log)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		events.SetOutput(file)
	}
	dir, err := os.MkdirTemp("", "pawl-rolling-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	program, err := o.build(ctx, dir)
	if err != nil {
		return nil, err
	}
	p, err := servers.StartPostgres(ctx, "")
	if err != nil {
		return nil, err
	}
	defer p.Close()
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	attempts := &ledger{attempts: map[string]int{}}
	defer web.Serve(l, attempts, web.Config{}).Close()
	f := &fleet{log: events, command: []string{program, "--engine", p.URL(), "--ledger", "http://" + l.Addr().String(), "--slow", o.slow.String(), "--grace", o.grace.String()}}
	defer f.kill()
	return o.measure(ctx, f, attempts)
}

func (o *options) build(ctx context.Context, dir string) (string, error) {
	const replica = "./internal/bench/rolling/replica"
	if o.commit != "" {
		return spawn.BuildReleased(ctx, o.commit, replica, dir)
	}
	return spawn.Build(ctx, dir, replica)
}

// measure starts the replicas and replaces them under load. It returns when all runs have ended.
func (o *options) measure(ctx context.Context, f *fleet, attempts *ledger) (*report, error) {
	for range replicas {
		if err := f.add(ctx); err != nil {
			return nil, err
		}
	}
	l := &load{fleet: f, rate: o.rate, meters: o.meters}
	var sending sync.WaitGroup
	replaced := make(chan struct{})
	sending.Go(func() { l.send(ctx, replaced) })
	drains, err := o.replaceAll(ctx, f)
	close(replaced)
	if sending.Wait(); err != nil {
		return nil, err
	}
	if err := l.awaitSlowRuns(ctx); err != nil {
		return nil, err
	}
	r := &report{requests: l.requests, drains: drains, handovers: f.leaderChanges()}
	r.actions, r.repeated = attempts.count()
	return r, nil
}

// replaceAll returns the duration of each drain.
func (o *options) replaceAll(ctx context.Context, f *fleet) (drains []time.Duration, _ error) {
	for {
		select {
		case <-time.After(o.pause):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if len(drains) == replicas {
			return drains, nil
		}
		if err := f.add(ctx); err != nil {
			return nil, err
		}
		drain, err := f.endOldest()
		if err != nil {
			return nil, err
		}
		drains = append(drains, drain)
	}
}
