package views

import (
	"cmp"
	"context"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/completed"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
)

// ranked is an invocation with its key in an engine.Order; at is 0 if it has not ended.
type ranked struct {
	completed.Entry
	key int64
}

func (v *Views) rank(ctx context.Context, q *engine.Query) (list []ranked, err error) {
	stored, _, err := v.src.StoredCalls(ctx, q)
	if err != nil {
		return nil, err
	}
	v.watch.Lock()
	defer v.watch.Unlock()
	ended, err := v.newestEnded(q)
	c := v.census()
	add := func(x *report.Call, at engine.Position) {
		key := record.Nanos(x.Request.Created)
		if q.Order == engine.OrderLongest {
			key -= cmp.Or(x.Ended, record.Nanos(c.At))
		}
		list = append(list, ranked{completed.Entry{ID: x.Request.ID, At: at}, key})
	}
	report.Select(c.Calls, q, v.src.Origin(), func(i int) { add(&c.Calls[i], 0) })
	report.Select(stored, q, v.src.Origin(), func(i int) { add(&stored[i], 0) })
	report.Select(ended, q, v.src.Origin(), func(i int) { add(&ended[i], v.watch.places[i].At) })
	slices.SortFunc(list, func(a, b ranked) int { return cmp.Compare(a.key, b.key) })
	return list, err
}

// eachInOrder is each for a query with an order.
func (v *Views) eachInOrder(ctx context.Context, q *engine.Query, give func(*engine.Info) bool) error {
	list, err := v.rank(ctx, q)
	for i := 0; i < len(list) && err == nil; i++ {
		var ok bool
		in := &engine.Info{}
		if list[i].At == 0 {
			*in, ok, err = v.src.Describe(list[i].ID)
		} else {
			in, ok, err = v.endedInfo(list[i].Entry)
		}
		if ok && q.Selects(in, v.src.Origin()) && !give(in) {
			break
		}
	}
	return err
}
