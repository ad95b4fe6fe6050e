package program_test

import (
	"flag"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

var sharded = flag.Int("sharded", 16, "how many programs TestShards runs")

// TestShards runs random programs on three shards whose leaders fail, and lose the lines between them. In turns a program has every
// kind of failure, has workflows and a bank, has a twin on one log, and checks the order of causes:
//
//	go test ./internal/test/sim/program -run TestShards -sharded 1000
//
// With -seed it runs one program that many times, since its runs differ: Go's scheduler orders the goroutines that wake in one
// instant of virtual time, and they draw their latencies from one generator. So a failure prints the log of all processes.
func TestShards(t *testing.T) {
	n, lives := uint64(*sharded), 0
	if testing.Short() {
		n /= 4
	}
	for i := range n {
		s := *from + i
		if *seed != 0 {
			s = *seed
		}
		var r *program.Result
		switch {
		case s%4 == 1 || *workflows:
			r = program.Record(t, storingApart(program.WithShards(program.WithEvents(program.RandomWorkflowLeaders(s)), 3)))
		case s%4 == 2:
			r = program.RunShardTwins(t, storingApart(program.RandomShardTwin(s)))
		case s%4 == 3:
			r = program.Record(t, storingApart(program.RandomCauses(s)))
		default:
			r = program.Record(t, storingApart(program.WithShards(program.RandomLeaders(s/4), 3)))
		}
		if lives += r.Lives; r.Err != nil {
			t.Errorf("seed %d fails: %v\n%s\n%sAgain: go test ./internal/test/sim/program -run TestShards -seed %[1]d", s, r.Err, strings.Join(r.Points, "\n"), r.Log)
		}
	}
	if lives < 4*int(n) {
		t.Errorf("%d programs have had only %d keepers", n, lives)
	}
}
