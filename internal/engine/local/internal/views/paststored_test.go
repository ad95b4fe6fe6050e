package views

import (
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// A run that the cycle wrongly counts as stored would lose its results, since the history leaves them out.
func TestTheRunsThatACycleKnowsToBeStored(t *testing.T) {
	const age = time.Hour
	id, began, again := engine.ID{Hi: 1, Lo: 2}, time.Unix(100, 0), time.Unix(200, 0)
	run := func(step uint32, at time.Time) *engine.Request {
		return &engine.Request{Frame: engine.Frame{ID: id}, Step: step, Keyed: true, Method: engine.WorkflowMethod, Created: at}
	}
	type op func(*record.Encoder)
	request := func(r *engine.Request) op { return func(w *record.Encoder) { w.Request(r, engine.ID{}, false) } }
	outcome := func(o engine.Outcome, keep time.Duration, flags uint64) op {
		return func(w *record.Encoder) {
			w.Outcome(record.OpOutcome, &record.Ending{ID: id, Outcome: &o, Keep: keep, Flags: flags})
		}
	}
	start, end := request(run(1, began)), outcome(engine.Outcome{}, age, 0)
	for name, c := range map[string]struct {
		ops     []op // one for each record, from 1
		savedAt engine.Position
		want    time.Time // zero: the run needs a look-up
	}{
		"ended and saved":           {[]op{start, end}, 2, began},
		"replaced or deleted since": {[]op{start, end}, 0, time.Time{}},
		"open":                      {[]op{start}, 9, time.Time{}},
		"of an earlier cycle":       {[]op{end}, 9, time.Time{}},
		"with a shorter Keep":       {[]op{start, outcome(engine.Outcome{}, age-1, 0)}, 9, time.Time{}},
		"ended by force":            {[]op{start, outcome(engine.Outcome{}, age, record.FlagForced)}, 9, time.Time{}},
		"with a tail call":          {[]op{start, outcome(engine.Outcome{Tail: run(2, began)}, age, 0), end}, 9, time.Time{}},
		"at a later step":           {[]op{request(run(2, began)), end}, 9, time.Time{}},
		"redone":                    {[]op{start, end, end}, 9, time.Time{}},
		"started again":             {[]op{start, end, request(run(1, again))}, 2, time.Time{}},
		"ended again":               {[]op{start, end, request(run(1, again)), end}, 9, again},
		"ended again, not saved":    {[]op{start, end, request(run(1, again)), end}, 2, time.Time{}},
	} {
		runs := cycleRuns{age: age, saved: map[engine.ID]engine.Position{id: c.savedAt}, began: map[engine.ID]time.Time{}, stored: map[engine.ID]time.Time{}}
		for i, write := range c.ops {
			var w record.Encoder
			write(&w)
			if err := runs.take(engine.Position(i+1), w.Buf); err != nil {
				t.Fatal(err)
			}
		}
		if got, isKnown := runs.stored[id]; !got.Equal(c.want) || isKnown == c.want.IsZero() {
			t.Errorf("%s: the store has the results since %v, want %v", name, got, c.want)
		}
	}
}
