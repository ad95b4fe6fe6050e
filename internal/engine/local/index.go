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
	"github.com/pawl-go/pawl/internal/report"
)

// An index finds actors by a value. The journal has its declaration and nothing else of it:
//
//	a write to an indexed durable field   leaves a note in memory                      internal/flow/indexes.go
//	the indexer                  moves notes into the store, and builds       index_writer.go, internal/store/index_rows.go
//	Find                         moves the remaining notes, reads the store   this file, internal/store/index_find.go, internal/store/index_kinds.go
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
			if !slices.ContainsFunc(op.List, func(x *flow.Index) bool { return x.Type == t.Name && x.Name == d.Name }) {
				op.Newest++
				op.List = append(op.List, &flow.Index{Index: d, Type: t.Name, Number: op.Newest})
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
	needs := func(d engine.Index) bool { return d.Name == x.Name }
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
	for step := 0; ; step++ {
		var hits engine.Hits
		at, err := o.e.withIndexes(ctx, func(r *indexer) error {
			x, err := r.named(s.Type, s.Index)
			if err != nil {
				return err
			}
			if state := r.head.Of(x); !state.Built {
				return unavailable(cmp.Or(o.e.buildSome(x),
					fmt.Errorf("the index of %s.%s %w, and has %d actors so far: try again soon", x.Type, x.Name, errBuilding, state.Actors)))
			}
			hits, err = o.e.st.Find(x, &s)
			return err
		})
		if err == nil {
			return hits, o.e.wait(ctx, at)
		}
		if !errors.Is(err, errBuilding) || step == helpingSteps {
			return engine.Hits{}, err
		}
	}
}

func (r *indexer) named(typ, name string) (*flow.Index, error) {
	var names []string
	for _, x := range r.list {
		if x.Type == typ && x.Name == name {
			return x, nil
		}
		names = append(names, x.Type+"."+x.Name)
	}
	return nil, &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf(
		"%s.%s has no index (there are: %s): declare it in the type, and start a worker that hosts it", typ, name, cmp.Or(strings.Join(names, ", "), "none"))}
}

func (e *Engine) reportIndexes(ctx context.Context) (*report.Indexes, error) {
	all := &report.Indexes{Items: []report.Index{}}
	_, err := e.withIndexes(ctx, func(r *indexer) error {
		for _, x := range r.list {
			state := r.head.Of(x)
			all.Items = append(all.Items, report.Index{Type: x.Type, Field: x.Name, Actors: state.Actors, Building: !state.Built})
		}
		return nil
	})
	return all, err
}
