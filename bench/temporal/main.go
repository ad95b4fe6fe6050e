// Command temporal runs the jobs of pawl bench call with Temporal's Go SDK, on a server that it starts
// on loopback. With --beside, it also runs them with the command pawl in turns, in a separate process.
//
//	tools/needs temporal
//	go run . --beside ../../bin/pawl --job order --clients 64 --json
//
// It is a separate module, so that Pawl does not depend on Temporal. bench/README.md describes the set-up.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/bench/measure"
	"github.com/pawl-go/pawl/bench/rounds"
)

type options struct {
	job, dir, beside      string
	clients, keys, rounds int
	duration              time.Duration
	ops                   int
	json                  bool
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var o options
	flag.StringVar(&o.job, "job", "counter", "counter, or order: three actions")
	flag.StringVar(&o.beside, "beside", "", "path of the command pawl, to run the job with Pawl too, and compare")
	flag.StringVar(&o.dir, "dir", os.TempDir(), "directory for the data")
	flag.IntVar(&o.clients, "clients", 1, "number of clients, each with one call at a time")
	flag.IntVar(&o.keys, "keys", 1, "number of counters")
	flag.IntVar(&o.rounds, "rounds", 5, "number of rounds, in which all sides take turns; the result is the median")
	flag.DurationVar(&o.duration, "duration", 2*time.Second, "duration of a round of one side")
	flag.IntVar(&o.ops, "ops", 0, "number of operations, instead of duration")
	flag.BoolVar(&o.json, "json", false, "print JSON")
	flag.Parse()
	if err := run(ctx, &o, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "temporal:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, o *options, w io.Writer) error {
	if o.job != "counter" && o.job != "order" || min(o.clients, o.keys) < 1 {
		return fmt.Errorf("--job %s is counter or order, and --clients and --keys are at least 1", o.job)
	}
	s, err := start(ctx, o.dir)
	if err != nil {
		return err
	}
	defer s.close()
	var sides []rounds.Side
	if o.beside != "" {
		sides = append(sides, o.pawl("pawl"), o.pawl("pawl, one commit", "--actions-only"))
	}
	if o.job == "order" {
		sides = append(sides, o.side("temporal", s, s.orders(false)), o.side("temporal, local", s, s.orders(true)))
	} else {
		add, err := s.counters(ctx, o.clients, o.keys)
		if err != nil {
			return err
		}
		sides = append(sides, o.side("temporal", s, add))
	}
	title := fmt.Sprintf("disk durability, %d client(s), %d key(s)", o.clients, o.keys)
	r, err := rounds.Run(ctx, title, []rounds.Job{{Name: o.job, Sides: sides}}, o.rounds, nil)
	if err != nil {
		return err
	}
	if o.json {
		return json.NewEncoder(w).Encode(r)
	}
	r.Print(w)
	return nil
}

// operation is one call of a client.
type operation func(ctx context.Context, client int) error

// side returns a side on Temporal. Its processor time includes that of the server.
func (o *options) side(name string, s *server, op operation) rounds.Side {
	return rounds.Side{Name: name, Do: func(ctx context.Context) (rounds.Figure, error) {
		load := measure.Load{Clients: o.clients, Duration: o.duration, Ops: o.ops, Parts: map[string]int{"server": s.process.PID()}}
		res, err := load.Run(ctx, func(client, _ int) error { return op(ctx, client) })
		if err != nil {
			return rounds.Figure{}, err
		}
		return rounds.Of(res), s.settle(ctx)
	}}
}

// pawl returns a side that runs the job with the command pawl.
func (o *options) pawl(name string, flags ...string) rounds.Side {
	flags = append(flags, "--job", o.job, "--clients", strconv.Itoa(o.clients), "--keys", strconv.Itoa(o.keys),
		"--duration", o.duration.String(), "--ops", strconv.Itoa(o.ops), "--dir", o.dir)
	return rounds.Side{Name: name, Do: func(ctx context.Context) (rounds.Figure, error) { return rounds.OfCall(ctx, o.beside, flags...) }}
}
