package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

// runs is a file outside of the engine to which all processes append: "PID STEP" when a method
// begins, "PID killed" before a worker is killed, and "0 outage" during a long one. It
// implements probe.Probe, so the applications need no code for it.
type runs struct{ *os.File }

func openToAppend(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
}

func openRuns(path string) (*runs, error) {
	f, err := openToAppend(path)
	return &runs{f}, err
}

func (r *runs) killing(pid int) { fmt.Fprintln(r, pid, "killed") }

// longOutage is a little less than the time for which a session waits for a leader.
const longOutage = 14 * time.Second

func (r *runs) outage() { fmt.Fprintln(r, 0, "outage") }

func (r *runs) Begins(attempt *dispatch.Attempt, actor any) {
	if !attempt.ReadOnly() {
		fmt.Fprintf(r, "%d %s/%d of %T\n", os.Getpid(), attempt.ID(), attempt.Step(), actor)
	}
}

func (*runs) Ended(*dispatch.Attempt, any)         {}
func (*runs) Acts(*dispatch.Attempt, string)       {}
func (*runs) Jitter(n time.Duration) time.Duration { return rand.N(max(n, 1)) }

// counted is an engine whose worker reports its methods to runs.
type counted struct {
	engine.Engine
	runs *runs
}

func (c counted) Probe() probe.Probe    { return c.runs }
func (c counted) Trace() trace.Recorder { return trace.Of(c.Engine) }

// runCount is the content of a file of runs.
type runCount struct {
	steps    int
	moved    int      // runs after the worker of the previous run was killed
	expired  int      // runs after a long outage
	repeated []string // steps that ran again although that worker lived
}

func countRuns(text string) (c runCount) {
	last, killed := map[string]string{}, map[string]bool{}
	for line := range strings.Lines(text) {
		pid, step, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch before, again := last[step]; {
		case step == "killed":
			killed[pid] = true
		case step == "outage":
			for step := range last {
				last[step] = pid
			}
		case before == "0":
			c.expired++
		case !again:
			c.steps++
		case killed[before]:
			c.moved++
		default:
			c.repeated = append(c.repeated, step)
		}
		last[step] = pid
	}
	return c
}
