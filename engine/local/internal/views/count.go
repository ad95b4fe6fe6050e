package views

import (
	"context"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/chronicle"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/report"
)

// takeCall takes an invocation, which is valid during the call, with the record of its outcome, or 0.
type takeCall func(x *report.Call, outcome engine.Position)

// Count counts the invocations that a query selects.
func (v *Views) Count(ctx context.Context, q *engine.Query) (*report.Counts, error) {
	n := report.Count(q, v.src.Origin())
	return n, v.eachCall(ctx, q, n, func(x *report.Call, _ engine.Position) { n.Add(x) })
}

// ActorsWith returns the first ids of the actors with requests that q selects, and that have not ended.
func (v *Views) ActorsWith(ctx context.Context, q *engine.Query, from string) (list [][]byte, err error) {
	var ids []string
	err = v.eachCall(ctx, q, &report.Counts{}, func(x *report.Call, _ engine.Position) {
		if id := x.Request.Actor.ID; id >= from && !x.Status.Over() {
			ids = append(ids, id)
		}
	})
	slices.Sort(ids)
	ids = slices.Compact(ids)
	for _, id := range ids[:min(len(ids), max(0, q.Limit))] {
		list = append(list, []byte(id))
	}
	return list, err
}

// eachCall passes on the invocations that q selects, in no order, and says in bounds which ones it has not examined.
func (v *Views) eachCall(ctx context.Context, q *engine.Query, bounds *report.Counts, take takeCall) error {
	s, err := v.src.Snapshot(q, false)
	if err != nil {
		return err
	}
	defer s.Close()
	if !s.HasStored() && !q.FiltersRuns() && v.eachOfCensus(q, take) {
		return v.eachNewestEnded(q, v.src.Applied(), bounds, take)
	}
	give := func(in *engine.Info) {
		take(&report.Call{Request: in.Request, Status: in.Status, Ended: record.Nanos(in.Ended)}, 0)
	}
	if _, err := (&openList{v: v, s: s, q: q}).give(engine.Cursor{}, func(in *engine.Info) bool { give(in); return true }); err != nil {
		return err
	}
	examined := 0
	for in, err := range s.StoredInAnyOrder(ctx) {
		if err != nil {
			return err
		}
		// A filter for runs is to show that none is left, and no screen repeats it by default.
		if examined++; examined > report.MostStored && !q.FiltersRuns() {
			bounds.MoreWaiting = true
			break
		}
		if q.Selects(in, v.src.Origin()) {
			give(in)
		}
	}
	if q.FiltersRuns() {
		return v.eachEndedRun(ctx, s, q, give)
	}
	return v.eachNewestEnded(q, s.At(), bounds, take)
}

// eachOfCensus passes on the open invocations of a recent census, which inquiries share. It does nothing, and returns false,
// if that census lacks invocations on disk.
func (v *Views) eachOfCensus(q *engine.Query, take takeCall) bool {
	v.watch.Lock()
	defer v.watch.Unlock()
	c := v.census()
	if c.OnDisk == 0 {
		report.Select(c.Calls, q, v.src.Origin(), func(i int) { take(&c.Calls[i], 0) })
	}
	return c.OnDisk == 0
}

// eachNewestEnded is the part of eachCall for the invocations that have ended up to a record.
func (v *Views) eachNewestEnded(q *engine.Query, upto engine.Position, bounds *report.Counts, take takeCall) error {
	v.watch.Lock()
	defer v.watch.Unlock()
	ended, err := v.newestEnded(q)
	if err != nil || !q.HasEnded() {
		return err
	}
	report.Select(ended, q, v.src.Origin(), func(i int) {
		place, last := v.watch.places[i], true
		if err == nil && mayComeBack(ended[i].Request, ended[i].Status) { // since it was read
			last, err = v.isLast(place.Entry)
		}
		if last && place.At <= upto {
			take(&ended[i], place.At)
		}
	})
	if len(ended) == mostEnded {
		bounds.EndedSince = time.Unix(0, ended[mostEnded-1].Ended)
	} else if cycles := v.src.Cycles(); len(cycles) > 0 {
		bounds.EndedSince = cycles[0].Created
	}
	bounds.More = len(ended) == mostEnded || slices.ContainsFunc(v.past.Segments(), func(s chronicle.Segment) bool {
		return s.Counted > 0 && s.Ended >= q.Since.Unix()
	})
	return err
}
