package views

import (
	"context"
	"iter"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/engine/local/internal/runindex"
)

// DescribeForIndex returns the description of the ended runs that filters need. It leaves out erased runs, and delegates that are no runs.
func DescribeForIndex(origin engine.Origin) runindex.Describe {
	return func(r ledger.Reader, id engine.ID) (*runindex.Run, error) {
		in, err := describeKept(r, id, origin)
		if in == nil || !in.Request.IsRun() || err != nil {
			return nil, err
		}
		run := &runindex.Run{
			ID: id, At: in.Cursor.At, Created: record.Nanos(in.Request.Created), Ended: record.Nanos(in.Ended), Group: groupOf(in).encode(), Text: textOf(in),
		}
		run.Terms = slices.Collect(labelTexts(in))
		return run, nil
	}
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

// eachEndedRun is runTable.eachCandidate for the ended runs of a snapshot from readIndex. It first offers each bucket to whole, which may be nil.
func (v *Views) eachEndedRun(ctx context.Context, s Snapshot, q *engine.Query, whole takeBucket, give takeEntry) error {
	if !q.HasEnded() {
		return nil
	}
	own, selected := ownConditionsOf(q, v.src.Origin()), map[string]*runGroup{} // has nil for the other groups
	onlyTimes := len(own.prefixes)+len(own.labels) == 0 && own.key == ""
	var g *runGroup
	var e runEntry
	var term string
	if len(own.labels) > 0 {
		term = strings.TrimPrefix(own.labels[0], labelMark)
	}
	return s.EndedRuns().Each(ctx, term, func(b *runindex.Bucket) bool {
		var isKnown bool
		if g, isKnown = selected[b.Group]; !isKnown {
			if g = decodeGroup(b.Group); !g.isSelected(q, own.origin) {
				g = nil
			}
			selected[b.Group] = g
		}
		if g == nil || b.Created.First >= own.until || max(b.Created.Last, b.Ended.Last) < own.since {
			return false
		}
		return whole == nil || !whole(b, g, onlyTimes && b.Created.Last < own.until && b.Ended.First >= own.since)
	}, func(r *runindex.Run) {
		if e = (runEntry{id: r.ID, at: r.At, created: r.Created, changed: r.Ended, text: r.Text}); own.holdFor(&e, g) {
			give(&e, g)
		}
	})
}

// The pages of listEndedRuns grow from the limit of the query to mostEndedRuns, since each page reads whole buckets.
const (
	fewEndedRuns  = 64
	mostEndedRuns = 1 << 16
)

// listEndedRuns yields the ended runs of a snapshot from readIndex that q selects, from a place on, the last ended first.
func (v *Views) listEndedRuns(ctx context.Context, s Snapshot, q *engine.Query, behind engine.Cursor) iter.Seq2[*engine.Info, error] {
	return func(yield func(*engine.Info, error) bool) {
		r, _ := s.Ledger()
		places := v.placer(s.At())
		for size := min(max(q.Limit, fewEndedRuns), mostEndedRuns); ; size = min(16*size, mostEndedRuns) {
			page, err := v.pageOfEndedRuns(ctx, s, q, places, behind, size)
			for i := 0; i < len(page) && err == nil; i++ {
				var in *engine.Info
				behind = page[i].Cursor
				if in, err = describeKept(r, page[i].ID, v.src.Origin()); err != nil || in == nil || !q.Selects(in, v.src.Origin()) {
					continue
				}
				if in.Cursor = behind; !yield(in, nil) {
					return
				}
			}
			if err != nil {
				yield(nil, err)
			}
			if err != nil || len(page) < size {
				return
			}
		}
	}
}

// pageOfEndedRuns returns the first candidates behind a place.
func (v *Views) pageOfEndedRuns(ctx context.Context, s Snapshot, q *engine.Query, places placer, behind engine.Cursor, size int) (page []ledger.Listed, _ error) {
	var last engine.Cursor // the page is full before this place
	cut := func() {
		if slices.SortFunc(page, byNewest); len(page) >= size {
			page, last = page[:size], page[size-1].Cursor
		}
	}
	err := v.eachEndedRun(ctx, s, q, func(b *runindex.Bucket, _ *runGroup, _ bool) bool {
		lowest, highest := places.bounds(b)
		return highest < last.At || !behind.IsZero() && lowest > behind.At
	}, func(e *runEntry, _ *runGroup) {
		if c := places.place(e.id, e.at, e.changed); !c.Behind(last) && (behind.IsZero() || c.Behind(behind)) {
			if page = append(page, ledger.Listed{ID: e.id, Cursor: c}); len(page) == 2*size {
				cut()
			}
		}
	})
	cut()
	return page, err
}
