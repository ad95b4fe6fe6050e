package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
	"github.com/pawl-go/pawl/internal/report"
)

// An index finds actors by values of their state. The journal has its declaration and nothing else of it:
//
//	a write to an indexed durable field   leaves a note in memory                      internal/flow/indexes.go
//	the indexer                  moves notes into the store, and builds       index_writer.go, internal/store/index_rows.go
//	Find                         moves the remaining notes, reads the store   this file, internal/store/index_plan.go, internal/store/index_find.go
//	the fields that it returns   are read from the state, as of those notes   index_fields.go, internal/flow/moment.go
//
// A checkpoint moves the notes too, and a replay makes the later ones again. Notes are needed because the old value is in the store.

// indexesWith returns the indexes after the join of a worker; nil if they stay. mu is held.
func (e *Engine) indexesWith(c *engine.Worker) *flow.IndexedOp {
	op := e.mu.flow.Indexes.Declared()
	before := slices.Clone(op.List)
	for i := range c.Types {
		t := &c.Types[i]
		op.List = slices.DeleteFunc(op.List, func(x *flow.Index) bool { return x.Type == t.Name && !e.keepsIndex(t, x) })
		for _, d := range t.Indexes {
			if !slices.ContainsFunc(op.List, func(x *flow.Index) bool { return x.Type == t.Name && x.HasColumnsOf(d) }) {
				op.Newest++
				op.List = append(op.List, flow.NewIndex(d, t.Name, op.Newest))
			}
		}
	}
	if slices.Equal(before, op.List) {
		return nil
	}
	return op
}

// keepsIndex reports whether an index stays when a host of its type joins.
func (e *Engine) keepsIndex(joining *engine.Type, x *flow.Index) bool {
	needs := x.HasColumnsOf
	if i := slices.IndexFunc(joining.Indexes, needs); i >= 0 {
		d := joining.Indexes[i]
		if x.Is(d) || !x.Covers(d) {
			return x.Is(d)
		}
		needs = x.Is // it has further names of the durable field
	}
	return slices.ContainsFunc(e.roster.Members().Hosting(x.Type), func(t *engine.Type) bool {
		return slices.ContainsFunc(t.Indexes, needs)
	})
}

// helpingSteps of a build are made by Find itself, so a small index is never unavailable.
const helpingSteps = 40

var errBuilding = errors.New("is being built")

// Find implements engine.Operator.
func (o operator) Find(ctx context.Context, s engine.Search) (engine.Hits, error) {
	if err := o.e.enterRead(); err != nil {
		return engine.Hits{}, err
	}
	defer o.e.reads.Done()
	if err := store.CheckSearch(&s); err != nil {
		return engine.Hits{}, err
	}
	fields, err := o.e.newFieldReader(&s)
	if err != nil {
		return engine.Hits{}, err
	}
	for step := 0; ; step++ {
		var hits engine.Hits
		at, err := o.e.withIndexesAnd(ctx, fields, func(r *indexer) error {
			p, err := r.plan(&s)
			if err != nil {
				return err
			}
			if x, state := p.Index, r.head.Of(p.Index); !state.Built {
				return unavailable(cmp.Or(o.e.buildSome(x),
					fmt.Errorf("the index of %s.%s %w, and has %d actors so far: try again soon", x.Type, x, errBuilding, state.Actors)))
			}
			if hits, err = o.e.st.Find(p); err != nil {
				return err
			}
			return fields.fill(&hits)
		})
		if err == nil {
			return hits, o.e.wait(ctx, at)
		}
		if !errors.Is(err, errBuilding) || step == helpingSteps {
			return engine.Hits{}, err
		}
	}
}

// plan selects the index for a search: one that sorts as the cursor does, and if possible one that is built.
func (r *indexer) plan(s *engine.Search) (*store.Plan, error) {
	var plans []*store.Plan
	for _, x := range r.list {
		if p := store.PlanOf(x, s); p != nil {
			plans = append(plans, p)
		}
	}
	if plans == nil {
		return nil, r.lacks(s)
	}
	place, _ := engine.PlaceOf(s.Cursor)
	plans = slices.DeleteFunc(plans, func(p *store.Plan) bool { return s.Cursor != "" && p.Order != place.Order })
	if len(plans) == 0 {
		return nil, &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf(
			"the cursor %.80q comes from another search, or from an index that is gone: begin again with the first page", s.Cursor)}
	}
	slices.SortStableFunc(plans, store.ComparePlans)
	return plans[max(0, slices.IndexFunc(plans, func(p *store.Plan) bool { return r.head.Of(p.Index).Built }))], nil
}

// lacks returns the error for a search that no index serves.
func (r *indexer) lacks(s *engine.Search) error {
	var names, equalities []string
	for _, x := range r.list {
		names = append(names, x.Type+"."+x.String())
	}
	for _, w := range s.Where {
		equalities = append(equalities, w.Column)
	}
	searched, advice := s.Type+"."+s.Index, "declare it in the type, and start a worker that hosts it"
	if equalities != nil {
		searched += " with values for " + strings.Join(equalities, ", ")
	}
	if slices.ContainsFunc(r.list, func(x *flow.Index) bool { return x.Type == s.Type && x.More != nil }) {
		advice = "repeat the conditions of an index and give a value for each of its earlier fields, or declare another index"
	}
	return &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("%s has no index (there are: %s): %s", searched, cmp.Or(strings.Join(names, "; "), "none"), advice)}
}

func (e *Engine) reportIndexes(ctx context.Context) (*report.Indexes, error) {
	all := &report.Indexes{Items: []report.Index{}}
	_, err := e.withIndexes(ctx, func(r *indexer) error {
		for _, x := range r.list {
			state := r.head.Of(x)
			all.Items = append(all.Items, report.IndexOf(x.Type, x.Index, state.Actors, !state.Built))
		}
		return nil
	})
	return all, err
}
