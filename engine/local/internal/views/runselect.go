package views

import (
	"cmp"
	"context"
	"iter"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/report"
)

// needsIndex reports whether q selects only invocations that are in memory or in the index of the runs.
func needsIndex(q *engine.Query) bool { return q.FiltersRuns() || q.Only != "" }

// needsRow reports whether q has a condition that the index cannot decide.
func needsRow(q *engine.Query) bool { return q.Error != "" || !q.Root.IsZero() }

// mayKeepRunsOf reports whether a query of any sort may select runs of the ledger.
func (v *Views) mayKeepRunsOf(q *engine.Query) (bool, error) {
	if q.Method != "" && q.Method != engine.WorkflowMethod || q.Key != "" || !q.Root.IsZero() {
		return false, nil
	}
	return v.src.KeepsRuns(q.Type)
}

// eachCandidate calls give for the entries that q selects, and for further ones if needsRow.
func (t *runTable) eachCandidate(q *engine.Query, origin engine.Origin, give func(*runEntry, *runGroup)) {
	shared := engine.Query{Type: q.Type, Method: q.Method, Status: q.Status, Kinds: q.Kinds, OnlyRuns: q.OnlyRuns || q.Labels != "", Only: q.Only, At: q.At, Release: q.Release}
	selected := make([]bool, len(t.groups))
	for i := range t.groups {
		g := &t.groups[i]
		selected[i] = shared.Selects(&g.Info, origin) && (q.Error == "" || g.cause != "") &&
			(q.Cause == "" || q.Cause == cmp.Or(g.cause, engine.CauseOf(g.Request, nil)))
	}
	own := ownConditionsOf(q)
	for i := range t.entries {
		e := &t.entries[i]
		if selected[e.group] && own.holdFor(e, &t.groups[e.group]) && (q.Key == "" || origin.HasKey(e.id, q.Key)) {
			give(e, &t.groups[e.group])
		}
	}
}

// ownConditions are the conditions of a query on the fields of a runEntry.
type ownConditions struct {
	prefixes, labels []string
	since, until     int64
}

func ownConditionsOf(q *engine.Query) *ownConditions {
	c := &ownConditions{since: math.MinInt64, until: math.MaxInt64}
	if q.Prefix != "" {
		c.prefixes = append(c.prefixes, q.Prefix)
	}
	if q.ID != "" {
		c.prefixes = append(c.prefixes, q.ID+labelMark)
	}
	for key, value := range q.Labels.All {
		c.labels = append(c.labels, labelMark+labelText(key, value))
	}
	epoch := time.Unix(0, 0) // Sub, unlike UnixNano, stops at the ends of its range
	if !q.Since.IsZero() {
		c.since = int64(q.Since.Sub(epoch))
	}
	if !q.Until.IsZero() {
		c.until = int64(q.Until.Sub(epoch))
	}
	return c
}

func (c *ownConditions) holdFor(e *runEntry, g *runGroup) bool {
	if e.created >= c.until || e.created < c.since && e.ended(g) < c.since {
		return false
	}
	for _, prefix := range c.prefixes {
		if !strings.HasPrefix(e.text, prefix) {
			return false
		}
	}
	for _, label := range c.labels {
		if !strings.Contains(e.text, label) {
			return false
		}
	}
	return true
}

// ended returns engine.Info.Ended, or 0.
func (e *runEntry) ended(g *runGroup) int64 {
	if g.Status.Over() || g.Status == engine.StatusParked {
		return e.changed
	}
	return 0
}

func (t *runTable) hasRunsOf(typ string) bool {
	return slices.ContainsFunc(t.groups, func(g runGroup) bool { return g.Request.IsRun() && g.Request.Actor.Type == typ })
}

