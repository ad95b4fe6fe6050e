// Command protoactor runs the benchmark mesh of internal/bench/jobs, with protoactor-go too, in
// turns, and prints the same report:
//
//	go run . --rounds 5
//
// It is a separate module, so that Pawl does not depend on protoactor-go. A message is
// a protobuf BytesValue, which is sent by pointer within a process. The remote part of
// the library has its default settings, except that it may receive 16 MiB.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/bench/messages"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

type options struct {
	messages.Options
	json bool
}

func systems() []messages.System {
	return []messages.System{messages.Pawl(), messages.PawlNotQuick(), protoactor(), messages.TCP(), messages.Channel()}
}

func main() {
	spawn.Main(messages.Roles(systems()))
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var o options
	flag.IntVar(&o.Rounds, "rounds", 5, "number of rounds of each job, in which all sides take turns; the result is the median")
	flag.DurationVar(&o.Duration, "duration", 500*time.Millisecond, "duration of a round of a job")
	flag.BoolVar(&o.json, "json", false, "print JSON")
	flag.Parse()
	if err := run(ctx, &o, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "protoactor:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, o *options, w io.Writer) error {
	r, err := messages.Run(ctx, systems(), o.Options)
	if err != nil {
		return err
	}
	if o.json {
		e := json.NewEncoder(w)
		e.SetIndent("", "  ")
		return e.Encode(r)
	}
	r.Print(w)
	return nil
}
