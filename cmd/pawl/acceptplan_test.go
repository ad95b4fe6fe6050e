package main

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/rules/replay"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

func differingRun(id string, plan *engine.AcceptPlan) *v1.Invocation {
	in := &v1.Invocation{Differs: true, Accept: plan}
	in.Type, in.Actor, in.Status = "loan", id, engine.StatusParked
	return in
}

// The plan is that of docs/operate/bad-release.md. The error of the last run has no plan.
func TestThePlanOfAcceptCountsRuns(t *testing.T) {
	got := acceptNote(engine.AcceptNew, []v1.ActedOn{
		{Invocation: differingRun("ann", &engine.AcceptPlan{Runs: []string{"aml", "take"}, Abandons: []string{"collect"}})},
		{Invocation: differingRun("bob", &engine.AcceptPlan{Runs: []string{"aml"}})},
		{Invocation: differingRun("eve", nil)},
	})
	want := `the plan of --accept new, with the number of runs:
  2  aml is new, and RUNS
  1  collect has happened, and is abandoned and listed in pawl problems
  1  take is new, and RUNS`
	if got != want {
		t.Errorf("the plan is\n%s\nwant\n%s", got, want)
	}
}

func TestARunThatDiffersShowsBothValues(t *testing.T) {
	const values = `the action "pay" has the input 2, and is recorded with the input 1`
	var out strings.Builder
	run := differingRun("ann", nil)
	run.Error = &v1.Problem{Data: replay.DetailWith(values)}
	if (&commands{CLI: &cli.CLI{Out: &out}}).describe(run); !strings.Contains(out.String(), values) {
		t.Errorf("the run is shown as\n%s", &out)
	}
}

func TestAStoppedRunHasOneCommand(t *testing.T) {
	for act, command := range map[report.Act]string{
		report.Deploy: "",
		report.Resume: "\n  pawl runs resume loan/ann",
		report.Settle: "\n  pawl runs settle loan/ann",
		report.Redo:   "\n  pawl runs redo loan/ann",
		report.Choose: "\n  pawl runs resume loan/ann (--keep|--repeat) lock --dry-run",
	} {
		run := differingRun("ann", nil)
		run.Advice = &report.Advice{Act: act, Cause: "Why.", Text: "What to do.", Steps: []string{"lock"}}
		if got, want := repairsOf(run), "Why. What to do."+command; got != want {
			t.Errorf("the advice is %q, want %q", got, want)
		}
	}
}
