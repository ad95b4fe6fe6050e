package views

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"math"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/queue"
)

// eachWithStored is each, with the stored invocations. Those that a restore has brought have their places from the
// old journal. A place beyond this journal is therefore older than any other, and comes at the end of the list.
func (v *Views) eachWithStored(ctx context.Context, q *engine.Query, give func(*engine.Info) bool) error {
	if q.Order != "" {
		return v.eachInOrder(ctx, q, give)
	}
	s, err := v.snapshotForList(ctx, q)
	if err != nil {
		return err
	}
	defer s.Close()
	if end := v.endOfCycle(); end.Behind(q.Behind) {
		return v.eachStored(ctx, s, q, q.Behind, end, give)
	}
	if !s.HasStored() {
		return v.each(ctx, s, q, give)
	}
	first, err := firstStored(ctx, s)
	if err != nil {
		return err
	}
	end := v.endOfCycle() // after the read, so only a restored place is beyond it
	if !end.Behind(first) {
		_, err := v.mergeStored(ctx, s, q, q.Behind, give)
		return err
	}
	if more, err := v.mergeStored(ctx, s, q, cmp.Or(q.Behind, end), give); !more || err != nil {
		return err
	}
	return v.eachStored(ctx, s, q, engine.Cursor{}, end, give)
}

// endOfCycle returns the newest place that the present cycle of the journal can have.
func (v *Views) endOfCycle() engine.Cursor {
	return engine.Cursor{At: engine.Position(queue.NewIndex(queue.Index(v.src.Applied()).Cycle(), math.MaxUint32))}
}

// firstStored returns the highest place of a stored invocation, or the zero place.
func firstStored(ctx context.Context, s Snapshot) (engine.Cursor, error) {
	for in, err := range s.Stored(ctx, engine.Cursor{}) {
		if err != nil {
			return engine.Cursor{}, err
		}
		return in.Cursor, nil
	}
	return engine.Cursor{}, nil
}

// eachStored is each for the stored invocations between two places.
func (v *Views) eachStored(ctx context.Context, s Snapshot, q *engine.Query, from, to engine.Cursor, give func(*engine.Info) bool) error {
	for in, err := range s.Stored(ctx, from) {
		if err != nil || in.Cursor.Behind(to) || q.Selects(in, v.src.Origin()) && !give(in) {
			return err
		}
	}
	return nil
}

// mergeStored is each, merged with the stored invocations behind a place. It reports whether give wants more.
func (v *Views) mergeStored(ctx context.Context, s Snapshot, q *engine.Query, from engine.Cursor, give func(*engine.Info) bool) (bool, error) {
	pull, stop := iter.Pull2(s.Stored(ctx, from))
	defer stop()
	next, failed, _ := pull()
	more := true
	upTo := func(in *engine.Info) bool {
		for ; more && next != nil && (in == nil || comesBefore(next, in)); next, failed, _ = pull() {
			more = !q.Selects(next, v.src.Origin()) || give(next)
		}
		return more && failed == nil
	}
	err := v.each(ctx, s, q, func(in *engine.Info) bool {
		more = upTo(in) && give(in)
		return more
	})
	if err == nil {
		upTo(nil)
	}
	return more, cmp.Or(err, failed)
}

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
