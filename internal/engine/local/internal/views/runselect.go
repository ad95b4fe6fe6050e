package views

import (
	"cmp"
	"iter"
	"math"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/runindex"
	"github.com/pawl-go/pawl/internal/report"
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

// runFilter has the conditions of a query that the index decides. It selects further entries if needsRow.
type runFilter struct {
	q            *engine.Query
	origin       engine.Origin
	terms        []runindex.Term
	since, until int64
	open         map[*runGroup]bool   // has the results of selectsGroup
	ended        map[string]*runGroup // has the results of endedGroup
}

func filterOf(q *engine.Query, origin engine.Origin) *runFilter {
	f := &runFilter{q, origin, termsOf(q.Labels, ""), math.MinInt64, math.MaxInt64, map[*runGroup]bool{}, map[string]*runGroup{}}
	epoch := time.Unix(0, 0) // Sub, unlike UnixNano, stops at the ends of its range
	if !q.Since.IsZero() {
		f.since = int64(q.Since.Sub(epoch))
	}
	if !q.Until.IsZero() {
		f.until = int64(q.Until.Sub(epoch))
	}
	return f
}

// candidates yields the entries that a filter selects, from a place on.
func (t *runTable) candidates(f *runFilter, from runindex.Place) iter.Seq[*runEntry] {
	return func(yield func(*runEntry) bool) {
		for e := range t.entries.With(f.terms, from) {
			isSelected, isKnown := f.open[e.Value.group]
			if !isKnown {
				isSelected = f.selectsGroup(e.Value.group)
				f.open[e.Value.group] = isSelected
			}
			if isSelected && f.selectsOwn(e) && !yield(e) {
				return
			}
		}
	}
}

func (t *runTable) eachCandidate(f *runFilter, give takeEntry) {
	for e := range t.candidates(f, runindex.Top) {
		give(e)
	}
}

// takeEntry takes an entry, which is valid during the call.
type takeEntry func(*runEntry)

// selectsGroup reports whether the conditions on the fields of a group hold.
func (f *runFilter) selectsGroup(g *runGroup) bool {
	q := f.q
	shared := engine.Query{Type: q.Type, Method: q.Method, Status: q.Status, Kinds: q.Kinds, By: q.By, OnlyRuns: q.OnlyRuns || q.Labels != "", Only: q.Only, At: q.At, Release: q.Release}
	return shared.Selects(&g.Info, f.origin) && (q.Error == "" || g.cause != "") && (q.Cause == "" || q.Cause == g.problem || q.Cause == cmp.Or(g.cause, engine.CauseOf(g.Request, nil)))
}

// selectsOwn reports whether the conditions on the times and the ids of an entry hold.
func (f *runFilter) selectsOwn(e *runEntry) bool {
	q, created, ended := f.q, e.Value.created, e.Value.ended()
	return f.isEarlyEnough(created, ended) && f.isLateEnough(created, ended) &&
		q.HasActor(engine.Actor{Type: q.Type, ID: e.Value.actor}) && (q.Key == "" || f.origin.HasKey(e.ID, q.Key))
}

func (f *runFilter) isEarlyEnough(created, ended int64) bool {
	if f.q.By == engine.TimeOfEnd {
		return ended < f.until
	}
	return created < f.until
}

func (f *runFilter) isLateEnough(created, ended int64) bool {
	return f.q.By != engine.TimeOfEnd && created >= f.since || f.q.By != engine.TimeOfCreation && ended >= f.since
}

// ended returns engine.Info.Ended, or 0.
func (r *runFields) ended() int64 {
	if s := r.group.Status; s.Over() || s == engine.StatusParked {
		return r.changed
	}
	return 0
}

// entries passes entries on to take.
func (take takeCall) entries() takeEntry {
	x := report.Call{Request: &engine.Request{}}
	return func(e *runEntry) {
		r := &e.Value
		x.Request.ID, x.Request.Actor, x.Request.Created = e.ID, engine.Actor{Type: r.group.Request.Actor.Type, ID: r.actor}, time.Unix(0, r.created)
		x.Status, x.Ended = r.group.Status, r.ended()
		take(&x, 0)
	}
}
