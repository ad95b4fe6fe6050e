package views

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
)

// The ledger has the labels and the release of an ended run for as long as the run keeps its id. So a query that filters
// runs reads the ended runs from the ledger, and not from the journal. Any other list ends with the runs that are older than
// the records that it has searched.

func infoOfEndedRun(x *ledger.EndedRun) *engine.Info {
	in := infoOfEnded(x.Request, &x.Ending)
	in.Labels, in.Release = x.Labels, x.Release
	return in
}

// findKeptInHistory is FindEnded for a run that keeps its id, without a search. It reads the record, since the ledger may name
// that of another journal.
func (v *Views) findKeptInHistory(id engine.ID) (engine.Position, error) {
	x, err := v.src.EndedRun(id)
	if x == nil || !x.Request.IsRun() || x.At == 0 || x.At >= engine.Position(v.src.First()) {
		return 0, err
	}
	f, err := v.ReadOutcome(id, x.At)
	if err != nil {
		return 0, err
	}
	return f.At, nil
}

// keptRunOf returns the ledger's entry for the journal's description of an ended invocation, or nil.
func (v *Views) keptRunOf(in *engine.Info) (*ledger.EndedRun, error) {
	if !in.Request.Keyed || in.Request.Method != "" && !in.Request.IsRun() {
		return nil, nil
	}
	x, err := v.src.EndedRun(in.Request.ID)
	if x == nil || !x.Ended.Equal(in.Ended) {
		return nil, err
	}
	return x, nil
}

// completeEndedRun adds the result of keptRunOf to that description.
func (v *Views) completeEndedRun(in *engine.Info, x *ledger.EndedRun) error {
	if x == nil {
		return nil
	}
	if in.Labels, in.Release = x.Labels, x.Release; in.Request.Method == "" { // the history no longer has the request
		in.Request = x.Request
	}
	return v.addFailedSteps(in)
}

// addFailedSteps says at which step a run has failed.
func (v *Views) addFailedSteps(in *engine.Info) error {
	if in.Status != engine.StatusFailed {
		return nil
	}
	p, err := v.src.EndedRow(in.Request.ID)
	if p != nil {
		p.DescribeSteps(in, v.src.Origin())
	}
	return err
}

// addInput takes the input of an ended run from the row with its steps, since ledger.EndedRun lacks it.
func (v *Views) addInput(in *engine.Info) error {
	if !in.Status.Over() || !in.Request.IsRun() || len(in.Request.Payload) > 0 {
		return nil
	}
	p, err := v.src.EndedRow(in.Request.ID)
	if p != nil && p.Request.Created.Equal(in.Request.Created) && p.Request.Step == in.Request.Step { // else the id has another run by now
		in.Request = new(*in.Request)
		in.Request.Payload = p.Request.Payload
	}
	return err
}

// describeKept is the description of an ended run of a snapshot's ledger. It returns nil for an erased run. An unreadable result is left out.
func describeKept(r ledger.Reader, id engine.ID, origin engine.Origin) (*engine.Info, error) {
	x, err := r.EndedRun(id)
	if ledger.IsUnreadable(err) {
		x, err = r.EndedRunHead(id)
	}
	if x == nil || isErased(x.Outcome.Failure) {
		return nil, err
	}
	in := infoOfEndedRun(x)
	if in.Cursor.At = x.At; in.Status != engine.StatusFailed {
		return in, nil
	}
	row, err := r.EndedRow(x.ID)
	if err != nil {
		return nil, err
	}
	p, err := flow.DecodeStored(row)
	if p != nil {
		p.DescribeSteps(in, origin)
	}
	return in, err
}

// olderEndedRuns ends a list that has searched the journal, and perhaps the history, down to a record. It yields the ended runs
// that keep their ids, and that the search could not find.
func (v *Views) olderEndedRuns(ctx context.Context, q *engine.Query, reached engine.Position) iter.Seq2[*engine.Info, error] {
	return func(yield func(*engine.Info, error) bool) {
		keeps, err := v.mayKeepRunsOf(q)
		if keeps {
			err = v.yieldOlderRuns(ctx, q, reached, yield)
		}
		if err != nil {
			yield(nil, err)
		}
	}
}

func (v *Views) yieldOlderRuns(ctx context.Context, q *engine.Query, reached engine.Position, yield func(*engine.Info, error) bool) error {
	runs, done, err := v.endedRunsBefore(ctx, q, reached)
	if err != nil {
		return err
	}
	defer done()
	for in, err := range runs {
		if err != nil {
			return err
		}
		find := v.done.Find
		if in.Cursor.At < runindex.FirstPosition && v.reachesPast(q) { // a restore puts the newest outcomes into the new journal
			find = v.FindEnded
		}
		if at, err := find(in.Request.ID); err != nil || at == 0 && !yield(in, nil) {
			return err
		}
	}
	return nil
}

// endedRunsBefore returns the ended runs of a list whose places are before a record. The caller must call done after their use.
func (v *Views) endedRunsBefore(ctx context.Context, q *engine.Query, end engine.Position) (_ iter.Seq2[*engine.Info, error], done func(), _ error) {
	behind := engine.Cursor{At: end}
	if !q.Behind.IsZero() && q.Behind.Behind(behind) {
		behind = q.Behind
	}
	if q.Type != "" && q.ID != "" { // one run needs no index
		x, err := v.src.EndedRun(v.src.Origin().RunID(engine.Actor{Type: q.Type, ID: q.ID}))
		return func(yield func(*engine.Info, error) bool) {
			if x == nil || isErased(x.Outcome.Failure) {
				return
			}
			in, run := infoOfEndedRun(x), runindex.Run{ID: x.ID, At: x.At, Ended: x.Ended.UnixNano()}
			if in.Cursor = run.PlaceIn(v.timeOfOldestRecord(), v.src.Applied()).Cursor(); in.Cursor.Behind(behind) && q.Selects(in, v.src.Origin()) {
				yield(in, v.addFailedSteps(in))
			}
		}, func() {}, err
	}
	s, err := v.readIndex(ctx, q, indexUse{})
	if err != nil {
		return nil, nil, err
	}
	return s.listEndedRuns(ctx, behind), s.Close, nil
}

func (v *Views) timeOfOldestRecord() int64 {
	if segments := v.past.Segments(); len(segments) > 0 {
		return segments[0].Began * 1e9
	}
	if cycles := v.src.Cycles(); len(cycles) > 0 {
		return cycles[0].Created.UnixNano()
	}
	return 0
}
