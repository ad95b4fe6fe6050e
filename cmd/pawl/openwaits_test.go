package main

import (
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// The engine calls a run running during the first second of its wait, which no script can be sure to meet.
func TestRunsShowNamesAFreshWait(t *testing.T) {
	for _, c := range []struct {
		ship      engine.Status
		why, want string
	}{
		{engine.StatusDone, "since 09:00:00 UTC", "waits for packed"},
		{engine.StatusRunning, "since 09:00:00 UTC", ""},
		{engine.StatusDone, "the run has made no step for a minute", ""},
	} {
		run := new(v1.Invocation)
		run.Status, run.At, run.Why = engine.StatusRunning, []string{"packed"}, c.why
		steps := &report.Timeline{Steps: []report.RunStep{{Name: "ship", Status: c.ship}, {Name: "packed", Status: engine.StatusWaiting}}}
		if got := openWaits(run, steps); got != c.want {
			t.Errorf("ship is %s, and the engine says %q: got %q; want %q", c.ship, c.why, got, c.want)
		}
	}
}
