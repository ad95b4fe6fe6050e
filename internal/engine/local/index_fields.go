package local

import (
	"fmt"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
)

// fieldReader reads the durable fields that a search returns, as of the record up to which the rows of the indexes are written.
// Only the holder of the indexer has an open one.
type fieldReader struct {
	e      *Engine
	moment flow.Moment
	widths []int            // for each field of the search, the number of its names in the moment
	snap   *pebble.Snapshot // nil unless it is open
}

// newFieldReader returns the reader for a search, or nil if that returns no fields.
func (e *Engine) newFieldReader(s *engine.Search) (*fieldReader, error) {
	if len(s.Fields) == 0 {
		return nil, nil
	}
	var sets flow.FieldSets
	e.mu.read(func() { sets = e.mu.flow.FieldSets[s.Type] })
	hosts := e.roster.Members().Hosting(s.Type)
	r, known := &fieldReader{e: e, moment: flow.Moment{Type: s.Type}}, sets.Flat()
	isOpen := len(sets.Sets) == 0 || slices.ContainsFunc(hosts, func(t *engine.Type) bool { return !t.StatesFields })
	for _, field := range s.Fields {
		names := sets.StoredNames(field, hosts)
		if !isOpen && !slices.ContainsFunc(names, func(name string) bool { return slices.Contains(known, name) }) {
			return nil, &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf(
				"a search cannot return %s.%.80s, which is a map or no durable field: name some of %s", s.Type, field, strings.Join(known, ", "))}
		}
		r.moment.Fields, r.widths = append(r.moment.Fields, names...), append(r.widths, len(names))
	}
	return r, nil
}

// open begins the moment. mu is held.
func (r *fieldReader) open() {
	if r != nil {
		r.moment = flow.Moment{Type: r.moment.Type, Fields: r.moment.Fields}
		r.e.mu.flow.Indexes.Moment, r.snap = &r.moment, r.e.st.DB.NewSnapshot()
	}
}

func (r *fieldReader) close() {
	if r != nil && r.snap != nil {
		r.e.mu.read(func() { r.e.mu.flow.Indexes.Moment = nil })
		_ = r.snap.Close() // it fails only if it is closed already
		r.snap = nil
	}
}

// fill adds the fields to the hits of a page, and ends the page where they are too large.
func (r *fieldReader) fill(page *engine.Hits) error {
	if r == nil {
		return nil
	}
	size := 0
	for i, changed := range r.changes(page.Items) {
		if size > ledger.PageBytes {
			page.Items, page.Next = page.Items[:i], page.Items[i-1].Cursor
			break
		}
		hit := &page.Items[i]
		a := engine.Actor{Type: r.moment.Type, ID: hit.ID}
		names := r.moment.Fields
		for _, n := range r.widths {
			value, err := r.firstOf(a, names[:n], changed[:n])
			if err != nil {
				r.e.noteUnreadable(a, err)
				return err
			}
			hit.Fields, names, changed = append(hit.Fields, value), names[n:], changed[n:]
		}
		size += hit.Size()
	}
	return nil
}

// changes returns flow.Moment.Of for each hit.
func (r *fieldReader) changes(hits []engine.Hit) (all [][][]byte) {
	r.e.mu.Lock()
	defer r.e.mu.endRead()
	for i := range hits {
		id := hits[i].ID
		all = append(all, r.moment.Of(id, r.e.mu.flow.Actors.Get(engine.Actor{Type: r.moment.Type, ID: id})))
		r.e.shareMutex()
	}
	return all
}

// firstOf returns the value under the first of some names that has one.
func (r *fieldReader) firstOf(a engine.Actor, names []string, changed [][]byte) (value []byte, err error) {
	for i := 0; i < len(names) && len(value) == 0 && err == nil; i++ {
		if value = changed[i]; value == nil {
			value, err = r.e.st.GetAt(r.snap, keys.AppendField(keys.Actor(a), &engine.Key{Field: names[i]}), store.Value)
		}
	}
	return value, err
}
