package program_test

import (
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// fewPrograms is the number of programs among which each kind of event must occur.
const fewPrograms = 20

// TestDesks runs programs whose clients send requests, notes and cancels to runs that follow each other. Every tenth runs on several processes.
func TestDesks(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	c := runAll(t, *programs/6, func(seed uint64) *program.Program {
		if seed%10 == 0 {
			return program.WithDesks(program.RandomLeaders(seed))
		}
		return program.WithDesks(program.Random(seed))
	}, program.Record)
	if c.programs >= fewPrograms && min(c.replies, c.batched, c.nextRuns) == 0 {
		t.Errorf("the programs lack a reply, a batch or a next run: %s", c.summary())
	}
}

// TestDeskLives lets such runs meet releases, resumes and redos.
func TestDeskLives(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	c := runAll(t, *programs/10, program.RandomDeskLives, program.Record)
	if c.programs >= fewPrograms && min(c.replies, c.batched, c.nextRuns, c.redos, c.heldResults, c.repeatedStarts) == 0 {
		t.Errorf("the programs lack a reply, a batch, a next run, a redo, a held result or a repeated start: %s", c.summary())
	}
}

// TestDeskTwins runs desks with and without restarts, restores and suspensions, and compares the replies and the batches.
func TestDeskTwins(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	runAll(t, *programs/20, program.RandomDeskTwin, program.RunTwins)
}

// TestReplies runs programs with every feature, whose runs receive batches and reply to their events. Every fourth meets releases.
func TestReplies(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	c := runAll(t, *programs/6, func(seed uint64) *program.Program {
		if seed%4 == 0 {
			return program.WithReleases(program.WithProgress(program.WithReplies(program.WithRedos(withChildren(seed)))))
		}
		return program.WithReplies(program.WithFinallys(withEverything(program.RandomWorkflows(seed))))
	}, program.Record)
	if c.programs >= fewPrograms && min(c.replies, c.redos) == 0 {
		t.Errorf("the programs lack a reply or a redo: %s", c.summary())
	}
}

// In this schedule the timer of a run saves its trail while the run ends, and the next run with its id begins.
func TestALateRecordStaysOutOfTheNextRun(t *testing.T) {
	p := withUsualTypes(program.WithDesks(program.Random(9)))
	p.LateSweeps = false
	if r := program.Record(t, p); r.Err != nil {
		t.Error(r.Err)
	}
}
