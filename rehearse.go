package pawl

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/fit"
)

// Rehearsal is the result of [App.Rehearse]: it says what the open runs would do if you deployed this build.
type Rehearsal struct {
	// Summary has a line for each workflow with runs: `order: 9,950 continue; 12 would park at "charge": the input differs`.
	Summary string
	// Misfits has a sentence for each verdict that fails [App.Check]. Parked runs never do.
	Misfits []string
	// Verdicts are sorted by their workflows, and then the most frequent is first.
	Verdicts []Verdict
	// Omitted counts the runs that were not replayed, such as those outside of the sample.
	Omitted int
}

// Verdict describes a group of runs of one workflow that would all behave the same on this build.
type Verdict struct {
	Workflow string
	// Forecast is "goes_on", "new_step", "parks", "fails", "stalls" or "unknown".
	Forecast string
	Parked   bool     // the runs are parked, and would do this after a resume
	Added    []string // the new steps that they would run late, at points in the code that they have passed
	Step     string   // the step that differs, or else the last step before an error; empty if the runs continue
	Reason   string
	Count    int
	Example  string // the id of one of the runs
	// Detail has the difference or the error of that run. The stack of a panic follows the first line. Unlike the summary and the
	// misfits it shows both values of an input that differs, so keep it out of logs.
	Detail string
}

// RehearseOptions select the runs for [App.Rehearse]. The zero value selects all that are open or parked.
type RehearseOptions struct {
	// Sample bounds the open runs of each workflow, and likewise the parked ones; 0 for all.
	Sample int
	// File is the path of a file from pawl invocations save. Only its run is replayed, and the engine is not used.
	File string
	// Ignore lists the workflows ("order") and steps ("order.audit") that were changed on purpose.
	Ignore []string
}

// Rehearse tells you what the open runs would do if you deployed this build. It replays each run on the registered
// workflows, as far as the run has advanced, as [App.Check] does. Your workflow functions and their hooks run and get
// the recorded results, but no action starts, nothing is sent, and no run changes.
func (a *App) Rehearse(ctx context.Context, o RehearseOptions) (*Rehearsal, error) {
	found, err := a.rehearse(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("rehearse app %s: %w", a.cfg.App, err)
	}
	r := &Rehearsal{Summary: found.Summary, Misfits: found.Misfits, Omitted: found.Omitted}
	for _, v := range found.Verdicts {
		r.Verdicts = append(r.Verdicts, Verdict(v))
	}
	return r, nil
}

func (a *App) rehearse(ctx context.Context, o RehearseOptions) (found *fit.Rehearsal, err error) {
	types, err := a.reg.types()
	if err != nil {
		return nil, err
	}
	if o.Sample < 0 {
		return nil, fmt.Errorf("the sample is %d: use a number of runs, or 0 for all", o.Sample)
	}
	release := a.release(types, o.Sample, o.Ignore)
	if o.File != "" {
		file, err := os.ReadFile(o.File)
		if err != nil {
			return nil, err
		}
		return release.RehearseFile(ctx, file)
	}
	err = a.readEngine(ctx, func(s engine.Session) (err error) {
		found, err = release.Rehearse(ctx, s.Operator())
		return err
	})
	return found, err
}

func (a *App) release(types []*dispatch.Type, sample int, ignore []string) *fit.Release {
	code := dispatch.Config{Version: a.cfg.Version, Types: types, Depth: a.cfg.Limits.Depth, PayloadLimit: a.cfg.Limits.Payload, OutcomeLimit: a.cfg.Limits.Outcome, Owner: a}
	return &fit.Release{Code: dispatch.NewRehearser(code), Sample: sample, Ignore: ignore}
}

// checkRuns is the rehearsal of App.Check. It logs the summary, and returns the misfits.
func (a *App) checkRuns(ctx context.Context, s engine.Session, types []*dispatch.Type, ignore []string) ([]string, error) {
	sample, err := fit.ParseSample(os.Getenv(fit.SampleVariable))
	if err != nil {
		return nil, err
	}
	found, err := a.release(types, sample, ignore).Check(ctx, s.Operator())
	if err != nil {
		return nil, err
	}
	for line := range strings.SplitSeq(found.Summary, "\n") {
		a.cfg.Logger.Info(line)
	}
	return found.Misfits, nil
}
