// Command histories records the operations of concurrent clients on registers and
// counters, with their answers, while the process that hosts them is killed with -9. It
// checks each recorded history for linearizability.
//
//	go run ./internal/test/histories [--kills 200] [--clients 8] [--seed N] [--durability disk] [--journal small]
//	go run ./internal/test/histories --workload forgetful     wrong on purpose: must be refuted
//	go run ./internal/test/histories --check history.jsonl    a recorded one
//
//	clients (this process)                       server (a child, one life)
//	  |  POST /v1/.../call, Idempotency-Key       |
//	  | ----------------------------------------> |  Register, Counter, Courier
//	  |  GET  /v1/invocations/{id}/outcome        |  over the local engine
//	  |  GET  /v1/.../state/number                |
//	  |                             kill -9 ----> X
//	  |  repeats it, under the same key --------> |  the next life
//
// A client whose operation is interrupted repeats it under the same key, or asks for
// the invocation by its id, and must get the one outcome. Some interrupted operations
// are left open instead, and some answered ones are repeated. All reads must be
// linearizable: those by a method, which wait in the actor's order; those by a
// read-only method, which run at once on the recorded state and are released when it is
// committed; and those of the state from outside, which work the same way. For a
// read-only method this applies to the durable fields that it loads when it begins; entries of a
// Map are read one by one.
//
// The program runs in rounds, each on new data with its own seed. The seed determines
// the operations of the clients and the times of the kills; the order of requests
// depends on the machine. A refuted history is kept, with a timeline as text and as a
// page for a browser, and the program exits with 1.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/pawl-go/pawl/internal/test/crash"
)

// children holds the roles in which this program can be started.
var children = map[string]crash.App{"histories": serve}

func main() {
	crash.Main(children)
	var s suite
	flag.IntVar(&s.kills, "kills", 200, "total number of kills; 0: one round without a kill")
	flag.IntVar(&s.round, "round", 20, "kills in a round")
	flag.IntVar(&s.clients, "clients", 8, "number of concurrent clients")
	flag.Uint64Var(&s.seed, "seed", rand.Uint64(), "seed of the first round")
	flag.StringVar(&s.workload, "workload", "sound", "sound, or one with wrong actors: forgetful, lagging, losing")
	flag.StringVar(&s.durability, "durability", "", "only process, or only disk (default both)")
	flag.StringVar(&s.tuning, "journal", "", "only large, or only small: size of the journal between checkpoints (default both)")
	flag.DurationVar(&s.limit, "check-limit", 10*time.Second, "time limit for the check of one key")
	limit := flag.Duration("limit", 20*time.Minute, "time limit for the whole run")
	file := flag.String("check", "", "only check this recorded history")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeoutCause(ctx, *limit, fmt.Errorf("not done within the limit of %v", *limit))
	defer cancel()
	s.tell = func(line string) { fmt.Println(line) }
	var err error
	if *file != "" {
		err = s.checkFile(ctx, *file)
	} else {
		_, err = s.run(ctx)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "histories:", err)
		if cause := context.Cause(ctx); cause != nil && !errors.Is(err, cause) {
			fmt.Fprintln(os.Stderr, "histories:", cause)
		}
		os.Exit(1)
	}
}
