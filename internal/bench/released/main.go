// Command released measures the embedded call without flushes in turns with an earlier commit of Pawl,
// which it builds from the history of the checkout. It so shows what later features have cost a plain call.
//
//	go run ./internal/bench/released --beside bin/pawl --commit 7d67aab
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

type options struct {
	beside, commit string
	rounds         int
	duration       time.Duration
	json           bool
}

func main() {
	var o options
	flag.StringVar(&o.beside, "beside", "", "path of the command pawl to compare")
	flag.StringVar(&o.commit, "commit", "7d67aab", "commit to compare with")
	flag.IntVar(&o.rounds, "rounds", 21, "number of rounds, in which both take turns; the result is the median")
	flag.DurationVar(&o.duration, "duration", 400*time.Millisecond, "duration of a round of one side")
	flag.BoolVar(&o.json, "json", false, "print JSON")
	flag.Parse()
	if err := o.run(); err != nil {
		fmt.Fprintln(os.Stderr, "released:", err)
		os.Exit(1)
	}
}

func (o *options) run() error {
	if o.beside == "" {
		return errors.New("--beside is missing: give it the path of the command pawl")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	earlier, err := spawn.Released(ctx, o.commit)
	if err != nil {
		return err
	}
	job := rounds.Job{Name: "call", Sides: []rounds.Side{o.side("pawl", o.beside), o.side(o.commit, earlier)}}
	r, err := rounds.Run(ctx, "an embedded call without flushes, 1 client", []rounds.Job{job}, o.rounds, nil)
	if err != nil {
		return err
	}
	if o.json {
		return json.NewEncoder(os.Stdout).Encode(r)
	}
	r.Print(os.Stdout)
	return nil
}

func (o *options) side(name, pawl string) rounds.Side {
	return rounds.Side{Name: name, Do: func(ctx context.Context) (rounds.Figure, error) {
		return rounds.OfCall(ctx, pawl, "--durability", measure.Process, "--duration", o.duration.String())
	}}
}
