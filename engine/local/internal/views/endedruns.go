package views

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/flow"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
)

// The ledger has the labels and the release of an ended run for as long as the run keeps its id. So a query that filters
// runs reads the ended runs from the ledger, and not from the journal. Any other list ends with the runs that are older than
// the records that it has searched.

func infoOfEndedRun(x *ledger.EndedRun) *engine.Info {
	in := infoOfEnded(x.Request, &x.Ending)
	in.Labels, in.Release = x.Labels, x.Release
	return in
}

// completeEndedRun adds what the ledger knows to the journal's description of an ended invocation.
func (v *Views) completeEndedRun(in *engine.Info) error {
	if !in.Request.Keyed || in.Request.Method != "" && !in.Request.IsRun() {
		return nil
	}
	x, err := v.src.EndedRun(in.Request.ID)
	if x == nil || !x.Ended.Equal(in.Ended) {
		return err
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

// describeKept is the description of an ended run of a snapshot's ledger. It returns nil for an erased run.
func (v *Views) describeKept(r ledger.Reader, x *ledger.EndedRun) (*engine.Info, error) {
	if x == nil || isErased(x.Outcome.Failure) {
		return nil, nil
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
		p.DescribeSteps(in, v.src.Origin())
	}
	return in, err
}

// describeEndedRuns yields those of some ended runs of a followed snapshot that q selects.
func (v *Views) describeEndedRuns(s Snapshot, q *engine.Query, runs []ledger.Listed) iter.Seq2[*engine.Info, error] {
	return func(yield func(*engine.Info, error) bool) {
		r, _ := s.Ledger()
		for run := range newestFirst(runs) {
			var in *engine.Info
			x, err := r.EndedRun(run.ID)
			if err == nil {
				in, err = v.describeKept(r, x)
			}
			if err != nil {
				yield(nil, err)
				return
			}
			if in == nil || !q.Selects(in, v.src.Origin()) {
				continue
			}
			if in.Cursor = run.Cursor; !yield(in, nil) {
				return
			}
		}
	}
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
		if in.Cursor.At < firstPosition && v.reachesPast(q) { // a restore puts the newest outcomes into the new journal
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
	before := func(c engine.Cursor) bool { return c.At < end && (q.Behind.IsZero() || c.Behind(q.Behind)) }
	if q.Type != "" && q.ID != "" { // one run needs no index
		x, err := v.src.EndedRun(v.src.Origin().RunID(engine.Actor{Type: q.Type, ID: q.ID}))
		return func(yield func(*engine.Info, error) bool) {
			if x == nil || isErased(x.Outcome.Failure) {
				return
			}
			in := infoOfEndedRun(x)
			if in.Cursor = v.placer(v.src.Applied())(x.ID, x.At, x.Ended.UnixNano()); before(in.Cursor) && q.Selects(in, v.src.Origin()) {
				yield(in, v.addFailedSteps(in))
			}
		}, func() {}, err
	}
	var runs []ledger.Listed
	s, err := v.readIndex(ctx, q, false, func(s Snapshot) {
		place := v.placer(s.At())
		v.runs.eachCandidate(q, v.src.Origin(), func(e *runEntry, g *runGroup) {
			if c := place(e.id, e.at, e.changed); g.Status.Over() && before(c) {
				runs = append(runs, ledger.Listed{ID: e.id, Cursor: c})
			}
		})
	})
	if err != nil {
		return nil, nil, err
	}
	return v.describeEndedRuns(s, q, runs), s.Close, nil
}

// firstPosition is that of the first record of any journal.
const firstPosition engine.Position = 1 << 32

// placer returns the function that gives an ended run its place in lists. The position of an outcome that is older than all records
// may be that of another journal, before a restore. The second of its end then serves as a position before firstPosition.
func (v *Views) placer(newest engine.Position) func(id engine.ID, at engine.Position, ended int64) engine.Cursor {
	var oldest int64
	if segments := v.past.Segments(); len(segments) > 0 {
		oldest = segments[0].Began * 1e9
	} else if cycles := v.src.Cycles(); len(cycles) > 0 {
		oldest = cycles[0].Created.UnixNano()
	}
	return func(id engine.ID, at engine.Position, ended int64) engine.Cursor {
		if at == 0 || at > newest || ended < oldest {
			at = min(engine.Position(max(1, ended/1e9)), firstPosition-1)
		}
		return engine.Cursor{At: at, N: uint32(id.Hi) >> 1}
	}
}
