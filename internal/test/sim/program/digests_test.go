package program_test

import (
	"fmt"
	"os"
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestNextRuns runs programs whose runs follow each other under one id, with locks, jobs and undos, under cancels, bugs and redos.
// Three in ten have other work beside them: actors, several processes, or desks that meet releases.
func TestNextRuns(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	var mu sync.Mutex
	var sum program.DigestCounts
	c := runAll(t, *programs/10, randomNextRuns, func(t *testing.T, p *program.Program) *program.Result {
		r := program.Record(t, p)
		mu.Lock()
		defer mu.Unlock()
		sum.DigestLocks, sum.StoppedJobs, sum.Clears = sum.DigestLocks+r.DigestLocks, sum.StoppedJobs+r.StoppedJobs, sum.Clears+r.Clears
		sum.WithdrawnNotes, sum.ReplacedNotes = sum.WithdrawnNotes+r.WithdrawnNotes, sum.ReplacedNotes+r.ReplacedNotes
		return r
	})
	fmt.Fprintf(os.Stderr, "%+v\n", sum)
	c.require(t, "a redo", c.redos)
	c.require(t, "a lock", sum.DigestLocks)
	c.require(t, "an undo that stops a job", sum.StoppedJobs)
	c.require(t, "progress that an operator clears", sum.Clears)
	c.require(t, "a note that is reported after a cancel", sum.WithdrawnNotes)
	c.require(t, "a failed run that the next run replaces", sum.ReplacedNotes)
}

// TestRareNextRuns runs programs beyond the usual seeds.
func TestRareNextRuns(t *testing.T) {
	for seed, name := range map[uint64]string{
		246: "a canceled run makes a tail call while the Finally of its DropUndos is parked",
	} {
		if r := program.Record(t, randomNextRuns(seed)); r.Err != nil {
			t.Errorf("%s: %v", name, r.Err)
		}
	}
}

func randomNextRuns(seed uint64) *program.Program {
	switch seed % 10 {
	case 0:
		return program.WithDigests(program.RandomLeaders(seed))
	case 1:
		return program.WithDigests(program.Random(seed))
	case 2:
		return program.WithDigests(program.RandomDeskLives(seed))
	}
	return program.RandomDigests(seed)
}
