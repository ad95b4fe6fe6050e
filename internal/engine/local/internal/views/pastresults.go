package views

import (
	"cmp"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/queue"
)

// The history would be a third copy of the results of actions, behind the journal and the store. It keeps only the size of a result
// that no report shows, or that the store has for at least as long (decision 227).

// longestShownResult is the limit of report.Short.
const longestShownResult = report.MostValue

// LongestCopiedResult returns the size above which the last row of a run is the only place for the result of an action, given
// the end of the run and the age of the history.
func LongestCopiedResult(end *record.Ending, age time.Duration) int {
	if cmp.Or(end.Keep, engine.DefaultKeep) >= age && end.Flags&record.FlagForced == 0 { // a forced end leaves no row
		return record.LargeValue - 1
	}
	return longestShownResult
}

// pastResults decides which results of one cycle stay out of the history.
type pastResults struct {
	src    Source
	age    time.Duration           // of the history
	stored map[engine.ID]time.Time // the results of storedSince; nil before its first call
	cycle  queue.CycleInfo
	rest   func() // see ExcerptOf
}

// shorten returns the body of an op result for the history.
func (x *pastResults) shorten(op []byte) []byte {
	size := record.ValueSize(op)
	if size < record.LargeValue || large.MayBeIn(op) { // a reference has the size and the beginning of its value
		return op
	}
	if size <= longestShownResult {
		r, err := record.DecodeBareProgress(op)
		if err != nil || r.Kind != record.Answered {
			return op
		}
		if since := x.storedSince(r.Invocation); since.IsZero() || r.When.Before(since) {
			return op
		}
	}
	return record.WithoutValue(op)
}

// storedSince returns the time from which on the ledger has the results of an invocation for the age of the history, or zero. It has those of
// an ended run, unless a tail call has dropped them.
func (x *pastResults) storedSince(id engine.ID) time.Time {
	if x.stored == nil {
		x.stored = x.storedRunsOf(x.cycle)
	}
	since, isKnown := x.stored[id]
	if isKnown || !id.Derived() {
		return since
	}
	run, _ := x.src.EndedRun(id) // after an error the history keeps the results
	if run != nil && run.Request.IsRun() && run.Request.Step == 1 && LongestCopiedResult(&run.Ending, x.age) < longestShownResult {
		since = run.Request.Created
	}
	x.stored[id] = since
	return since
}

// storedResults finds the results that the history lacks.
type storedResults struct {
	src Source
	run *flow.Pending // was read last; nil for none
}

// complete adds the value to an op result of the history, if a report shows that value and its run still has it.
func (x *storedResults) complete(r *record.ProgressOp) (err error) {
	if r.Omitted == 0 || r.Omitted > longestShownResult {
		return nil
	}
	if x.run == nil || x.run.Request.ID != r.Invocation {
		if x.run, err = x.src.EndedRow(r.Invocation); x.run == nil && err == nil {
			_, x.run, err = x.src.DescribeRun(r.Invocation) // a redo has opened the run again
		}
	}
	r.Out.Value = x.run.ResultOfSize(r.ID, r.Omitted)
	return err
}
