package views

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/completed"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
)

// ranked is an invocation with its key in an engine.Order; At is 0 unless it comes from the journal.
type ranked struct {
	completed.Entry
	key int64
}

func (v *Views) rank(ctx context.Context, q *engine.Query) (list []ranked, err error) {
	now := record.Nanos(v.now())
	err = v.eachCall(ctx, q, &report.Counts{}, func(x *report.Call, at engine.Position) {
		key := record.Nanos(x.Request.Created)
		if q.Order == engine.OrderLongest {
			key -= cmp.Or(x.Ended, now)
		}
		list = append(list, ranked{completed.Entry{ID: x.Request.ID, At: at}, key})
	}, nil)
	slices.SortFunc(list, func(a, b ranked) int { return cmp.Compare(a.key, b.key) })
	return list, err
}

// eachInOrder is each for a query with an order.
func (v *Views) eachInOrder(ctx context.Context, q *engine.Query, give func(*engine.Info) bool) error {
	list, err := v.rank(ctx, q)
	for i := 0; i < len(list) && err == nil; i++ {
		var in *engine.Info
		if in, err = v.selectRanked(list[i].Entry, q); in != nil && err == nil && !give(in) {
			break
		}
	}
	return err
}

// selectRanked describes an invocation if q still selects it, and returns nil otherwise.
func (v *Views) selectRanked(x completed.Entry, q *engine.Query) (*engine.Info, error) {
	if x.At != 0 {
		return v.selectEnded(x, q)
	}
	in, open, err := v.src.Describe(x.ID)
	if !open && err == nil {
		in, err = v.endedInvocation(x.ID)
	}
	if errors.Is(err, engine.ErrNotFound) || err == nil && !q.Selects(&in, v.src.Origin()) {
		return nil, nil
	}
	return &in, err
}
