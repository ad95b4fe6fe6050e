package views

import (
	"context"
	"iter"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
	"github.com/pawl-go/pawl/internal/report"
)

// takeCall takes an invocation, which is valid during the call, with the record of its outcome, or 0.
type takeCall func(x *report.Call, outcome engine.Position)

// Count counts the invocations that a query selects.
func (v *Views) Count(ctx context.Context, q *engine.Query) (*report.Counts, error) {
	n := report.Count(q, v.src.Origin())
	return n, v.eachCall(ctx, q, n, func(x *report.Call, _ engine.Position) { n.Add(x) }, n.AddMany)
}

// ActorsWith returns the first ids of the actors with requests that q selects, and that have not ended.
func (v *Views) ActorsWith(ctx context.Context, q *engine.Query, from string) (list [][]byte, err error) {
	var ids []string
	err = v.eachCall(ctx, q, &report.Counts{}, func(x *report.Call, _ engine.Position) {
		if id := x.Request.Actor.ID; id >= from && !x.Status.Over() {
			ids = append(ids, id)
		}
	}, nil)
	slices.Sort(ids)
	ids = slices.Compact(ids)
	for _, id := range ids[:min(len(ids), max(0, q.Limit))] {
		list = append(list, []byte(id))
	}
	return list, err
}

// takeMany takes a number of invocations with the type and the status of x.
type takeMany func(x *report.Call, n int)

// eachCall passes on the invocations that q selects, in no order, and says in bounds which ones it has not examined. Those
// of the index of runs go to many, unless that is nil.
func (v *Views) eachCall(ctx context.Context, q *engine.Query, bounds *report.Counts, take takeCall, many takeMany) error {
	keeps, err := v.mayKeepRunsOf(q)
	if err != nil {
		return err
	}
	if keeps || needsIndex(q) {
		return v.eachCallWithIndex(ctx, q, bounds, take, many)
	}
	s, err := v.src.Snapshot(q, false)
	if err != nil {
		return err
	}
	defer s.Close()
	if !s.HasStored() && v.eachOfCensus(q, take) {
		return v.eachNewestEnded(q, v.src.Applied(), bounds, take)
	}
	if err := v.eachInMemory(s, q, take); err != nil {
		return err
	}
	if err := v.eachOnDisk(ctx, s, q, bounds, take, func(*engine.Request) bool { return false }); err != nil {
		return err
	}
	return v.eachNewestEnded(q, s.At(), bounds, take)
}

func (take takeCall) info(in *engine.Info) bool {
	take(&report.Call{Request: in.Request, Status: in.Status, Ended: record.Nanos(in.Ended)}, 0)
	return true
}

func (v *Views) eachInMemory(s Snapshot, q *engine.Query, take takeCall) error {
	_, err := (&openList{v: v, s: s, q: q}).give(engine.Cursor{}, take.info)
	return err
}

// eachOnDisk is the part of eachCall for the stored invocations, except for some.
func (v *Views) eachOnDisk(ctx context.Context, s Snapshot, q *engine.Query, bounds *report.Counts, take takeCall, except func(*engine.Request) bool) error {
	examined := 0
	for in, err := range s.StoredInAnyOrder(ctx) {
		if err != nil {
			return err
		}
		if except(in.Request) {
			continue
		}
		if examined++; examined > report.MostStored {
			bounds.MoreWaiting = true
			break
		}
		if q.Selects(in, v.src.Origin()) {
			take.info(in)
		}
	}
	return nil
}

// eachCallWithIndex is eachCall for a query that may select runs. It passes on every run that is kept.
func (v *Views) eachCallWithIndex(ctx context.Context, q *engine.Query, bounds *report.Counts, take takeCall, many takeMany) error {
	onlyIndexed, give := needsIndex(q) || q.OnlyRuns || q.Method == engine.WorkflowMethod, take.entries()
	var whole takeBucket
	if many != nil {
		counts := map[*runGroup]int{}
		give = func(e *runEntry) { counts[e.Value.group]++ }
		whole = func(b *runindex.Bucket, g *runGroup, isSelected bool) bool {
			if isSelected {
				counts[g] += b.Count
			}
			return isSelected
		}
		defer func() {
			for g, n := range counts {
				many(&report.Call{Request: g.Request, Status: g.Status}, n)
			}
		}()
	}
	s, err := v.readIndex(ctx, q, indexUse{openRuns: true})
	if err != nil {
		return err
	}
	defer s.Close()
	if onlyIndexed = onlyIndexed || slices.Contains(s.stored.workflows, q.Type); needsRow(q) {
		err = v.eachSelected(q, take, s.Stored(ctx, engine.Cursor{}), s.listEndedRuns(ctx, q.Behind))
	} else {
		s.stored.eachCandidate(s.filter, give)
		err = s.eachEndedRun(ctx, s.filter, whole, give)
	}
	if err == nil && !onlyIndexed && q.Type != "" {
		err = s.eachEndedRun(ctx, filterOf(&engine.Query{Type: q.Type}, v.src.Origin()), func(*runindex.Bucket, *runGroup, bool) bool { onlyIndexed = true; return true }, nil)
	}
	if err != nil {
		return err
	}
	err = v.eachInMemory(s, q, take)
	if _, rows := s.Ledger(); err == nil && !onlyIndexed && rows > s.stored.entries.Len() {
		err = v.eachOnDisk(ctx, s, q, bounds, take, isIndexed)
	}
	if err != nil || needsIndex(q) {
		return err
	}
	return v.eachEndedBesideRuns(s, q, bounds, take, onlyIndexed)
}

func (v *Views) eachSelected(q *engine.Query, take takeCall, lists ...iter.Seq2[*engine.Info, error]) error {
	for _, list := range lists {
		for in, err := range list {
			if err != nil {
				return err
			}
			if q.Selects(in, v.src.Origin()) {
				take.info(in)
			}
		}
	}
	return nil
}

// eachEndedBesideRuns is eachNewestEnded without the runs that keep their ids. If a query for runs cannot get all the
// others, it gets none of them, so that its count is exactly that of the runs that are kept.
func (v *Views) eachEndedBesideRuns(s Snapshot, q *engine.Query, bounds *report.Counts, take takeCall, forRuns bool) error {
	var calls []report.Call
	var outcomes []engine.Position
	var reach report.Counts
	err := v.eachNewestEnded(q, s.At(), &reach, func(x *report.Call, at engine.Position) { calls, outcomes = append(calls, *x), append(outcomes, at) })
	if err != nil || forRuns && reach.More {
		return err
	}
	if !forRuns {
		bounds.More, bounds.EndedSince = reach.More, reach.EndedSince
	}
	r, _ := s.Ledger()
	for i := range calls {
		var kept *ledger.EndedRun
		if request := calls[i].Request; request.IsRun() || request.Keyed && request.Method == "" {
			if kept, err = r.EndedRun(request.ID); err != nil {
				return err
			}
		}
		if kept == nil {
			take(&calls[i], outcomes[i])
		}
	}
	return nil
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
