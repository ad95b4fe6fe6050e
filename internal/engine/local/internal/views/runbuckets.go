package views

import (
	"cmp"
	"context"
	"iter"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
)

// IndexRules returns the rules of the index of the ended runs. They leave out erased runs, and delegates that are no runs.
func (v *Views) IndexRules(origin engine.Origin) runindex.Rules {
	return runindex.Rules{Began: v.timeOfOldestRecord, Describe: func(r ledger.Reader, id engine.ID) (*runindex.Run, error) {
		in, err := describeKept(r, id, origin)
		if in == nil || !in.Request.IsRun() || err != nil {
			return nil, err
		}
		return &runindex.Run{
			ID: id, At: in.Cursor.At, Created: record.Nanos(in.Request.Created), Ended: record.Nanos(in.Ended),
			Group: groupOf(in).encode(), Actor: strings.Clone(in.Request.Actor.ID), Terms: termsOf(in.Labels, in.Request.Labels),
		}, nil
	}}
}

// encode returns runindex.Run.Group.
func (k groupKey) encode() string {
	b := record.PutUint(make([]byte, 0, 128), 1, uint64(k.kind))
	b = record.PutString(record.PutString(record.PutString(b, 2, k.typ), 3, k.release), 4, string(k.status))
	return string(record.PutString(record.PutString(b, 5, k.cause), 6, k.at))
}

func decodeGroup(encoded string) *runGroup {
	g := &runGroup{Info: engine.Info{Request: &engine.Request{Method: engine.WorkflowMethod, Keyed: true}}}
	for d := (record.Decoder{Rest: []byte(encoded)}); d.Next(); {
		switch text := string(d.Body); d.Field {
		case 1:
			g.Request.Kind = engine.Kind(d.Num)
		case 2:
			g.Request.Actor.Type = text
		case 3:
			g.Release = text
		case 4:
			g.Status = engine.Status(text)
		case 5:
			g.cause = text
		case 6:
			g.At = strings.Split(text, stepMark)
		}
	}
	return g
}

// takeBucket reports whether it has dealt with a bucket, so that its runs need not be read. If isSelected, all of them are candidates.
type takeBucket func(b *runindex.Bucket, g *runGroup, isSelected bool) bool

// endedGroup decodes a group. It returns nil unless the filter selects it.
func (f *runFilter) endedGroup(encoded string) *runGroup {
	g, isKnown := f.ended[encoded]
	if !isKnown {
		if g = decodeGroup(encoded); !f.selectsGroup(g) {
			g = nil
		}
		f.ended[encoded] = g
	}
	return g
}

// forEndedRuns returns the filter for the index of the ended runs. It first offers each bucket to whole, which may be nil.
func (f *runFilter) forEndedRuns(whole takeBucket) runindex.Filter {
	needsActor := f.q.ID != "" || f.q.Prefix != ""
	return runindex.Filter{Terms: f.terms, NeedsActor: needsActor, Opens: func(b *runindex.Bucket) bool {
		g := f.endedGroup(b.Group)
		if g == nil || !f.isEarlyEnough(b.Created.First, b.Ended.First) || !f.isLateEnough(b.Created.Last, b.Ended.Last) {
			return false
		}
		allInTime := f.isEarlyEnough(b.Created.Last, b.Ended.Last) && f.isLateEnough(b.Created.First, b.Ended.First)
		return whole == nil || !whole(b, g, allInTime && !needsActor && f.q.Key == "")
	}}
}

// selectsEnded fills e from a run, and reports whether the filter selects that run.
func (f *runFilter) selectsEnded(r *runindex.Run, e *runEntry) bool {
	e.ID, e.Value = r.ID, runFields{f.endedGroup(r.Group), r.Created, r.Ended, r.Actor}
	return e.Value.group != nil && f.selectsOwn(e)
}

// eachEndedRun is runTable.eachCandidate for the ended runs of a snapshot.
func (x *indexedSnapshot) eachEndedRun(ctx context.Context, f *runFilter, whole takeBucket, give takeEntry) error {
	if !f.q.HasEnded() {
		return nil
	}
	var e runEntry
	return x.EndedRuns().Each(ctx, f.forEndedRuns(whole), func(r *runindex.Run) {
		if f.selectsEnded(r, &e) {
			give(&e)
		}
	})
}

// The pages of endedPlaces grow to mostEndedRuns, since a page without a label looks at all buckets.
const (
	fewEndedRuns  = 64
	mostEndedRuns = 1 << 16
)

// endedPlaces yields the places of the candidates among the ended runs, behind a place.
func (x *indexedSnapshot) endedPlaces(ctx context.Context, behind engine.Cursor) iter.Seq2[runindex.Place, error] {
	return func(yield func(runindex.Place, error) bool) {
		f, from := x.filter, runindex.Behind(behind)
		selects := func(r *runindex.Run) bool { return f.selectsEnded(r, &runEntry{}) }
		size := min(cmp.Or(max(f.q.Limit, 0), fewEndedRuns), mostEndedRuns) + 1 // a list also reads the run at its cursor
		for ; f.q.HasEnded(); size = min(16*size, mostEndedRuns) {
			page, err := x.EndedRuns().Page(ctx, f.forEndedRuns(nil), selects, from, size)
			if err != nil {
				yield(from, err)
				return
			}
			for _, p := range page {
				if from = p.Next(); !yield(p, ctx.Err()) {
					return
				}
			}
			if len(page) < size {
				return
			}
		}
	}
}

// listEndedRuns yields the ended runs of a snapshot that its query selects, behind a place, the last ended first.
func (x *indexedSnapshot) listEndedRuns(ctx context.Context, behind engine.Cursor) iter.Seq2[*engine.Info, error] {
	return func(yield func(*engine.Info, error) bool) {
		r, _ := x.Ledger()
		q, origin := x.filter.q, x.filter.origin
		for p, err := range x.endedPlaces(ctx, behind) {
			var in *engine.Info
			if err == nil {
				if in, err = describeKept(r, p.ID, origin); ledger.IsUnreadable(err) { // pawl problems names the run
					continue
				}
			}
			if err != nil {
				yield(nil, err)
				return
			}
			if in == nil || !q.Selects(in, origin) {
				continue
			}
			if in.Cursor = p.Cursor(); !yield(in, nil) {
				return
			}
		}
	}
}
