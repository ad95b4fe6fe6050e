// Command wals runs the benchmark queue of internal/bench/jobs, with three other write-ahead logs
// too, in the same process and in turns, and prints the same report:
//
//	go run . --dir /var/lib/pawl
//
// It is a separate module, so that Pawl does not depend on them. Each has its default
// settings, except:
//
//   - tidwall/wal does not flush (NoSync), and runs the jobs without flushes.
//   - raft-wal and etcd's wal flush with each call, and run the jobs with flushes.
//     Concurrent callers share calls, as in a Raft implementation: all messages that
//     arrive during a call go into the next one.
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

	"github.com/pawl-go/pawl/internal/bench/journals"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
)

type options struct {
	dir      string
	rounds   int
	duration time.Duration
	json     bool
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var o options
	flag.StringVar(&o.dir, "dir", "", "directory for the data (default the system's temporary directory)")
	flag.IntVar(&o.rounds, "rounds", 5, "number of rounds of each job, in which all sides take turns; the result is the median")
	flag.DurationVar(&o.duration, "duration", 500*time.Millisecond, "duration of a round of a job that waits")
	flag.BoolVar(&o.json, "json", false, "print JSON")
	flag.Parse()
	if err := run(ctx, &o, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "wals:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, o *options, w io.Writer) error {
	dir, err := os.MkdirTemp(o.dir, "wals-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	systems := []journals.System{journals.Pawl(), journals.Bare(), tidwall(), raftWAL(), etcd()}
	r, err := rounds.Run(ctx, "queue, one host", journals.Jobs(systems, dir, o.duration), o.rounds, nil)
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
