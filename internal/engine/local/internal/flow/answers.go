package flow

import (
	"fmt"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// Only a declared error is an answer. Such an error fails its run, with or without undos, and however the run was started. The
// dispatcher parks a run for any other error, and the step with that error is then tried again.

// isAnswer reports whether an error fails the run p although nobody receives it. A run that is an undo has to succeed.
func (p *Pending) isAnswer(f *engine.Failure) bool {
	if !p.Request.IsRun() || p.Request.Undo != nil || p.Worker == nil {
		return false
	}
	return !engine.FlagSpent.IsOn(f) && f.IsDeclared()
}

// leftByFiring returns the report of a scheduled run that ends with such an error, or at its deadline. All runs of a schedule share one open report.
func (f *Flow) leftByFiring(p *Pending, x *record.Ending, isAnswer bool) []*engine.Request {
	run, fail := p.Request, x.Outcome.Failure
	if fail == nil || run.Tracked || run.NotBefore.IsZero() {
		return nil
	}
	if isRefused := p.Unheard(x) && isAnswer; !isRefused && !p.hasMissedDeadline(x) {
		return nil
	}
	r, prefix := newReport(run, nil, run.ID, "", ""), strings.TrimSuffix(run.Actor.ID, run.NotBefore.UTC().Format(time.RFC3339Nano))
	if r.ID = engine.Derive("failed firing", run.Actor.Type+"/"+prefix); f.Requests[r.ID] != nil {
		return nil
	}
	r.After.Failure.Code = engine.CodeFailedFiring
	r.After.Failure.Message = fmt.Sprintf("a scheduled run failed: %s. Later failures of its schedule get no entry of their own, so list the runs: "+
		"`pawl runs ls --workflow %s --prefix %s`. Redo each run whose work is still wanted (`pawl runs redo`), "+
		"and then dismiss this entry from `pawl problems` with `pawl invocations skip ID`", CauseOf(fail).Text(), shell.Word(run.Actor.Type), shell.Word(prefix))
	return []*engine.Request{r}
}

// hasMissedDeadline reports whether x ends a run behind its deadline, and no parent or caller learns of that.
func (p *Pending) hasMissedDeadline(x *record.Ending) bool {
	run := p.Request
	isAwaited := run.Kind != engine.KindTell || run.Delegation != nil
	return run.Within != 0 && !x.Ended.Before(run.Deadline()) && !isAwaited
}