// eachCall is the part of Views.eachCall for the index.
func (t *runTable) eachCall(q *engine.Query, origin engine.Origin, take takeCall, many takeMany) {
	if many == nil {
		x := report.Call{Request: &engine.Request{}}
		t.eachCandidate(q, origin, func(e *runEntry, g *runGroup) {
			x.Request.ID, x.Request.Actor, x.Request.Created = e.id, engine.Actor{Type: g.Request.Actor.Type, ID: e.actor()}, time.Unix(0, e.created)
			x.Status, x.Ended = g.Status, e.ended(g)
			take(&x, 0)
		})
		return
	}
	counts := make([]int, len(t.groups))
	t.eachCandidate(q, origin, func(e *runEntry, _ *runGroup) { counts[e.group]++ })
	for i, n := range counts {
		if n > 0 {
			many(&report.Call{Request: t.groups[i].Request, Status: t.groups[i].Status}, n)
		}
	}
}

// indexedSnapshot is a snapshot that reads only those rows of the ledger which the index has found.
type indexedSnapshot struct {
	Snapshot
	stored, ended []ledger.Listed
}

// snapshotForList returns an indexedSnapshot if that has all which q selects.
func (v *Views) snapshotForList(ctx context.Context, q *engine.Query) (Snapshot, error) {
	if !needsIndex(q) {
		return v.src.Snapshot(q, true)
	}
	x := &indexedSnapshot{}
	s, err := v.readIndex(ctx, q, true, func(s Snapshot) { x.collect(v, s, q) })
	x.Snapshot = s
	return x, err
}

// collect takes the candidates of a query from the index, which has the ledger of s.
func (x *indexedSnapshot) collect(v *Views, s Snapshot, q *engine.Query) {
	place := v.placer(s.At())
	var last engine.Cursor // the limit is reached before this place
	v.runs.eachCandidate(q, v.src.Origin(), func(e *runEntry, g *runGroup) {
		if !g.Status.Over() {
			x.stored = append(x.stored, ledger.Listed{ID: e.id, Cursor: engine.Cursor{At: e.at, N: e.n}})
			return
		}
		c := place(e.id, e.at, e.changed)
		if c.Behind(last) || !q.Behind.IsZero() && !c.Behind(q.Behind) {
			return
		}
		if x.ended = append(x.ended, ledger.Listed{ID: e.id, Cursor: c}); len(x.ended) == 2*q.Limit && !needsRow(q) {
			slices.SortFunc(x.ended, byNewest)
			x.ended, last = x.ended[:q.Limit], x.ended[q.Limit-1].Cursor
		}
	})
}

// Stored implements Snapshot.
func (x *indexedSnapshot) Stored(ctx context.Context, behind engine.Cursor) iter.Seq2[*engine.Info, error] {
	return x.Describe(func(yield func(ledger.Listed, error) bool) {
		rest := slices.DeleteFunc(slices.Clone(x.stored), func(l ledger.Listed) bool { return !behind.IsZero() && !l.Cursor.Behind(behind) })
		for l := range newestFirst(rest) {
			if !yield(l, ctx.Err()) {
				return
			}
		}
	})
}

func byNewest(x, y ledger.Listed) int {
	if x.Cursor.At != y.Cursor.At {
		return cmp.Compare(y.Cursor.At, x.Cursor.At)
	}
	return cmp.Compare(y.Cursor.N, x.Cursor.N)
}

// newestFirst yields a list in order, and rearranges it. It keeps a heap, since most readers only need the first page.
func newestFirst(list []ledger.Listed) iter.Seq[ledger.Listed] {
	sink := func(heap []ledger.Listed, i int) {
		for child := 2*i + 1; child < len(heap); i, child = child, 2*child+1 {
			if child+1 < len(heap) && heap[child].Cursor.Behind(heap[child+1].Cursor) {
				child++
			}
			if !heap[i].Cursor.Behind(heap[child].Cursor) {
				return
			}
			heap[i], heap[child] = heap[child], heap[i]
		}
	}
	return func(yield func(ledger.Listed) bool) {
		for i := len(list)/2 - 1; i >= 0; i-- {
			sink(list, i)
		}
		for n := len(list) - 1; n >= 0 && yield(list[0]); n-- {
			list[0], list[n] = list[n], list[0]
			sink(list[:n], 0)
		}
	}
}
