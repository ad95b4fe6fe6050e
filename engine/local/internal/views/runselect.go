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
func (t *runTable) eachCandidate(q *engine.Query, origin engine.Origin, give takeEntry) {
	selected := make([]bool, len(t.groups))
	for i := range t.groups {
		selected[i] = t.groups[i].isSelected(q, origin)
	}
	own := ownConditionsOf(q, origin)
	for i := range t.entries {
		if e := &t.entries[i]; selected[e.group] && own.holdFor(e, &t.groups[e.group]) {
			give(e, &t.groups[e.group])
		}
	}
}

// takeEntry takes an entry, which is valid during the call.
type takeEntry func(*runEntry, *runGroup)

// isSelected reports whether the conditions of q on the fields of a group hold.
func (g *runGroup) isSelected(q *engine.Query, origin engine.Origin) bool {
	shared := engine.Query{Type: q.Type, Method: q.Method, Status: q.Status, Kinds: q.Kinds, OnlyRuns: q.OnlyRuns || q.Labels != "", Only: q.Only, At: q.At, Release: q.Release}
	return shared.Selects(&g.Info, origin) && (q.Error == "" || g.cause != "") && (q.Cause == "" || q.Cause == g.problem || q.Cause == cmp.Or(g.cause, engine.CauseOf(g.Request, nil)))
}

// ownConditions are the conditions of a query on the fields of a runEntry.
type ownConditions struct {
	prefixes, labels []string
	since, until     int64
	key              string
	origin           engine.Origin
}

func ownConditionsOf(q *engine.Query, origin engine.Origin) *ownConditions {
	c := &ownConditions{since: math.MinInt64, until: math.MaxInt64, key: q.Key, origin: origin}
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
	return c.key == "" || c.origin.HasKey(e.id, c.key)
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

// entries passes entries on to take.
func (take takeCall) entries() takeEntry {
	x := report.Call{Request: &engine.Request{}}
	return func(e *runEntry, g *runGroup) {
		x.Request.ID, x.Request.Actor, x.Request.Created = e.id, engine.Actor{Type: g.Request.Actor.Type, ID: e.actor()}, time.Unix(0, e.created)
		x.Status, x.Ended = g.Status, e.ended(g)
		take(&x, 0)
	}
}

// indexedSnapshot is a snapshot that reads only those rows of the ledger which the index has found.
type indexedSnapshot struct {
	Snapshot
	stored []ledger.Listed
}

// snapshotForList returns an indexedSnapshot if that has all which q selects.
func (v *Views) snapshotForList(ctx context.Context, q *engine.Query) (Snapshot, error) {
	if !needsIndex(q) {
		return v.src.Snapshot(q, true)
	}
	x := &indexedSnapshot{}
	s, err := v.readIndex(ctx, q, true, func() { x.collect(v, q) })
	x.Snapshot = s
	return x, err
}

// collect takes the candidates of a query from the index, which has the ledger of the snapshot.
func (x *indexedSnapshot) collect(v *Views, q *engine.Query) {
	v.runs.eachCandidate(q, v.src.Origin(), func(e *runEntry, _ *runGroup) {
		x.stored = append(x.stored, ledger.Listed{ID: e.id, Cursor: engine.Cursor{At: e.at, N: e.n}})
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
