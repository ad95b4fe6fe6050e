package views

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// The ids of runs are random, so a look-up of each run in a cycle would read a block of the store: on a shelf, thousands of round trips.
// Most runs begin and end within one cycle, which then has all that the ledger would tell. The keys of the value log, which are in the
// order of time, show that nothing has replaced or deleted such a run since (decision 244).

// cycleRuns finds the runs of one cycle whose results the store has for the age of the history.
type cycleRuns struct {
	age     time.Duration
	saved   map[engine.ID]engine.Position // see Source.RowsSavedIn
	began   map[engine.ID]time.Time       // of the runs that are at their first step
	stored  map[engine.ID]time.Time       // see pastResults.storedSince
	names   record.Names
	request engine.Request // is reused for decoding
}

// storedRunsOf returns storedSince for the runs that a cycle and the value log tell of. Other runs need a look-up, as do all after an error.
func (x *pastResults) storedRunsOf(c queue.CycleInfo) map[engine.ID]time.Time {
	runs := cycleRuns{age: x.age, began: map[engine.ID]time.Time{}, stored: map[engine.ID]time.Time{}}
	var err error
	if runs.saved, err = x.src.RowsSavedIn(engine.Position(c.First), engine.Position(c.Last)); err != nil || len(runs.saved) == 0 {
		return runs.stored
	}
	t := x.src.NewTailer(c.First)
	defer t.Close()
	for {
		x.rest()
		at, b, ok, err := t.TryNext()
		if err == nil && (!ok || at > c.Last) {
			return runs.stored
		}
		if err != nil || runs.take(engine.Position(at), b) != nil {
			return map[engine.ID]time.Time{} // a later record may be about any of them
		}
	}
}

// take follows the requests and outcomes in a record.
func (x *cycleRuns) take(at engine.Position, b []byte) error {
	d := record.Decoder{Rest: b}
	for d.NextOp() {
		if d.Field != record.OpRequest && d.Field != record.OpOutcome {
			continue
		}
		id := idIn(d.Body, 1)
		if x.saved[id] == 0 {
			continue
		}
		began, isAtFirstStep := x.began[id]
		delete(x.began, id)
		delete(x.stored, id)
		if d.Field == record.OpRequest {
			d.Err = x.begin(id, d.Body)
		} else if isAtFirstStep && at <= x.saved[id] {
			d.Err = x.end(id, d.Body, began)
		}
	}
	return d.Err
}

func (x *cycleRuns) begin(id engine.ID, op []byte) error {
	x.request = engine.Request{}
	err := (&record.RequestOp{Request: &x.request}).Decode(op, &x.names)
	if x.request.IsRun() && x.request.Step == 1 {
		x.began[id] = x.request.Created
	}
	return err
}

func (x *cycleRuns) end(id engine.ID, op []byte, began time.Time) error {
	var o record.OutcomeOp
	err := o.Peek(op)
	if o.Tail == nil && LongestCopiedResult(&o.Ending, x.age) < longestShownResult {
		x.stored[id] = began
	}
	return err
}
