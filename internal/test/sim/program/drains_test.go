package program_test

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestDrains replaces workers while programs of all kinds run. It takes the flags of TestPrograms.
func TestDrains(t *testing.T) {
	n := *programs / 3
	if testing.Short() {
		n /= 4
	}
	kinds := []func(uint64) *program.Program{randomBooks, randomLives, randomBooks, randomRollBacks, randomTurns}
	c := runAll(t, n, func(seed uint64) *program.Program { return program.WithDrains(kinds[seed%5](seed)) }, program.Record)
	c.require(t, "an attempt that moves during a drain", c.earlyMoves)
}

// TestDrainsAtEveryPoint runs a few programs once for each of their steps, with a drain at that step. It takes only short programs,
// since the time grows with the square of their length.
func TestDrainsAtEveryPoint(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	const mostSteps, never = 120, 1 << 30
	for s, left := *from, max(*programs/150, 1); left > 0; s++ {
		p := randomBooks(s)
		steps := program.Run(t, program.WithOneDrain(p, never)).Steps
		if steps > mostSteps {
			continue
		}
		left--
		for step := 1; step <= steps; step++ {
			if r := program.Record(t, program.WithOneDrain(p, step)); r.Err != nil {
				t.Fatalf("seed %d fails with a drain at step %d: %v\n%v\n%s", s, step, r.Err, p, strings.Join(r.Points, "\n"))
			}
		}
	}
}

// TestDrainsOfLeaders replaces processes, the leader's among them, while leaders fail. It takes the flags of TestLeaders, and runs a quarter
// as many programs.
func TestDrainsOfLeaders(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	c := runAll(t, max(*clusters/4, 1), func(seed uint64) *program.Program {
		p := program.WithEvents(program.RandomWorkflowLeaders(seed))
		switch seed % 4 {
		case 0:
			p = program.RandomLeaders(seed + 1)
		case 1:
			p = program.WithShards(p, 3)
		case 2:
			p.Failures = nil
		}
		return program.WithDrains(p)
	}, program.Record)
	c.require(t, "an attempt that moves during a drain", c.earlyMoves)
}
