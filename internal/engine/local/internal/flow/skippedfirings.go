package flow

import (
	"fmt"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

// leftBySkip returns the report of a firing with engine.ReasonBehindBackfill. All firings of a schedule share one open report. A trigger with a key has no time to make up for.
func (f *Flow) leftBySkip(p *Pending, x *record.Ending) []*engine.Request {
	if x.Flags&record.FlagSkipped == 0 || !x.Outcome.Failure.IsFor(engine.ReasonBehindBackfill) {
		return nil
	}
	run := p.Request
	schedule, due := engine.FiringOfRun(run.Actor)
	r := newReport(run, nil, run.ID, "", "")
	if r.ID = engine.Derive("skipped firing", schedule); schedule == "" || f.Requests[r.ID] != nil {
		return nil
	}
	at, from := strings.LastIndexByte(schedule, '@'), due.UTC().Format(time.RFC3339Nano)
	r.After.Failure.Code = engine.CodeSkippedFiring
	r.After.Failure.Message = fmt.Sprintf("a schedule skipped some of its runs, the first at %s, while runs from a backfill or a redo were still open. List the skipped runs: "+
		"`pawl runs ls --workflow %s --prefix %s --with-error skipped:`. To start them now: `pawl schedules backfill %s %s --from %s`. "+
		"Then dismiss this entry from `pawl problems` with `pawl invocations skip ID`",
		from, shell.Word(run.Actor.Type), shell.Word(strings.TrimSuffix(run.Actor.ID, from)), shell.Word(schedule[:at]), shell.Word(schedule[at+1:]), from)
	return []*engine.Request{r}
}
