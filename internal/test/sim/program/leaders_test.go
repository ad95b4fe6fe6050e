package program_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

var (
	clusters  = flag.Int("clusters", 32, "how many programs TestLeaders runs")
	slowShelf = flag.Bool("slowshelf", false, "the shelf of TestLeaders takes time, behind a tiny cache; a run hangs if a goroutine waits for a mutex that is held meanwhile")
)

// TestLeaders runs random programs on several processes whose leaders fail. Every eighth has workflows and a bank, and half of
// those run again after the end of Keep. Every fourth has an inbox. In two thirds some processes reach each other only through the relay:
//
//	go test ./internal/test/sim/program -run TestLeaders -clusters 2000
//
// With -seed it runs one program that many times, since its runs differ, and shows the
// trace of the first that fails.
func TestLeaders(t *testing.T) {
	c := &tally{began: time.Now()} //nolint:forbidigo // see tally.String
	n, localReads, relayed := uint64(*clusters), 0, 0
	if testing.Short() {
		n /= 2
	}
	for i := range n {
		s := *from + i
		if *seed != 0 {
			s = *seed
		}
		p := program.RandomLeaders(s)
		if s%8 == 5 || *workflows {
			p = program.WithEvents(program.RandomWorkflowLeaders(s))
		}
		if s%4 == 2 && !p.Bank {
			program.WithInbox(p)
		}
		p.Lapses = p.Bank && s%16 == 5
		p.SlowShelf = *slowShelf
		r := program.Record(t, storingApart(p))
		localReads, relayed = localReads+r.LocalReads, relayed+r.Relayed
		if c.add(r); r.Err == nil {
			continue
		}
		t.Errorf("seed %d fails with %s: %v\n%s\n%sAgain: go test ./internal/test/sim/program -run TestLeaders -slowshelf=%t -seed %[1]d", s, p.Walls(), r.Err, strings.Join(r.Points, "\n"), r.Log, *slowShelf)
		if *seed != 0 {
			for i := range r.Trace {
				fmt.Fprintln(t.Output(), &r.Trace[i])
			}
			t.Fatal(p)
		}
	}
	t.Logf("%s\n%d reads of new keys have taken no round trip", c.summary(), localReads)
	if *seed == 0 && !*workflows && c.programs >= 16 && localReads == 0 {
		t.Error("no component has answered a read from memory")
	}
	if *seed == 0 && c.programs >= 16 && relayed == 0 {
		t.Error("no message was relayed")
	}
	if *seed == 0 && c.programs >= 16 && c.restores == 0 {
		t.Error("no cluster was restored")
	}
	if c.lives < 2*c.programs {
		t.Errorf("the keeper has hardly changed: %v", c)
	}
}
