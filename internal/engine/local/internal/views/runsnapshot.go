package views

import (
	"context"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
)

// indexedSnapshot is a snapshot that reads only those invocations which the index finds for its query.
type indexedSnapshot struct {
	Snapshot
	filter   *runFilter
	stored   runTable
	inMemory *runindex.Table[*flow.Pending]
	next     runindex.Place // begins the next page of inMemory
}

// snapshotForList returns an indexedSnapshot if that has all which q selects.
func (v *Views) snapshotForList(ctx context.Context, q *engine.Query) (Snapshot, error) {
	if !needsIndex(q) {
		return v.src.Snapshot(q, true)
	}
	return v.readIndex(ctx, q, indexUse{details: true, openRuns: true})
}

// Stored implements Snapshot.
func (x *indexedSnapshot) Stored(ctx context.Context, behind engine.Cursor) iter.Seq2[*engine.Info, error] {
	return x.Describe(func(yield func(ledger.Listed, error) bool) {
		for e := range x.stored.candidates(x.filter, runindex.Behind(behind)) {
			if !yield(ledger.Listed{ID: e.ID, Cursor: e.Cursor()}, ctx.Err()) {
				return
			}
		}
	})
}

// InMemory implements Snapshot.
func (x *indexedSnapshot) InMemory() (page []engine.Info, last bool, err error) {
	if x.inMemory == nil || len(x.filter.terms) == 0 {
		return x.Snapshot.InMemory()
	}
	var runs []*runindex.Entry[*flow.Pending]
	for e := range x.inMemory.With(x.filter.terms, x.next) {
		if runs, x.next = append(runs, e), e.Next(); len(runs) == flow.LeastPerHold {
			break
		}
	}
	if len(runs) > 0 {
		page, err = x.DescribeInMemory(runs)
	}
	return page, len(runs) < flow.LeastPerHold, err
}
