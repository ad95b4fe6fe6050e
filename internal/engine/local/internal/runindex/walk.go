package runindex

import (
	"cmp"
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/pace"
	"github.com/pawl-go/pawl/internal/engine/local/internal/store"
)

// Filter narrows the runs that a view reads. The arguments of its functions are valid during the call.
type Filter struct {
	// Terms are those that a run must have. With terms, the runs of the store have their Run.Actor only if NeedsActor.
	Terms      []Term
	NeedsActor bool
	// Opens reports whether the runs of a bucket are to be read. It is not called for a filter with terms.
	Opens func(*Bucket) bool
}

// source passes runs to take in the order of lists, from a place on, until take returns false.
type source func(from Place, take func(*Run) bool) error

// walk has the sources of one read of a view.
type walk struct {
	*View
	Filter
	ctx   context.Context
	rows  saved
	pacer pace.Pacer
	steps int
}

func (w *walk) step() error {
	w.steps++
	w.pacer.Each(w.steps)
	return w.ctx.Err()
}

// unsavedRuns is the source of the runs that have changed since the checkpoint.
func (w *walk) unsavedRuns(from Place, take func(*Run) bool) error {
	for e := range w.changes.With(w.Terms, from) {
		if e.Value.after == nil || !take(e.Value.after) { // the deleted runs are the last
			break
		}
	}
	return nil
}

// eachBucket visits the buckets of the store.
func (w *walk) eachBucket(visit func(bucketID, *Bucket) error) (err error) {
	if w.isStale {
		return nil
	}
	index, err := openSaved(w.snapshot)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, index.close()) }()
	var b Bucket
	index.narrow([]byte{keys.Runs, rowOfBucket})
	for ok := index.it.First(); ok && err == nil; ok = index.it.Next() {
		if err = cmp.Or(w.step(), b.decode(index.it.Value())); err == nil {
			err = visit(bucketID(index.it.Key()[2:]), &b)
		}
	}
	return err
}

// runsOf returns the source of the unchanged runs of a bucket.
func (w *walk) runsOf(id bucketID, b *Bucket) source {
	return func(from Place, take func(*Run) bool) error {
		it, prefix, r := w.rows.it, id.key(rowOfRun), Run{Group: b.Group}
		w.rows.narrow(prefix)
		for ok := it.SeekGE(from.key(prefix)); ok; ok = it.Next() {
			err := cmp.Or(w.step(), r.decode(placeIn(it.Key()), it.Value(), &r.Actor))
			if err != nil || w.changes.find(r.ID) == nil && !take(&r) {
				return err
			}
		}
		return store.ReadFailed(it.Error())
	}
}

// runsWithTerms is the source of the unchanged runs of the store that have the terms.
func (w *walk) runsWithTerms(from Place, take func(*Run) bool) (err error) {
	if w.isStale {
		return nil
	}
	lists := make([]saved, len(w.Terms))
	for i, term := range w.Terms {
		if lists[i], err = openSaved(w.snapshot); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, lists[i].close()) }()
		lists[i].narrow(term.rows())
	}
	var r Run
	groups := map[string]string{}
	for p := range common(len(lists), from, func(i int, from Place) (Place, bool) {
		if w.step() != nil || !lists[i].it.SeekGE(from.key(w.Terms[i].rows())) {
			return Place{}, false
		}
		return placeIn(lists[i].it.Key()), true
	}) {
		if w.changes.find(p.ID) != nil {
			continue
		}
		if err := w.readTermRow(&r, p, lists[0].it.Value(), groups); err != nil || !take(&r) {
			return err
		}
	}
	return w.ctx.Err()
}

// readTermRow fills a run. Groups has the groups that were read before, by their digests.
func (w *walk) readTermRow(r *Run, p Place, value []byte, groups map[string]string) error {
	var text string
	if err := r.decode(p, value, &text); err != nil {
		return err
	}
	var id bucketID
	copy(id[:], text)
	if r.Group = groups[string(id[8:])]; r.Group == "" {
		var b Bucket
		value, err := w.rows.get(id.key(rowOfBucket))
		if err = cmp.Or(err, b.decode(value)); err != nil {
			return err
		}
		r.Group, groups[string(id[8:])] = b.Group, b.Group
	}
	if !w.NeedsActor {
		return nil
	}
	value, err := w.rows.get(p.key(id.key(rowOfRun)))
	return cmp.Or(err, r.decode(p, value, &r.Actor))
}
