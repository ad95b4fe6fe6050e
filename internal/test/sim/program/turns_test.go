package program_test

import (
	"slices"
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestTurns runs programs with limits on open runs, and with schedules that do not overlap. Half of them have claims, and in the
// others the runs of scripts take turns. It takes the flags of TestPrograms.
func TestTurns(t *testing.T) {
	n := *programs / 10
	if testing.Short() {
		n /= 3
	}
	runTurns(t, n, randomTurns)
}

// TestTurnsOfLeaders runs such programs on several processes: on one log, on three shards, and restored into three and then
// six shards. It takes the flags of TestLeaders, and runs an eighth as many programs.
func TestTurnsOfLeaders(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	c := runTurns(t, max(*clusters/8, 1), randomTurnsOfLeaders)
	c.require(t, "a restore", c.restores)
}

func runTurns(t *testing.T, n int, random func(uint64) *program.Program) *tally {
	var mu sync.Mutex
	met := map[string]int{}
	c := runAll(t, n, random, func(t *testing.T, p *program.Program) *program.Result {
		r := program.Record(t, p)
		mu.Lock()
		defer mu.Unlock()
		for _, thing := range r.TurnCases {
			met[thing]++
		}
		return r
	})
	t.Logf("programs by their cases: %v", met)
	c.require(t, "a redo", c.redos)
	for _, thing := range []string{
		"a run that takes a place again", "an event for a waiting run", "a cancel of a waiting run", "a purge of an open run",
		"a skipped firing", "a firing that is skipped behind a waiting one", "firings that pile up", "a lent place",
		"a trigger", "a backfill of a skipped firing", "a firing after a pause", "an expired firing",
		"a firing that waits behind a backfill", "a report of skipped firings", "a backfill of a canceled firing",
		"a firing that waits for a run at work", "a firing that passes a waiting run",
	} {
		c.require(t, thing, met[thing])
	}
	return c
}

func randomTurns(seed uint64) *program.Program {
	switch seed % 10 {
	case 0:
		return program.WithLimitedRuns(program.WithRollBacks(randomReleases(seed)))
	case 2:
		return program.WithLimitedRuns(randomLives(seed))
	case 4, 6, 8:
		return program.WithLimitedRuns(randomBooks(seed))
	case 9:
		return program.WithTurns(program.Random(seed))
	}
	return program.RandomTurns(seed)
}

func randomTurnsOfLeaders(seed uint64) *program.Program {
	p, with := program.RandomLeaders(seed), program.WithTurns
	if seed%4 == 3 {
		p, with = program.WithEvents(program.RandomWorkflowLeaders(seed)), program.WithLimitedRuns
	}
	switch seed % 3 {
	case 1:
		p = program.WithShards(p, 3)
	case 2:
		p = program.WithGrowth(p)
	}
	return with(p)
}

// untendedTurns is randomTurns without deadlines, acts on schedules and the plain schedule, which would change the course of the rare seeds.
func untendedTurns(seed uint64) *program.Program {
	p := randomTurns(seed)
	p.TendsSchedules = false
	p.Schedules = slices.DeleteFunc(p.Schedules, func(s engine.Reminder) bool { return s.Overlap == engine.OverlapUnset })
	for i := range p.Schedules {
		p.Schedules[i].Within = 0
	}
	return p
}
