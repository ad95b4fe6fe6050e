package views

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/pace"
)

// The ledger has the labels and the release of an ended run for as long as the run keeps its id. So a query that filters
// runs reads the ended runs from the ledger, and not from the journal.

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

// eachEndedRun calls give for the ended runs that q selects, in no order.
func (v *Views) eachEndedRun(ctx context.Context, s Snapshot, q *engine.Query, give func(*engine.Info)) error {
	if !q.HasEnded() {
		return nil
	}
	var pacer pace.Pacer
	early := *q
	early.At = ""
	for x, err := range s.EndedRuns(ctx) {
		if pacer.Step(); err != nil {
			return err
		}
		in := infoOfEndedRun(x)
		if isErased(x.Outcome.Failure) || !early.Selects(in, v.src.Origin()) {
			continue
		}
		if err := v.addFailedSteps(in); err != nil {
			return err
		}
		in.Cursor = engine.Cursor{At: x.At, N: uint32(x.ID.Hi) >> 1}
		if x.At == 0 || x.At > s.At() { // of format 42, or of the journal before a restore
			in.Cursor.At = 1
		}
		if q.Selects(in, v.src.Origin()) {
			give(in)
		}
	}
	return nil
}

// endedRunsInOrder is endedInfos for a query that filters runs.
func (v *Views) endedRunsInOrder(ctx context.Context, s Snapshot, q *engine.Query) iter.Seq2[*engine.Info, error] {
	var list []*engine.Info
	keepNewest := func() {
		slices.SortFunc(list, func(x, y *engine.Info) int {
			return cmp.Or(cmp.Compare(y.Cursor.At, x.Cursor.At), cmp.Compare(y.Cursor.N, x.Cursor.N))
		})
		if q.Limit > 0 {
			list = list[:min(len(list), q.Limit)]
		}
	}
	err := v.eachEndedRun(ctx, s, q, func(in *engine.Info) {
		if q.Behind.IsZero() || in.Cursor.Behind(q.Behind) {
			list = append(list, in)
		}
		if len(list) == 2*q.Limit {
			keepNewest()
		}
	})
	keepNewest()
	return func(yield func(*engine.Info, error) bool) {
		if err != nil {
			yield(nil, err)
			return
		}
		for _, in := range list {
			if !yield(in, nil) {
				return
			}
		}
	}
}
